//go:build ignore

package runtime

import (
	"internal/stringslite"
	"unsafe"
)

// gob_simRegistrar is called when a type is registered with package gob. If the test's function does so,
// it returns the place where the world keeps such types for its nodes. It also reports whether a test
// file or a helper has asked for it, and not the program.
//
//go:linkname gob_simRegistrar encoding/gob.runtime_simRegistrar
func gob_simRegistrar() (types *unsafe.Pointer, forNodes bool) {
	gp := getg()
	w := simWorldOf(gp)
	if w == nil || gp.simDelta == 0 || gp.simDelta != w.groups[0].delta || gp.sim.initializes {
		return nil, false
	}
	pcs := make([]uintptr, 8)
	for frames, more := CallersFrames(pcs[:Callers(2, pcs)]), true; more; {
		var f Frame
		if f, more = frames.Next(); simPackageOf(f.Function) != "encoding/gob" {
			return &w.gobTypes, stringslite.HasSuffix(f.File, "_test.go") || simFromHelper(f.Function)
		}
	}
	return nil, false
}

// gob_simTypesOfTest returns what gob_simRegistrar's callers have kept, or nil outside of worlds.
//
//go:linkname gob_simTypesOfTest encoding/gob.runtime_simTypesOfTest
func gob_simTypesOfTest() unsafe.Pointer {
	if w := simWorldOf(getg()); w != nil {
		return w.gobTypes
	}
	return nil
}

// gob_simLacks notes that the current process lacks a type which the program has registered for the
// test's function alone.
//
//go:linkname gob_simLacks encoding/gob.runtime_simLacks
func gob_simLacks(name string) {
	gp := getg()
	if w := simWorldOf(gp); w.unregistered.name == "" {
		w.unregistered = simUnshared{name: name, group: gp.sim.group}
	}
}
