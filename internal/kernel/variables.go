package kernel

import "github.com/terrella-go/terrella/internal/kernel/patched"

// Variables says where a world has expected its processes to share package-level variables.
type Variables struct {
	// Helper is a package through which the test observes its nodes. If there is one, the world has been
	// cut short, and has to run again after [Share].
	Helper string
	// Unshared has the variables that the test's function has read, and that only nodes have changed.
	Unshared []Unshared
	// Unregistered is a type that a node has looked for in the registry of package gob, and that the program
	// has registered in the test's function alone. It has no name if there is none.
	Unregistered Unshared
}

// An Unshared is something that one process has, and another has looked for.
type Unshared struct {
	Name   string // such as example.com/store.count
	Read   Frame  // where a test file has asked for it
	Group  Group  // the node's process; 0 for a variable that was read after its worlds
	Helper bool   // its package is named like a helper of tests
}

// unshared is declared again in package runtime.
type unshared struct {
	name   string
	pc     uintptr
	group  uint32
	helper bool
}

var (
	simShare           = patched.Func("runtime.simShare", func(roots, helpers []string) []string { return nil })
	simReadAfterWorlds = patched.Func("runtime.simReadAfterWorlds", func() []unshared { return nil })
	simActForTest      = patched.Func("runtime.simActForTest", func() { noWorld[int]() })
)

// Share has the processes of all worlds that follow share the variables of these packages, and of no others.
// A root stands for the packages below it, too. No world may be running. Share returns the packages that
// it has left out, because only linked programs initialize them.
func Share(roots, helpers []string) (dormant []string) { return simShare(roots, helpers) }

// ReadAfterWorlds returns the variables that tests have read outside of worlds, after worlds had changed
// only copies of them. Each call forgets the worlds before it.
func ReadAfterWorlds() []Unshared { return allUnshared(simReadAfterWorlds()) }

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
	return Unshared{u.name, testCaller(u.pc), Group(u.group), u.helper}
}
