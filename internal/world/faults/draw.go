package faults

import (
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// draw draws the storm's next fault. It returns false if that cannot be, or would exceed the
// budget.
func (g *generator) draw() (Fault, bool) {
	f := g.fault()
	g.n++
	g.next += g.gap()
	return f, f.Validate() == nil && g.budget.admit(&f)
}

// within shortens a fault that begins next, so that it ends with the storm at the latest.
func (g *generator) within(length time.Duration) time.Duration {
	if g.end > 0 {
		return min(length, max(g.end-g.next, 1))
	}
	return length
}

// fault draws a fault. All of it follows from its number.
func (g *generator) fault() Fault {
	r := g.key.Name("fault").Num(g.n).Stream()
	k := g.pick(r)
	f := Fault{Kind: k.Name, Inject: g.call, When: When{At: g.next}}
	if !k.Instant {
		f.For = g.within(round(g.length * min(r.ExpFloat64(), 6)))
	}
	switch k.Victims {
	case Nodes:
		f.Groups = [][]string{g.victims(k, r)}
	case Pair:
		f.Groups = [][]string{g.some(r, 2)}
	case Groups:
		f.Groups = g.split(r)
	case Ways:
		f.Groups = g.ways(r)
	case Name:
		if k.Layer == Replication {
			f.Groups = [][]string{g.some(r, 1)}
		}
	}
	g.amount(&f, k, r)
	if k.Storm.Params != nil {
		f.Params = append(f.Params, k.Storm.Params(r)...)
	}
	g.moment(&f, k, r)
	g.askForProbes(&f)
	return f
}

func (g *generator) pick(r *prng.Stream) *Kind {
	sum := 0
	for _, k := range g.kinds {
		sum += k.weight
	}
	x := r.IntN(sum)
	for _, k := range g.kinds {
		if x -= k.weight; x < 0 {
			return k.kind
		}
	}
	panic("faults: weights do not add up")
}

// victims draws whom a fault of nodes strikes: mostly one, now and then several, or whoever has a role.
func (g *generator) victims(k *Kind, r *prng.Stream) []string {
	// Two draws are discarded. Without them, each seed that a user has noted would give other faults.
	aimed, _, several := r.Chance(1, 2), r.Chance(1, 4), r.Chance(1, 8)
	role, _ := r.Float64(), r.Float64()
	switch {
	case k.Layer == Service:
		return g.service(k, r)
	case k.Storm.All:
		return g.some(r, len(g.names))
	case aimed && len(g.storm.Aim) > 0:
		return []string{"@" + g.storm.Aim[int(role*float64(len(g.storm.Aim)))]}
	case g.stack != nil && g.stack.calm:
		return []string{g.stack.own[r.IntN(len(g.stack.own))]}
	case several:
		return g.some(r, 1+r.IntN(len(g.names)))
	}
	return g.some(r, 1)
}

func (g *generator) some(r *prng.Stream, n int) []string {
	names := slices.Clone(g.names)
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	return names[:min(n, len(names))]
}

// split draws a partition: one node against the rest, halves of any size, or three parts.
func (g *generator) split(r *prng.Stream) [][]string {
	names := g.some(r, len(g.names))
	parts := 2
	if len(names) > 2 && r.Chance(1, 6) {
		parts = 3
	}
	if r.Chance(1, 3) {
		return [][]string{names[:1], names[1:]}
	}
	groups := make([][]string, parts)
	for i, name := range names {
		part := i // no part is empty
		if i >= parts {
			part = r.IntN(parts)
		}
		groups[part] = append(groups[part], name)
	}
	return groups
}

// ways draws links: all of one node, between two, one way from one to another, or all there are.
func (g *generator) ways(r *prng.Stream) [][]string {
	names := g.some(r, 2)
	switch x := r.IntN(4); {
	case x == 0 || len(names) < 2:
		return [][]string{names[:1]}
	case x == 1:
		return [][]string{names}
	case x == 2:
		return [][]string{names[:1], names[1:]}
	}
	return [][]string{{"*"}}
}

func (g *generator) amount(f *Fault, k *Kind, r *prng.Stream) {
	a := &k.Amount
	switch a.Unit {
	case Factor, Ratio, Bytes:
		f.Amount = int64(logUniform(r, a.Low, a.High))
	case Packet:
		f.Amount = int64(a.Low) + int64(r.IntN(int(a.High-a.Low)))
	case Rate:
		most := g.storm.MaxDrift
		if most == 0 {
			most = 500
		}
		f.Amount = most
		if r.Chance(1, 2) {
			f.Amount = int64(logUniform(r, 1, float64(most)))
		}
		f.Amount = max(f.Amount, 1)
		if r.Chance(1, 2) {
			f.Amount = -f.Amount
		}
		f.For = g.within(8 * f.For) // a clock needs time to go wrong
	case Span:
		f.Amount = int64(round(logUniform(r, a.Low, a.High)))
		if a.Least < 0 && r.Chance(1, 2) {
			f.Amount = -f.Amount
		}
	case Version:
		f.Params = []Param{{"to", g.storm.Versions[r.IntN(len(g.storm.Versions))]}}
	}
}

// moment has some faults of processes begin at an event: a crash right after a write or a sync
// finds what one at a random time rarely does.
func (g *generator) moment(f *Fault, k *Kind, r *prng.Stream) {
	aim, event := r.Chance(1, 4), moments[r.IntN(len(moments))]
	if own := g.theme.moments; own != nil {
		aim, event = r.Chance(1, 2), own[r.IntN(len(own))]
	}
	nth := 1 + int(math.Floor(r.ExpFloat64()))
	victims := f.Victims()
	if aim && k.Layer == Process && k.Amount.Unit == None && len(victims) > 0 && victims[0][0] != '@' {
		f.When.Nth, f.When.Event, f.When.Of = nth, event, victims[0]
		if g.end > 0 { // the event may come only after the storm
			f.Params = append(f.Params, Param{overBy, g.end.String()})
		}
	}
}

// overBy is the parameter of a fault that is called off unless it can be over by some time. Any kind may have it.
const overBy = "by"

// isTooLate reports whether a fault that begins now would last beyond that time.
func (f *Fault) isTooLate(now time.Duration) bool {
	end, err := time.ParseDuration(f.Param(overBy))
	return err == nil && now+f.For > end
}

// moments are the kinds of events at which faults begin.
var moments = []string{"write", "sync", "send", "deliver", "rename", "accept"}
