package kernel

import (
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// Patched reports whether this program was built with the patched runtime. Without it there are no
// worlds.
var Patched = patched.Version() != ""

// The functions of the patched package runtime are in internal/build/toolchain/inserts/runtime.
var (
	simNew    = patched.Func("runtime.simNew", func(*config) (world unsafe.Pointer) { return noWorld[unsafe.Pointer]() })
	simRun    = patched.Func("runtime.simRun", func(world unsafe.Pointer, f func(), res *result) {})
	simEnd    = patched.Func("runtime.simEnd", func(world unsafe.Pointer) {})
	simStop   = patched.Func("runtime.simStop", func() { noWorld[int]() })
	simValue  = patched.Func("runtime.simValue", func() any { return nil })
	simStatus = patched.Func("runtime.simStatus",
		func() (step uint64, now, ahead int64, num uint64, group uint32, ok bool) { return })
	simCurrent  = patched.Func("runtime.simCurrent", noWorld[unsafe.Pointer])
	simWaitIdle = patched.Func("runtime.simWaitIdle", func() { noWorld[int]() })
	simUnmarked = patched.Func("runtime.simUnmarked", func(rand uint64) (outer uint64) { return 0 })
	simMarked   = patched.Func("runtime.simMarked", func(outer uint64) {})

	simBeginAside = patched.Func("runtime.simBeginAside", func() (rand, key uint64) { return 0, 0 })
	simEndAside   = patched.Func("runtime.simEndAside", func(rand, key uint64) {})

	simGoOutside = patched.Func("runtime.simGoOutside", func(f func()) { noWorld[int]() })

	simNewGroup  = patched.Func("runtime.simNewGroup", noWorld[uint32])
	simGo        = patched.Func("runtime.simGo", func(group uint32, key uint64, f func()) { noWorld[int]() })
	simKill      = patched.Func("runtime.simKill", func(group uint32) { noWorld[int]() })
	simFreeze    = patched.Func("runtime.simFreeze", func(group uint32) { noWorld[int]() })
	simThaw      = patched.Func("runtime.simThaw", func(group uint32) { noWorld[int]() })
	simHide      = patched.Func("runtime.simHide", func(group uint32) { noWorld[int]() })
	simGroupSize = patched.Func("runtime.simGroupSize", func(group uint32) int { return 0 })

	simNoticesCollections = patched.Func("runtime.simNoticesCollections", func(group uint32) bool { return false })
	simStackHash          = patched.Func("runtime.simStackHash", func() uint64 { return 0 })

	simNewVariables = patched.Func("runtime.simNewVariables", func(group uint32, args []string, tests bool) { noWorld[int]() })
	simInitialize   = patched.Func("runtime.simInitialize", func(packages []string) []string { return nil })
	simMain         = patched.Func("runtime.simMain", func() { noWorld[int]() })

	simEntries  = patched.Func("runtime.simEntries", func(name string) []uintptr { return nil })
	simBypasses = patched.Func("runtime.simBypasses", new(string))

	simSetProcess = patched.Func("runtime.simSetProcess", func(group uint32, process any, hosted bool) { noWorld[int]() })
	simProcess    = patched.Func("runtime.simProcess", func() any { return nil })
	simAsThread   = patched.Func("runtime.simAsThread", func(thread any, f func()) { f() })
	simThread     = patched.Func("runtime.simThread", func() any { return nil })
	simPoint      = patched.Func("runtime.simPoint", func() {})
	simReal       = patched.Func("runtime.simReal", func(hosted bool) (before bool) { return false })

	simWorks       = patched.Func("runtime.simWorks", func() {})
	simSteers      = patched.Func("runtime.simSteers", func() bool { return false })
	simOnlyFile    = patched.Func("runtime.simOnlyFile", func(inode uint64, changes bool) {})
	simCircled     = patched.Func("runtime.simCircled", func() (circled, mayOpen bool) { return })
	simSeesAtomics = patched.Func("runtime.simSeesAtomics", func() bool { return false })

	simSetClock  = patched.Func("runtime.simSetClock", func(group uint32, c *Clock) { noWorld[int]() })
	simSpan      = patched.Func("runtime.simSpan", func(d int64) int64 { return d })
	simWorldTime = patched.Func("runtime.simWorldTime", func(on bool) {})

	simStacks    = patched.Func("runtime.simStacks", func(world unsafe.Pointer, buf []byte) int { return 0 })
	simExpand    = patched.Func("runtime.simExpand", func(dst, stack []uintptr) int { return 0 })
	simPanics    = patched.Func("runtime.simPanics", func() []any { return nil })
	simLocks     = patched.Func("runtime.simLocks", func(world unsafe.Pointer) []lockInfo { return nil })
	simProgress  = patched.Func("runtime.simProgress", func(world unsafe.Pointer) uint64 { return 0 })
	simInterrupt = patched.Func("runtime.simInterrupt", func(world unsafe.Pointer, why Outcome) {})
	simTurnOf    = patched.Func("runtime.simTurnOf", func(world unsafe.Pointer, buf []byte) int { return 0 })

	simLabel  = patched.Func("runtime.simLabel", func(label *string) (before *string) { return nil })
	simSample = patched.Func("runtime.simSample",
		func(world unsafe.Pointer) (now int64, group uint32, label string, ok bool) { return })
)

// noWorld stands in for what only a world can do.
func noWorld[T any]() (none T) {
	panic("terrella: this needs the patched runtime: run the test with `go test` or `terrella test`")
}
