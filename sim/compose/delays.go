package compose

import (
	"fmt"
	"math"
	"time"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/faults"
	"github.com/terrella-go/terrella/sim"
)

// This file has the faults of an integration test. None lasts 100 ms, and together they slow it down only a little, so
// that its timeouts hold.

// extraFaults are the kinds of Integration.Faults. Those of links need the test's node, and the others spare it.
type extraFaults struct{ ofServers, ofLinks []string }

func sortFaults(names []string) (extra extraFaults, _ error) {
	for _, name := range names {
		switch kind, err := faults.KindNamed(name); {
		case err != nil:
			return extra, err
		case kind.Layer == faults.Network:
			extra.ofLinks = append(extra.ofLinks, kind.Name)
		default:
			extra.ofServers = append(extra.ofServers, kind.Name)
		}
	}
	return extra, nil
}

// strike begins the faults of some servers, and with the first ones those of the test.
func (s *servers) strike(nodes ...*sim.Node) {
	w := s.world
	if s.calm || control.OfWorld(w).IsExact() || len(nodes) == 0 {
		return
	}
	s.delaying.Do(s.delayTest)
	// A storm's fault lasts at most six times its mean length.
	const every, length = 250 * time.Millisecond, 15 * time.Millisecond
	w.Inject(sim.Storm{Nodes: nodes, Kinds: []string{"pause", "stall"}, Every: every, Length: length})
	if kinds := s.extra.ofServers; kinds != nil {
		w.Inject(sim.Storm{Nodes: nodes, Kinds: kinds})
	}
	if kinds := s.extra.ofLinks; kinds != nil {
		w.Inject(sim.Storm{Nodes: append(nodes, s.test), Kinds: kinds})
	}
}

// delayTest has some calls of the test hang for a moment. Later ones overtake them, so commits come in other orders.
//
// A storm strikes at a rate in time, and would miss a test that is over in a few milliseconds. So a plan adds stalls by
// the numbers of requests. The chance of the nth falls with 1/n, which gives a short test two or three, and a long
// one hardly more than ten.
func (s *servers) delayTest() {
	const lastRequest, likeliest, longest = 10_000, 0.25, 99 // the last in milliseconds
	w, random := s.world, s.world.Rand("delays")
	var plan sim.Plan
	for n := 1; n <= lastRequest; n++ {
		if random.Float64() < min(likeliest, 1.5/float64(n)) {
			// Half of them are long enough to outlast a sleep of 25 ms.
			length := time.Duration(math.Ceil(longest*math.Pow(random.Float64(), 2))) * time.Millisecond
			plan = append(plan, fmt.Sprintf("stall %s at start of %s request of %[1]s after %[3]v for %[4]v",
				s.test.Name(), faults.Ordinal(n), w.Elapsed(), max(length, time.Millisecond)))
		}
	}
	paces := []time.Duration{20 * time.Millisecond, 80 * time.Millisecond}
	every := paces[random.IntN(len(paces))]
	w.Inject(plan, sim.Storm{Nodes: []*sim.Node{s.test}, Kinds: []string{"stall"}, Every: every, Length: every / 5})
}
