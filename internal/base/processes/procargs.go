//go:build unix

package processes

import (
	"encoding/binary"
	"strings"
)

// parseProcargs returns the arguments in a value of kern.procargs2, a sysctl of macOS. The value has their number in
// four bytes, the path of the program, some padding, and then the arguments and the environment as C strings.
func parseProcargs(data []byte) (args []string, ok bool) {
	if len(data) < 4 {
		return nil, false
	}
	_, rest, _ := strings.Cut(string(data[4:]), "\x00")
	rest = strings.TrimLeft(rest, "\x00")
	for range binary.LittleEndian.Uint32(data) {
		arg, after, complete := strings.Cut(rest, "\x00")
		if !complete {
			return nil, false
		}
		args, rest = append(args, arg), after
	}
	return args, args != nil
}
