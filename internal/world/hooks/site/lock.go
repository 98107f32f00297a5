package site

import (
	"slices"
	"strings"
)

// A Lock says who uses a lock, a channel or an atomic value at some scheduling point. Equal stacks have one pointer.
type Lock struct {
	// Libraries are the packages between that point and the user's code, the innermost first. They are nil if the
	// user's code is the innermost.
	Libraries []string
	// IsStandard says that a package of the standard library uses it for its own ends, as database/sql does.
	IsStandard bool
	// OnlyReads says that it is a load, or the shared side of a lock. IsPool says that it is a sync.Pool.
	OnlyReads, IsPool bool
}

// LockHere returns the lock at the scheduling point of the current goroutine. The caller is inside kernel.Unmarked.
func LockHere() *Lock {
	stacks.mu.Lock()
	defer stacks.mu.Unlock()
	return &resolveHere().lock
}

// lockOf is given the return addresses of a scheduling point, and the libraries among them.
func lockOf(pcs []uintptr, libraries []string) Lock {
	l := Lock{Libraries: libraries}
	for _, pc := range pcs {
		f := frameAt(pc)
		if f.ofSimulator {
			continue
		}
		if !isPrimitive(f.pkg) {
			l.IsStandard = f.standard
			break
		}
		method := f.function[strings.LastIndexByte(f.function, '.')+1:]
		l.OnlyReads = strings.HasPrefix(method, "Load") && !strings.Contains(method, "LoadOr") &&
			!strings.Contains(method, "LoadAnd") || slices.Contains([]string{"RLock", "RUnlock", "Range"}, method)
		l.IsPool = strings.HasPrefix(f.function, "sync.(*Pool)")
	}
	return l
}

// isPrimitive reports whether a package has the locks themselves.
func isPrimitive(pkg string) bool {
	return pkg == "runtime" || pkg == "sync" || pkg == "sync/atomic" || strings.HasPrefix(pkg, "internal/")
}
