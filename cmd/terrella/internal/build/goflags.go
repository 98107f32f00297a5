package build

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
)

// GoFlags is the value of GOFLAGS, one flag an element.
type GoFlags []string

// parseGoFlags splits the value of GOFLAGS by the go command's rules: at white space, but for
// elements that begin with a quote, which last to the next of its kind.
func parseGoFlags(s string) (GoFlags, error) {
	var flags GoFlags
	for {
		s = strings.TrimLeft(s, " \t\r\n")
		if s == "" {
			return flags, nil
		}
		var flag string
		if q := s[:1]; q == `"` || q == `'` {
			var closed bool
			if flag, s, closed = strings.Cut(s[1:], q); !closed {
				return nil, fmt.Errorf("GOFLAGS: no closing %s", q)
			}
		} else {
			end := strings.IndexAny(s, " \t\r\n")
			if end < 0 {
				end = len(s)
			}
			flag, s = s[:end], s[end:]
		}
		flags = append(flags, flag)
	}
}

// String is the inverse of parseGoFlags, as far as there is one: the go command has no way to write
// a flag that holds both white space and both quotes.
func (f GoFlags) String() string {
	quoted := make([]string, len(f))
	for i, flag := range f {
		switch {
		case !strings.ContainsAny(flag, " \t\r\n\"'"):
			quoted[i] = flag
		case !strings.Contains(flag, "'"):
			quoted[i] = "'" + flag + "'"
		default:
			quoted[i] = `"` + flag + `"`
		}
	}
	return strings.Join(quoted, " ")
}

// value returns the value that the go command takes for a flag: the last.
func (f GoFlags) value(name string) (string, bool) {
	for _, flag := range slices.Backward(f) {
		if key, value, _ := strings.Cut(flag, "="); gotest.FlagName(key) == name {
			return value, true
		}
	}
	return "", false
}

func (f GoFlags) on(name string) bool {
	value, ok := f.value(name)
	return ok && value != "false" && value != "0"
}
