package runner

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// headroom is how far a heap may grow between two collections, where the usual doubling would allow less.
const headroom = 512 << 20

// gcPercent returns the value of GOGC for a heap with so many live bytes, some of which are ballast. The ballast earns
// no room: a small test would touch hundreds of megabytes, and pay a page fault for each 4 KiB.
func gcPercent(live, ballast uint64) int {
	room := min(8*(live-min(live, ballast)), headroom)
	return int(min(max(100*room/max(live, 1), 100), 300))
}

// paceCollector has the collector run less often while the heap is small, until stop is called. Worlds of large
// servers make much garbage, and take a fifth less time so. A GOGC that the user has set stays.
func paceCollector() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	p := &pacer{percent: 100}
	before := debug.SetGCPercent(p.percent)
	if before != 100 { // the test has set it, or a runner above this one
		debug.SetGCPercent(before)
		return func() {}
	}
	p.adjust()
	return func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.percent = 0
		debug.SetGCPercent(before)
	}
}

type pacer struct {
	mu      sync.Mutex
	percent int // 0 once it is stopped
}

// adjust sets the percentage, and has itself called after the next collection.
func (p *pacer) adjust() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.percent == 0 {
		return
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	if percent := gcPercent(live[0].Value.Uint64(), kernel.Ballast()); percent != p.percent {
		p.percent = percent
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), (*pacer).adjust, p)
}
