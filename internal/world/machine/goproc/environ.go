//go:build linux

package goproc

import (
	"slices"
	"strings"
	"syscall"
	"time"
	_ "time/tzdata" // a simulated disk has no time zones, and those of real machines differ

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/withheld"
)

func init() {
	*patched.Func("syscall.simGetenv", new(func(string) (string, bool))) = func(name string) (string, bool) {
		turn.Point()
		value, ok := current().Getenv(name)
		if !ok {
			missed(name)
			current().Machine.Miss(machine.MissingVariable, name)
		}
		return value, ok
	}
	*patched.Func("syscall.simSetenv", new(func(name, value string))) = func(name, value string) {
		turn.Point()
		current().Setenv(name, value)
		current().Machine.Find(machine.MissingVariable, name)
	}
	*patched.Func("syscall.simUnsetenv", new(func(string))) = func(name string) {
		turn.Point()
		current().Unsetenv(name)
	}
	*patched.Func("syscall.simEnviron", new(func() []string)) = func() []string { return current().Environ() }
	*patched.Func("time.simZone", new(func() *time.Location)) = func() *time.Location {
		if p := current(); p != nil {
			return p.Zone()
		}
		return nil
	}
}

// initial is the environment of the test binary as it was when it started.
var initial = patched.Func("runtime.simEnvironment", func() []string { return nil })()

// missed tells on standard error, once for each name, that a program on a node asked for a variable
// that only the machine has that runs the test.
func missed(name string) {
	if name == "GODEBUG" || name == "PWD" { // libraries look there by themselves, and do without
		return
	}
	sets := func(v string) bool { return len(v) > len(name) && v[len(name)] == '=' && v[:len(name)] == name }
	if !slices.ContainsFunc(initial, sets) {
		return
	}
	withheld.Once(name, func(line string) {
		kernel.OnRealMachine(func() { syscall.Write(2, []byte(line)) })
	})
}

// defaultPath is the PATH of a node.
const defaultPath = "/usr/local/bin:/usr/bin:/bin"

// Variables returns the environment of a program on any machine, and what the test has set since it
// began: now is the test's present environment. What the machine that runs the test has set is left
// out, so that a seed means the same everywhere.
func Variables(now []string) []string {
	vars := []string{"HOME=/home", "USER=" + machine.User, "LOGNAME=" + machine.User, "SHELL=/bin/sh",
		"LANG=C.UTF-8", "TERM=dumb", "PATH=" + defaultPath}
	for _, v := range now {
		if !slices.Contains(initial, v) && !strings.HasPrefix(v, "TERRELLA_") {
			vars = append(vars, v)
		}
	}
	return vars
}
