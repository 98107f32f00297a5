//go:build ignore

package runtime

import (
	"internal/goarch"
	"unsafe"
)

// With these functions, package kernel finds the memory that a test shares with its worlds.

// simEachVariable calls f for the package-level variables that code outside of worlds has. Shared says that worlds
// can reach what a variable holds, because it belongs to a test file, or the test has given it a value.
func simEachVariable(f func(at unsafe.Pointer, size uintptr, shared bool)) {
	s := &simImages
	if s.typ == nil {
		return
	}
	for _, t := range s.tasks {
		for _, v := range t.variables() {
			if v.addr == 0 {
				continue
			}
			at := unsafe.Pointer(v.addr)
			tuned := v.tuning() == simTunable && !s.dormant[t] && !memequal(at, add(s.begun, v.addr-s.base), v.size())
			f(at, v.size(), tuned || v.tuning() == simOfTests)
		}
	}
}

// simObjectAt returns the object of the heap into which p points, or nil.
func simObjectAt(p unsafe.Pointer) (object unsafe.Pointer, size uintptr) {
	s := spanOfHeap(uintptr(p))
	if s == nil {
		return nil, 0
	}
	return unsafe.Pointer(s.base() + s.objIndex(uintptr(p))*s.elemsize), s.elemsize
}

// simEachPointer calls f for the pointers in an object of the heap, or in a package-level variable.
func simEachPointer(object unsafe.Pointer, size uintptr, f func(unsafe.Pointer)) {
	start, end := uintptr(object), uintptr(object)+size
	s := spanOfHeap(start)
	if s == nil {
		for at := alignUp(start, goarch.PtrSize); at < end; at += goarch.PtrSize {
			if simIsPointer(&firstmoduledata, at) {
				f(*(*unsafe.Pointer)(unsafe.Pointer(at)))
			}
		}
		return
	}
	for rest, at := s.typePointersOfUnchecked(start).next(end); at != 0; rest, at = rest.next(end) {
		f(*(*unsafe.Pointer)(unsafe.Pointer(at)))
	}
}

// simMissedChanges counts the variables that simReadAfterWorlds would return if the test read them.
func simMissedChanges() (count int) {
	for i := range simImages.watches {
		if simImages.watches[i].missed {
			count++
		}
	}
	return count
}
