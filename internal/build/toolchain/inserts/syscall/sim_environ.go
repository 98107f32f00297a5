//go:build ignore

package syscall

import "unsafe"

// runtime_simHosted reports whether a simulated machine answers the current goroutine's system
// calls.
//
//go:linkname runtime_simHosted
//go:nosplit
func runtime_simHosted() bool

//go:linkname runtime_simHas
//go:nosplit
func runtime_simHas(fd uintptr) bool

//go:linkname runtime_simWritesReal runtime.simWritesReal
func runtime_simWritesReal()

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() {
	runtime_simAddOffer("syscall.simGetenv", &simGetenv)
	runtime_simAddOffer("syscall.simSetenv", &simSetenv)
	runtime_simAddOffer("syscall.simUnsetenv", &simUnsetenv)
	runtime_simAddOffer("syscall.simEnviron", &simEnviron)
	runtime_simAddOffer("syscall.simRefuse", &simRefuse)
	runtime_simAddOffer("syscall.simStart", &simStart)
	runtime_simAddOffer("syscall.simLookFor", &simLookFor)
}

// The environment of hosted goroutines. Package machine sets these.
var (
	simGetenv   func(key string) (value string, found bool)
	simSetenv   func(key, value string)
	simUnsetenv func(key string)
	simEnviron  func() []string
)

// How hosted goroutines start programs. Package machine sets these.
var (
	simStart   func(file string, argv []string, attr *ProcAttr) (pid int, err error)
	simLookFor func(file string)          // is called before package os/exec looks at a file
	simRefuse  func(program string) error // returns the error for a program that can't be started
)

// simLookForProgram is simLookFor for package os/exec.
//
//go:linkname simLookForProgram
func simLookForProgram(file string) { simLookFor(file) }

// simRefuseProgram is simRefuse for package os/exec.
//
//go:linkname simRefuseProgram
func simRefuseProgram(program string) error { return simRefuse(program) }

// simPiped reports whether a program is to have one of the pipes that exist in a world alone.
func simPiped(attr *ProcAttr) bool {
	if attr != nil {
		for _, f := range attr.Files {
			if runtime_simHas(f) {
				return true
			}
		}
	}
	return false
}

func simClearenv() {
	for _, v := range simEnviron() {
		for i := range len(v) {
			if v[i] == '=' {
				simUnsetenv(v[:i])
				break
			}
		}
	}
}

func simSetenvOf(key, value string) error {
	if len(key) == 0 {
		return EINVAL
	}
	for i := range len(key) {
		if key[i] == '=' || key[i] == 0 {
			return EINVAL
		}
	}
	for i := range len(value) {
		if value[i] == 0 {
			return EINVAL
		}
	}
	simSetenv(key, value)
	return nil
}

//go:linkname runtime_simLeaveWorld runtime.simLeaveWorld
func runtime_simLeaveWorld() unsafe.Pointer

//go:linkname runtime_simReturn runtime.simReturn
func runtime_simReturn(world unsafe.Pointer)
