// Package tools helps to write fakes of the client programs that init jobs and health checks run, such as mc.
// Each fake is in the package of its server. It has only the commands that such jobs need, and refuses the others.
package tools

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Args is a command line that is taken apart.
type Args struct {
	Words []string
	Flags map[string][]string // by their names, without hyphens
}

// Parse takes arguments apart. A flag has a value, after "=" or in the next argument. Only the flags that
// switches names, with spaces between them, need none.
func Parse(args []string, switches string) Args {
	a := Args{Flags: make(map[string][]string)}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			a.Words = append(a.Words, args[i])
			continue
		}
		name, value, ok := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !ok {
			value = "true"
			isSwitch := slices.Contains(strings.Fields(switches), name)
			if !isSwitch && i+1 < len(args) && !strings.HasPrefix(args[i+1], "--") {
				i++
				value = args[i]
			}
		}
		a.Flags[name] = append(a.Flags[name], value)
	}
	return a
}

// Value returns the last value of the first of some flags that is given, or "".
func (a Args) Value(names ...string) string {
	for _, name := range names {
		if values := a.Flags[name]; values != nil {
			return values[len(values)-1]
		}
	}
	return ""
}

// Others returns the names of the flags that are not among some, which have spaces between them.
func (a Args) Others(known string) []string {
	isKnown := func(name string) bool { return slices.Contains(strings.Fields(known), name) }
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a.Flags)), isKnown)
}

// Only returns an error if there is a flag that is not known.
func (a Args) Only(tool, known string) error {
	if others := a.Others(known); len(others) > 0 {
		return fmt.Errorf("%s: this fake has no flag --%s", tool, others[0])
	}
	return nil
}

// Command reports whether the words begin with those of a command, and returns the rest.
func (a Args) Command(name string) (rest []string, ok bool) {
	words := strings.Fields(name)
	if len(a.Words) < len(words) || !slices.Equal(a.Words[:len(words)], words) {
		return nil, false
	}
	return a.Words[len(words):], true
}

// Unknown is the error for a command that a tool does not have.
func Unknown(args []string, has string) error {
	return fmt.Errorf("%s: this fake can't run %q; it has only %s", args[0], strings.Join(args[1:], " "), has)
}
