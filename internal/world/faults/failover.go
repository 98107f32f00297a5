package faults

import (
	"maps"
	"slices"
	"time"
)

// failovers is a theme whose faults follow each other, as in a relay. The leader stands still for
// long enough to be replaced. It returns with old beliefs, often just when its successor leaves and
// clients look for somebody to ask.
var failovers = theme{
	name:  "failovers",
	kinds: []string{"suspend", "pause"},
	every: [2]float64{0.5, 2}, length: [2]float64{1.5, 5},
	relay: true, whole: true,
}

// A relay watches the traffic from watchFrom to watchUntil before each fault. So a plan names the
// victims, and a replay does not have to find them again.
const (
	watchFrom  = 300 * time.Millisecond
	watchUntil = time.Millisecond
)

// relay takes one step of a storm of failovers. One step begins to watch the traffic. The next draws
// a failover for the node that has sent most since, which is usually the leader.
func (g *generator) relay(draw bool) (list []Fault) {
	sent := g.in.cluster.PacketsSent()
	if g.sent == nil {
		g.sent = make(map[string]int64)
		maps.Copy(g.sent, sent)
		return nil
	}
	leader, most := "", int64(0)
	names := g.names
	if g.stack != nil { // else a database would always lead
		names = g.stack.own
	}
	for _, name := range names {
		if n := sent[name] - g.sent[name]; n > most {
			leader, most = name, n
		}
	}
	g.sent = nil
	for _, f := range g.failover(leader) {
		if !draw || f.Validate() != nil || !g.budget.admit(&f) {
			break
		}
		list = append(list, f)
	}
	return list
}

// failover draws the next fault of a relay. Half of them come with a partition, which keeps the news
// from the victim until after its return. The time of the one after it does not depend on the leader.
func (g *generator) failover(leader string) []Fault {
	r := g.key.Name("failover").Num(g.n).Stream()
	k := g.pick(r)
	victim := g.victims(k, r)[0]
	if r.Chance(7, 8) && leader != "" && victim[0] != '@' {
		victim = leader
	}
	f := Fault{Kind: k.Name, Inject: g.call, When: When{At: g.next}, Groups: [][]string{{victim}}}
	f.For = g.within(round(g.length * (0.5 + r.Float64())))
	list := []Fault{f}

	others := slices.DeleteFunc(slices.Clone(g.names), func(name string) bool { return name == victim })
	cut := Fault{Kind: "partition", Inject: g.call, When: f.When, Groups: [][]string{{victim}, others}}
	cut.For = g.within(f.For + round(g.length*r.Float64()))
	if r.Chance(1, 2) && !f.aimed() && g.storm.has(cut.Spec()) {
		list = append(list, cut)
	}

	g.n++
	switch {
	case g.storm.Every > 0: // the test has chosen the pace
		g.next += g.gap()
	case r.Chance(1, 2):
		g.next += f.For + round(0) // the least gap: a tie would leave the order open
	default:
		g.next += f.For + g.gap()
	}
	return list
}
