//go:build ignore && race && unix

package runtime

import "unsafe"

//go:linkname __sanitizer_set_report_fd __sanitizer_set_report_fd
//go:cgo_import_static __sanitizer_set_report_fd
var __sanitizer_set_report_fd byte

// simRacesFrom is the descriptor where the race detector's reports can be read that went to a file;
// 0: they go to standard error.
var (
	simRacesFrom int32
	simRacesBuf  [512]byte
)

// simRaces has the race detector write its reports to a file, which can be read by another descriptor.
func simRaces(to, from int32) {
	simRacesFrom = from
	racecall(&__sanitizer_set_report_fd, uintptr(to), 0, 0, 0)
}

// simTellRaces prints the reports that nobody has read, since the process ends.
func simTellRaces() {
	if simRacesFrom == 0 {
		return
	}
	for {
		n := read(simRacesFrom, unsafe.Pointer(&simRacesBuf), int32(len(simRacesBuf)))
		if n <= 0 {
			return
		}
		gwrite(simRacesBuf[:n])
	}
}
