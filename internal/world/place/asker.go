package place

import (
	"runtime"
	"slices"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// An Asker is the user's call for which a file or a variable is looked up.
type Asker struct {
	Line string
	// Library is the import path of the dependency that asks for that call, or "".
	Library string
}

// The standard library opens a file either because its caller has named it, as in tls.LoadX509KeyPair, or for its own
// needs. These packages and functions do the latter.
var probeFiles = []string{
	"crypto/x509", "mime", "net", "os/exec", "os/user", "time",
	"os.Getwd", "os.Hostname", "os.MkdirAll", "os.Remove", "os.RemoveAll", "os.Rename",
}

// readVariables are the only functions above package syscall that read a variable that their caller has named.
var readVariables = []string{"os.Getenv", "os.LookupEnv", "os.Expand", "os.ExpandEnv"}

// AskerOfFile returns for whom the current goroutine looks for a file. It reports false if that is not the user.
func AskerOfFile() (Asker, bool) {
	return asker(func(fn string) bool {
		return slices.Contains(probeFiles, fn) || slices.Contains(probeFiles, source.PackageOf(fn))
	})
}

// AskerOfVariable is like [AskerOfFile] for an environment variable.
func AskerOfVariable() (Asker, bool) {
	return asker(func(fn string) bool { return !slices.Contains(readVariables, fn) })
}

// asker walks the stack up to the user's code, which the init functions and the goroutines of libraries don't have.
// Probes reports whether a function of the standard library asks for itself.
func asker(probes func(fn string) bool) (a Asker, ok bool) {
	pcs := make([]uintptr, 100)
	entered := false // the walk has left the simulator's handler of the call
	for frames, more := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		pkg := source.PackageOf(f.Function)
		switch {
		case pkg == "syscall":
			entered = true
		case Written(kernel.Frame{Func: f.Function, File: f.File}):
			a.Line = Name(&f)
			return a, true
		case source.InLibrary(f.Function):
			a.Library = pkg
		case entered && a.Library == "" && probes(f.Function):
			return Asker{}, false
		}
	}
	return Asker{}, false
}
