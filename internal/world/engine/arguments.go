package engine

import (
	"flag"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// ownProgram is what the test's function is told that its program is, also by os.Executable.
const ownProgram = "/proc/self/exe"

// realArguments are those that the test binary was started with.
var realArguments = slices.Clone(os.Args)

// worldArguments returns os.Args for the test's function. The real ones name a temporary directory and
// the flags of this run, and clients send them to their servers. Arguments that the test has set stay.
func worldArguments() []string {
	if runtime.GOOS != "linux" || !kernel.OwnVariables() || !slices.Equal(os.Args, realArguments) {
		return os.Args
	}
	args := []string{ownProgram}
	for i := 1; i < len(os.Args); i++ {
		name, _, hasValue := strings.Cut(strings.TrimLeft(os.Args[i], "-"), "=")
		f := flag.Lookup(name)
		if f == nil || !strings.HasPrefix(name, "test.") && !strings.HasPrefix(name, "sim.") {
			args = append(args, os.Args[i])
		} else if b, ok := f.Value.(interface{ IsBoolFlag() bool }); !hasValue && !(ok && b.IsBoolFlag()) {
			i++ // its value
		}
	}
	return args
}
