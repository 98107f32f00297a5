package measure

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// CPUOf returns the CPU time of a running process, and of the children that it has waited for. It needs
// the /proc of Linux.
func CPUOf(pid int) (own, waited time.Duration, _ error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	own, waited = parseStat(string(stat))
	return own, waited, err
}

func parseStat(stat string) (own, waited time.Duration) {
	const utime, stime, cutime, cstime = 11, 12, 13, 14 // counted from after the name
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= cstime {
		return 0, 0
	}
	read := func(field int) time.Duration {
		ticks, _ := strconv.Atoi(fields[field])
		return time.Duration(ticks) * 10 * time.Millisecond
	}
	return read(utime) + read(stime), read(cutime) + read(cstime)
}
