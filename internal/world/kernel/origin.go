package kernel

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

var (
	simSetOwnCode   = patched.Func("runtime.simSetOwnCode", func(prefixes []string) {})
	simStartedAt    = patched.Func("runtime.simStartedAt", func() uintptr { return 0 })
	simWorksFor     = patched.Func("runtime.simWorksFor", func() (call, start uintptr) { return 0, 0 })
	simForgetOrigin = patched.Func("runtime.simForgetOrigin", func() {})
	simRecentCalls  = patched.Func("runtime.simRecentCalls", func(visit func(call, start uintptr, ran int64)) {})
	simPathPCs      = patched.Func("runtime.simPathPCs", func(path uintptr) []uintptr { return nil })
)

// A StackID stands for a stack that has the user's code on it. It is 0 if there is no such stack.
type StackID uintptr

// Callers returns the stack as [runtime.Callers] would.
func (id StackID) Callers() []uintptr {
	stack := append([]uintptr{0}, simPathPCs(uintptr(id))...) // the first word says how many to skip
	pcs := make([]uintptr, 4*len(stack))                      // with the calls that were inlined
	return pcs[:simExpand(pcs, stack)]
}

// An Origin is a call of the user's code, with the go statement that has started its goroutine.
type Origin struct{ Call, Start StackID }

// SetOwnCode says how the names of the user's functions begin. It is called before any world runs.
func SetOwnCode(prefixes []string) { simSetOwnCode(prefixes) }

// StartedAt returns the stack of the go statement that has started the current goroutine.
func StartedAt() StackID { return StackID(simStartedAt()) }

// WorksFor returns the call that has last handed work to the current goroutine, by a go statement,
// a channel or a condition variable. The work may have passed through other goroutines of libraries.
func WorksFor() Origin {
	call, start := simWorksFor()
	return Origin{StackID(call), StackID(start)}
}

// ForgetOrigin says that the current goroutine has got its latest work from the network.
func ForgetOrigin() { simForgetOrigin() }

// RecentCalls returns where the other goroutines of the process are, if they have run since the
// current one got its work. The one that has run last comes first.
func RecentCalls() []Origin {
	type recent struct {
		Origin
		ran int64
	}
	var all []recent
	simRecentCalls(func(call, start uintptr, ran int64) {
		all = append(all, recent{Origin{StackID(call), StackID(start)}, ran})
	})
	slices.SortStableFunc(all, func(a, b recent) int { return cmp.Compare(b.ran, a.ran) })
	calls := make([]Origin, len(all))
	for i, r := range all {
		calls[i] = r.Origin
	}
	return calls
}
