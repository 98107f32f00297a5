//go:build ignore

package runtime

import (
	"internal/profilerecord"
	"internal/stringslite"
	"unsafe"
)

// What a program in a world learns about the process is the same each time: stacks of the world's own
// goroutines, in the order in which these were created, and memory statistics that never change.

// simHide has programs not see the goroutines of a group.
func simHide(group uint32) { simMustWorld("Hide").groups[group].hidden = true }

// visible returns the number of goroutines that a program sees.
func (w *simWorld) visible() int {
	n := 0
	for i := range w.groups {
		if !w.groups[i].hidden {
			n += w.groups[i].count
		}
	}
	return n
}

// after returns the visible goroutine that was created next after the one with number num.
func (w *simWorld) after(num uint64) (next *g) {
	for i := range w.groups {
		if w.groups[i].hidden {
			continue
		}
		for gp := w.groups[i].first.ptr(); gp != nil; gp = gp.sim.next.ptr() {
			if gp.sim.num > num && (next == nil || gp.sim.num < next.sim.num) {
				next = gp
			}
		}
	}
	return next
}

// simTraceOthers prints the stacks of the visible goroutines of me's world but for me. It reports
// whether there is such a world. It runs on the system stack while all goroutines stand still.
func simTraceOthers(me *g) bool {
	w := simWorldOf(me)
	if w == nil {
		return false
	}
	for gp := w.after(0); gp != nil; gp = w.after(gp.sim.num) {
		if gp != me {
			print("\n")
			goroutineheader(gp)
			traceback(^uintptr(0), ^uintptr(0), 0, gp)
		}
	}
	return true
}

// simReason returns why a goroutine waits, in the words of an ordinary process.
func simReason(gp *g, reason string) string {
	if simWorldOf(gp) != nil {
		reason = stringslite.TrimSuffix(reason, " (durable)")
	}
	return reason
}

// profile returns the stacks of the visible goroutines.
func (w *simWorld) profile(p []profilerecord.StackRecord, labels []unsafe.Pointer) (n int, ok bool) {
	n = w.visible()
	if n > len(p) {
		return n, false
	}
	const depth = 64
	stacks := make([]uintptr, n*depth)
	self := getg()
	own := callers(1, stacks[:depth])
	copied := append([]uintptr(nil), stacks[:own]...)
	stw := stopTheWorld(stwGoroutineProfile)
	systemstack(func() {
		i := 0
		for gp := w.after(0); gp != nil; gp = w.after(gp.sim.num) {
			stack := stacks[i*depth:][:depth:depth]
			if gp == self {
				stack = stack[:copy(stack, copied)]
			} else {
				stack = stack[:gcallers(gp, 0, stack)]
			}
			p[i].Stack = stack
			if len(labels) == len(p) {
				labels[i] = gp.labels
			}
			i++
		}
	})
	startTheWorld(stw)
	return n, true
}

// simMemStats is what ReadMemStats returns in worlds.
var simMemStats = MemStats{
	Alloc: 4 << 20, TotalAlloc: 4 << 20, HeapAlloc: 4 << 20, HeapInuse: 4 << 20, HeapIdle: 60 << 20,
	HeapSys: 64 << 20, Sys: 64 << 20, NextGC: 8 << 20, EnableGC: true,
}

// simStill gives a metric a value that never changes.
func (v *metricValue) simStill() {
	v.scalar = 0
	if v.kind == metricKindFloat64Histogram {
		clear((*metricFloat64Histogram)(v.pointer).counts)
	}
}

// simNoSamples returns a CPU profile of nothing: its header, and that it ends there.
func simNoSamples() ([]uint64, []unsafe.Pointer, bool) {
	return []uint64{3, 0, 100}, make([]unsafe.Pointer, 1), true
}

// A simSetting is one of the runtime's that a program can change, for one world alone.
type simSetting struct {
	changed bool
	value   int64
}

// simSettings are what a process has told the runtime. The real process keeps its own.
type simSettings struct {
	procs, gcPercent, memoryLimit, maxStack, maxThreads, mutexFraction, crashFile simSetting
}

// simSettingsNow returns those of the current goroutine's process, nil outside worlds.
func simSettingsNow() *simSettings {
	gp := getg()
	if w := simWorldOf(gp); w != nil {
		return &w.groups[w.process(gp)].settings
	}
	return nil
}

// set changes the setting if ok, and returns what it was before.
func (s *simSetting) set(usual, value int64, ok bool) (old int64) {
	old = usual
	if s.changed {
		old = s.value
	}
	if ok {
		*s = simSetting{true, value}
	}
	return old
}
