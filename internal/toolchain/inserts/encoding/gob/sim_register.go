//go:build ignore

package gob

import (
	"sync"
	_ "unsafe" // for linkname
)

// Each process of a world registers types for itself. It begins with those that the test has
// registered outside of worlds, in TestMain or in an init function of a test file.

//go:linkname runtime_simInWorld runtime.simInWorld
func runtime_simInWorld() bool

// simOutside has these types' values, by their names.
var simOutside sync.Map

func simRegistered(name string, value any) {
	if !runtime_simInWorld() {
		simOutside.Store(name, value)
	}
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
