package kernel

import "github.com/terrella-go/terrella/internal/world/kernel/patched"

// Variables says where a world has expected its processes to share package-level variables.
type Variables struct {
	// Helper is a package through which the test observes its nodes. If there is one, the world has been
	// cut short, and has to run again after [Share].
	Helper string
	// Unshared has the variables that the test has read while only nodes have changed them, and those that it
	// has set without effect on a process that uses them.
	Unshared []Unshared
	// Unregistered is a type that a node has looked for in the registry of package gob, and that the program
	// has registered in the test's function alone. It has no name if there is none.
	Unregistered Unshared
}

// An Unshared is something that one process has, and another has looked for.
type Unshared struct {
	Name   string // such as example.com/store.count
	Where  Frame  // where a test file has read or set it
	Group  Group  // the other process; 0 for the test's function, or a variable that was read after its worlds
	Helper bool   // its package is named like a helper of tests
	Set    bool   // the test has set it
	Useful bool   // that setting may be meant for the test's own function, or for other tests
}

// unshared is declared again in package runtime.
type unshared struct {
	name   string
	pc     uintptr
	group  uint32
	helper bool
	set    bool
	useful bool
}

var (
	simShare           = patched.Func("runtime.simShare", func(roots, helpers []string) []string { return nil })
	simReadAfterWorlds = patched.Func("runtime.simReadAfterWorlds", func() []unshared { return nil })
	simIsClient        = patched.Func("runtime.simIsClient", func() { noWorld[int]() })
	simActForTest      = patched.Func("runtime.simActForTest", func() { noWorld[int]() })
)

// Share has the processes of all worlds that follow share the variables of these packages, and of no others.
// A root stands for the packages below it, too. No world may be running. Share returns the packages that
// it has left out, because only linked programs initialize them.
func Share(roots, helpers []string) (dormant []string) { return simShare(roots, helpers) }

// ReadAfterWorlds returns the variables that tests have read outside of worlds, after worlds had changed
// only copies of them. Each call forgets the worlds before it.
func ReadAfterWorlds() []Unshared { return allUnshared(simReadAfterWorlds()) }

// IsClient says that the current process is a client of the test, so that what it reads may be a check.
func IsClient() { simIsClient() }

// ActForTest gives the current goroutine the package-level variables of the world's function.
func ActForTest() { simActForTest() }

func (r *result) variables() Variables {
	return Variables{r.helper, allUnshared(r.unshared), r.unregistered.told()}
}

func allUnshared(list []unshared) (all []Unshared) {
	for _, u := range list {
		all = append(all, u.told())
	}
	return all
}

func (u unshared) told() Unshared {
	return Unshared{u.name, testCaller(u.pc), Group(u.group), u.helper, u.set, u.useful}
}
