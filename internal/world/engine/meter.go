package engine

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
)

// slowEvery is how often a world of a verbose test says how far it has come.
var slowEvery = 10 * time.Second

// A meter watches a world of a verbose test from outside, so the world can't notice it. It counts
// where the CPU goes, and tells how far a slow world has come.
type meter struct {
	seed        uint64
	tell        func(seed uint64, virtual, real time.Duration)
	began, told time.Time
	pause       time.Duration // before the next line
	samples     map[consumer]int
	functions   map[string]time.Duration
}

// A consumer is who was running in a sample. Its fields are those of [kernel.Sample].
type consumer struct {
	running bool
	group   kernel.Group
	label   string
}

// newMeter returns the meter of a world that begins now. It is nil unless the test is verbose.
func (p *program) newMeter(seed uint64) *meter {
	if p.tellSlow == nil || !testing.Verbose() {
		return nil
	}
	now := time.Now()
	return &meter{
		seed: seed, tell: p.tellSlow, began: now, told: now, pause: slowEvery,
		samples: make(map[consumer]int), functions: make(map[string]time.Duration),
	}
}

// sampler returns the function for kernel.Config.Sample. M may be nil.
func (m *meter) sampler() func(kernel.Sample) {
	if m == nil {
		return nil
	}
	return func(s kernel.Sample) {
		if now := time.Now(); now.Sub(m.told) >= m.pause {
			m.told, m.pause = now, min(2*m.pause, time.Minute)
			m.tell(m.seed, s.Elapsed, now.Sub(m.began))
		}
		m.samples[consumer{s.Running, s.Group, s.Label}]++
		if name := place.Computing(s.Frames); name != "" {
			m.functions[name] += kernel.SampleEvery
		}
	}
}

// cpu returns where the CPU went. The world is over, and m may be nil.
func (m *meter) cpu(nodes *node.Cluster) results.CPU {
	if m == nil {
		return results.CPU{}
	}
	cpu := results.CPU{
		Nodes: make(map[string]time.Duration), Checks: make(map[string]time.Duration), Functions: m.functions,
	}
	for s, count := range m.samples {
		if d := time.Duration(count) * kernel.SampleEvery; s.label != "" {
			cpu.Checks[s.label] += d
		} else {
			cpu.Nodes[sampled(s, nodes)] += d
		}
	}
	return cpu
}

// sampled says who was running in a sample.
func sampled(s consumer, nodes *node.Cluster) string {
	switch n := nodes.At(s.group); {
	case !s.running || s.group == nodes.System:
		return "the simulator"
	case n == nil:
		return "the test's function"
	case n.Client:
		return "the clients"
	default:
		return n.Name
	}
}

// countAs has the CPU of the current goroutine count for a check, until end is called.
func countAs(check string) (end func()) {
	before := kernel.Label(&check)
	return func() { kernel.Label(before) }
}

func init() { checkerclock.Checking = countAs }
