//go:build ignore

package regexp

import (
	"regexp/syntax"
	"sync"
	"sync/atomic"
	_ "unsafe" // for linkname
)

// Packages compile expressions in their init functions, which run again in each process of each
// world. So what is compiled once is kept for the life of the process.

//go:linkname runtime_simUnmarked runtime.simUnmarked
func runtime_simUnmarked(rand uint64) (outer uint64)

//go:linkname runtime_simMarked runtime.simMarked
func runtime_simMarked(outer uint64)

type simKey struct {
	expr    string
	mode    syntax.Flags
	longest bool
}

var (
	simKept  sync.Map // of *Regexp, by simKey
	simCount atomic.Int32
)

// simMost and simLongest limit what is kept.
const simMost, simLongest = 2000, 4096

// simCompile is compile, which it calls for an expression that it has not seen. What it returns is
// the caller's to change.
func simCompile(expr string, mode syntax.Flags, longest bool) (*Regexp, error) {
	defer runtime_simMarked(runtime_simUnmarked(0)) // another world may find it compiled
	key := simKey{expr, mode, longest}
	if kept, ok := simKept.Load(key); ok {
		re := *kept.(*Regexp)
		return &re, nil
	}
	re, err := compile(expr, mode, longest)
	if err == nil && len(expr) <= simLongest && simCount.Add(1) <= simMost {
		kept := *re
		simKept.Store(key, &kept)
	}
	return re, err
}
