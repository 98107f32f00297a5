//go:build ignore

package runtime

import (
	"internal/goarch"
	"internal/runtime/atomic"
	"internal/stringslite"
	"unsafe"
)

// A simCode says whose code a function is. The first four are those of the compiler's SimKind.
type simCode uint8

const (
	simStdShared simCode = iota // in the standard library, with caches that outlive worlds
	simStdOwn                   // in the standard library, with variables in each process
	simHarness                  // the simulator
	simProgram                  // all else
	simStdPlain                 // in the standard library, without any state
	simPassed                   // it acts for its caller
)

// A simThrough says which functions act for their callers.
type simThrough uint8

const (
	simThroughAtomic simThrough = iota // atomic values, sync.Map and sync.Pool
	simThroughSync                     // packages sync and weak
	simThroughStd                      // the whole standard library
	simThroughs
)

// simCaller returns whose code has led the current goroutine here.
//
//go:noinline
func simCaller(through simThrough) simCode {
	fp := getfp()
	gp := getg()
	if fp == 0 {
		return simHarness
	}
	// The stack may move meanwhile, so frames are known by their distance from its end.
	for depth := gp.stack.hi - fp; depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		pc := frame[1]
		depth = gp.stack.hi - frame[0]
		if code := simCodeAt(pc, through); code != simPassed {
			return code
		}
	}
	return simHarness
}

// simStackHash returns a hash of the return addresses on the current goroutine's stack. It returns 0 on
// processors without frame pointers.
//
//go:noinline
func simStackHash() (hash uint64) {
	fp := getfp()
	gp := getg()
	if fp == 0 {
		return 0
	}
	for depth := gp.stack.hi - fp; depth > goarch.PtrSize && depth < gp.stack.hi-gp.stack.lo; {
		frame := (*[2]uintptr)(unsafe.Pointer(gp.stack.hi - depth))
		hash = (hash ^ uint64(frame[1])) * 0x9fb21c651e98df25
		hash ^= hash >> 32
		depth = gp.stack.hi - frame[0]
	}
	return hash
}

// simCodes remembers return addresses, each above a simCode of four bits for each simThrough. An address has
// two neighbouring places.
var simCodes [1 << 14]atomic.Uint64

// simCodeAt returns whose code a return address is in. Functions may be inlined there.
func simCodeAt(pc uintptr, through simThrough) simCode {
	const bits = 4 * simThroughs
	at := uint64(pc) * simGolden >> 50
	known := simCodes[at].Load()
	if known>>bits != uint64(pc) {
		known = simCodes[at^1].Load()
	}
	if known>>bits != uint64(pc) {
		known = uint64(pc) << bits
		for t := range simThroughs {
			known |= uint64(simFindCode(pc, t)) << (4 * t)
		}
		simCodes[at^1].Store(simCodes[at].Swap(known))
	}
	return simCode(known >> (4 * through) & 15)
}

func simFindCode(pc uintptr, through simThrough) simCode {
	f := findfunc(pc)
	if !f.valid() {
		return simHarness
	}
	for u, uf := newInlineUnwinder(f, pc-1); uf.valid(); uf = u.next(uf) {
		name := u.srcFunc(uf).name()
		path := simPackageOf(name)
		switch {
		case path == "runtime", path == "sync/atomic", stringslite.HasPrefix(name, "go:"), stringslite.Index(name, ".runtime_") == len(path):
		case stringslite.HasPrefix(name, "sync.(*Map)."), stringslite.HasPrefix(name, "sync.(*Pool)."):
		case stringslite.HasPrefix(name, "sync.(*Counter["), stringslite.HasPrefix(name, "sync.(*simCounter)."):
		case stringslite.HasPrefix(name, "internal/sync.simRange"), stringslite.HasPrefix(name, "internal/sync.") && stringslite.HasSuffix(name, ").Range"):
		case stringslite.HasPrefix(name, "reflect.Value.call"), stringslite.HasPrefix(name, "reflect.Value.Call"):
		case through == simThroughSync && (path == "sync" || path == "weak"):
		case through == simThroughStd && simIsStd(path):
		default:
			return simCodeOf(path)
		}
	}
	return simPassed
}

// simPackageOf returns the package of a function, such as example.com/store.(*Log).Append.
func simPackageOf(name string) string {
	if i := stringslite.IndexByte(name, '['); i > 0 {
		name = name[:i] // what a generic function is instantiated with may be anybody's
	}
	end := len(name)
	for i := end - 1; i >= 0 && name[i] != '/'; i-- {
		if name[i] == '.' {
			end = i
		}
	}
	return name[:end]
}

func simCodeOf(path string) simCode {
	for _, t := range simImages.tasks {
		if p := t.pkg(); simOriginal(p.path) == path && simCode(p.code) != simStdShared {
			return simCode(p.code)
		}
	}
	switch {
	case path == "io", path == "context":
		return simStdPlain
	case simIsStd(path):
		return simStdShared
	}
	return simHarness
}

// simIsStd reports whether a package is in the standard library. The list simStd is generated.
func simIsStd(path string) bool {
	lo, hi := 0, len(simStd)
	for lo < hi {
		if mid := (lo + hi) / 2; simStd[mid] < path {
			lo = mid + 1
		} else {
			hi = mid
		}
	}
	return lo < len(simStd) && simStd[lo] == path
}
