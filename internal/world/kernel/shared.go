package kernel

import (
	"cmp"
	"hash/maphash"
	"slices"
	"sort"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var (
	simEachVariable = patched.Func("runtime.simEachVariable", func(func(at unsafe.Pointer, size uintptr, shared bool)) {})
	simEachPointer  = patched.Func("runtime.simEachPointer", func(at unsafe.Pointer, size uintptr, f func(unsafe.Pointer)) {})
	simObjectAt     = patched.Func("runtime.simObjectAt", func(unsafe.Pointer) (at unsafe.Pointer, size uintptr) { return })

	simMissedChanges = patched.Func("runtime.simMissedChanges", func() int { return 0 })
)

// SharedMemory tells whether worlds have changed anything that outlives them. Each world has its own copy of the
// program's variables. What remains are the variables of test files, the values that the test has given to the
// program's variables, what the test's function has captured, and all that any of these point to.
type SharedMemory struct {
	objects []object
	size    int
	seed    maphash.Seed
	sum     uint64
}

// An object is one of the heap, or a package-level variable.
type object struct {
	at   unsafe.Pointer
	size uintptr
}

// WatchSharedMemory finds the memory that a test shares with its worlds, given a pointer to their function. It does
// not look into the objects to which ignored points. What other goroutines change meanwhile counts as a change too.
func WatchSharedMemory(function unsafe.Pointer, ignored []unsafe.Pointer) *SharedMemory {
	var variables []object
	roots := []unsafe.Pointer{function}
	simEachVariable(func(at unsafe.Pointer, size uintptr, shared bool) {
		if size == 0 {
			return
		}
		variables = append(variables, object{at, size})
		if shared {
			roots = append(roots, at)
		}
	})
	slices.SortFunc(variables, func(a, b object) int { return cmp.Compare(uintptr(a.at), uintptr(b.at)) })

	m := &SharedMemory{seed: maphash.MakeSeed()}
	seen := map[uintptr]bool{0: true}
	for _, p := range ignored {
		seen[uintptr(objectAt(p, variables).at)] = true
	}
	visit := func(p unsafe.Pointer) {
		if o := objectAt(p, variables); !seen[uintptr(o.at)] {
			seen[uintptr(o.at)] = true
			m.objects = append(m.objects, o)
			m.size += int(o.size)
		}
	}
	for _, p := range roots {
		visit(p)
	}
	for i := 0; i < len(m.objects); i++ {
		simEachPointer(m.objects[i].at, m.objects[i].size, visit)
	}
	m.sum = m.hash()
	return m
}

// objectAt returns the object into which p points. It is zero for code, constants and the simulator's variables.
func objectAt(p unsafe.Pointer, variables []object) object {
	if at, size := simObjectAt(p); at != nil {
		return object{at, size}
	}
	after := sort.Search(len(variables), func(i int) bool { return uintptr(variables[i].at) > uintptr(p) })
	if after == 0 {
		return object{}
	}
	if v := variables[after-1]; uintptr(p)-uintptr(v.at) < v.size {
		return v
	}
	return object{}
}

// Changed reports whether any of the memory differs from what it was, or [ReadAfterWorlds] has more to look for.
func (m *SharedMemory) Changed() bool { return m.hash() != m.sum }

// Size returns the number of bytes that Changed reads.
func (m *SharedMemory) Size() int { return m.size }

// hash copies no memory, so the race detector does not see that it reads without the locks of the program.
func (m *SharedMemory) hash() uint64 {
	var h maphash.Hash
	h.SetSeed(m.seed)
	for _, o := range m.objects {
		maphash.WriteComparable(&h, maphash.Bytes(m.seed, unsafe.Slice((*byte)(o.at), o.size)))
	}
	maphash.WriteComparable(&h, simMissedChanges())
	return h.Sum64()
}
