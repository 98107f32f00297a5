//go:build ignore

package gob

import (
	"reflect"
	"sync"
	"unsafe"
)

// Each process of a world registers types for itself. It begins with those that the test has
// registered outside of worlds, in TestMain or in an init function of a test file. It also finds those that
// a test file or a helper registers in the test's function.

//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

// simOutside has these types' values, by their names.
var simOutside sync.Map

//go:linkname runtime_simRegistrar
func runtime_simRegistrar() (types *unsafe.Pointer, forNodes bool)

//go:linkname runtime_simTypesOfTest
func runtime_simTypesOfTest() unsafe.Pointer

//go:linkname runtime_simLacks
func runtime_simLacks(name string)

// A simType is an entry in the list of types that the test's function has registered. Only the turn
// protects that list, so the race detector must not see it.
type simType struct {
	name     string
	value    any
	forNodes bool
	next     *simType
}

//go:norace
func simRegistered(name string, value any) {
	if !runtime_simInWorld() {
		simOutside.Store(name, value)
	} else if list, forNodes := runtime_simRegistrar(); list != nil {
		*list = unsafe.Pointer(&simType{name, value, forNodes, (*simType)(*list)})
	}
}

// simLookUp looks for a name or a type in one of the process's two registries, and then among the types
// of the test's function.
//
//go:norace
func simLookUp(registry *sync.Map, key any) (any, bool) {
	if found, ok := registry.Load(key); ok {
		return found, true
	}
	defer runtime_simMarked(runtime_simUnmarked(0))
	lacking := ""
	for t := (*simType)(runtime_simTypesOfTest()); t != nil; t = t.next {
		switch {
		case key != t.name && key != userType(reflect.TypeOf(t.value)).base:
		case t.forNodes:
			RegisterName(t.name, t.value)
			return registry.Load(key)
		default:
			lacking = t.name
		}
	}
	if lacking != "" {
		runtime_simLacks(lacking)
	}
	return nil, false
}

// simInherit is called when the package has registered its own types.
func simInherit() {
	if !runtime_simInWorld() {
		simOutside.Clear()
		return
	}
	defer runtime_simMarked(runtime_simUnmarked(0))
	for name, value := range simOutside.Range {
		RegisterName(name.(string), value)
	}
}
