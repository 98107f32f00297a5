package txn

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// The anomalies, as Adya ("Weak consistency", 1999) and Elle (Kingsbury and Alvaro, VLDB 2020) name
// them, or by their common names.
const (
	classDirtyWrite   = "dirty write (G0)"
	classAbortedRead  = "aborted read (G1a)"
	classIntermediate = "intermediate read (G1b)"
	classCircular     = "circular information flow (G1c)"
	classFractured    = "fractured read"
	classLostUpdate   = "lost update (G-single)"
	classReadSkew     = "read skew (G-single)"
	classLongFork     = "long fork (G-nonadjacent)"
	classNonadjacent  = "G-nonadjacent"
	classWriteSkew    = "write skew (G2-item)"
	classG2           = "G2-item"
	classInternal     = "internal inconsistency"
	classIncompatible = "incompatible order"
	classDuplicate    = "duplicate element"
	classPhantom      = "phantom value"
	classNoOrder      = "impossible order"
)

// realTime returns the order of transactions that did not overlap, without what follows from the
// rest: an arc starts from a transaction only until another that began after its end has ended too.
func (f *facts) realTime() []arc {
	type event struct {
		at  uint64
		end bool
		txn int32
	}
	var events []event
	for t := range f.history {
		if r := &f.history[t]; f.counts[t] {
			events = append(events, event{r.Begin, false, int32(t)})
			if r.Outcome == Committed {
				events = append(events, event{r.End, true, int32(t)})
			}
		}
	}
	slices.SortStableFunc(events, func(a, b event) int {
		if a.at != b.at || a.end == b.end {
			return cmp.Compare(a.at, b.at)
		}
		if b.end { // transactions that touch overlap
			return -1
		}
		return 1
	})
	var arcs []arc
	var ended []int32                        // those from which arcs start now
	inherited := make(map[int32][]int32, 64) // by open transaction: the same when it began
	for _, e := range events {
		if !e.end {
			for _, b := range ended {
				arcs = append(arcs, arc{b, e.txn, none, arcTime})
			}
			if f.history[e.txn].Outcome == Committed {
				inherited[e.txn] = slices.Clone(ended)
			}
			continue
		}
		ended = slices.DeleteFunc(ended, func(b int32) bool {
			return slices.Contains(inherited[e.txn], b)
		})
		ended = append(ended, e.txn)
		delete(inherited, e.txn)
	}
	return arcs
}

const dataArcs = arcWW | arcWR | arcRW | arcAtomic | arcHub

// cycles reports cycles of the arcs that are known. If there are none of data alone, it reports
// those that need real time.
func (f *facts) cycles() []Anomaly {
	nodes := len(f.history) + f.hubs
	var all []Anomaly
	g := newGraph(f.arcs, nodes)
	for _, c := range g.components(dataArcs) {
		all = append(all, f.classify(g.hunt(c), 0)...)
	}
	if len(all) == 0 {
		g = newGraph(slices.Concat(f.arcs, f.realTime()), nodes)
		for _, c := range g.components(dataArcs | arcTime) {
			all = append(all, f.classify(g.hunt(c), arcTime)...)
		}
	}
	slices.SortStableFunc(all, func(a, b Anomaly) int { return cmp.Compare(len(a.Txns), len(b.Txns)) })
	count := map[string]int{}
	return slices.DeleteFunc(all, func(a Anomaly) bool {
		count[a.Class]++
		return count[a.Class] > perClass
	})
}

// classify finds the shortest cycle of each class in a component, gravest first. The cycles may
// hold arcs of the kind time.
func (f *facts) classify(h *hunt, time arcKind) []Anomaly {
	var found []Anomaly
	take := func(class string, breaks Level, cycle []arc) {
		if cycle == nil {
			return
		}
		if slices.ContainsFunc(cycle, func(a arc) bool { return a.kind == arcTime }) {
			breaks = StrictSerializable
		}
		found = append(found, f.cycle(class, breaks, cycle))
	}
	take(classDirtyWrite, ReadUncommitted, h.shortest(arcWW, arcWW|time, false))
	take(classCircular, ReadCommitted, h.shortest(arcWR, arcWW|arcWR|time, false))
	take(classFractured, ReadAtomic, h.shortest(arcAtomic, arcWW|arcWR|arcAtomic|time, false))
	forward := arcWW | arcWR | arcAtomic | time
	if single := h.shortest(arcRW, forward, false); single != nil {
		class := classReadSkew
		if len(single) == 2 && single[1].kind == arcWW && single[0].key == single[1].key {
			class = classLostUpdate
		}
		take(class, SnapshotIsolation, single)
	}
	if len(found) > 0 && time != 0 {
		return found
	}
	if apart := h.shortest(arcRW, forward, true); countKind(apart, arcRW) > 1 {
		class := classNonadjacent
		if len(apart) == 4 && apart[1].kind == arcWR && apart[3].kind == arcWR {
			class = classLongFork
		}
		take(class, SnapshotIsolation, apart)
	}
	if len(found) == 0 {
		g2 := h.shortest(arcRW, forward|arcRW, false)
		class, breaks := classG2, Serializable
		if len(withoutHubs(g2)) == 2 {
			class = classWriteSkew
			if g2[0].key == g2[len(g2)-1].key { // both replaced the version that they had read
				class, breaks = classLostUpdate, SnapshotIsolation
			}
		}
		take(class, breaks, g2)
	}
	return found
}

func countKind(cycle []arc, kind arcKind) int {
	n := 0
	for _, a := range cycle {
		if a.kind == kind {
			n++
		}
	}
	return n
}

// withoutHubs joins the arcs to and from hubs.
func withoutHubs(cycle []arc) []arc {
	var joined []arc
	for i, a := range cycle {
		switch {
		case a.kind != arcHub:
			joined = append(joined, a)
		case i > 0: // at the beginning, the arc to the hub is the last
			joined[len(joined)-1].to = a.to
		}
	}
	if len(cycle) > 0 && cycle[0].kind == arcHub {
		joined[len(joined)-1].to = cycle[0].to
	}
	return joined
}

func (f *facts) cycle(class string, breaks Level, cycle []arc) Anomaly {
	cycle = withoutHubs(cycle)
	a := Anomaly{Class: class, breaks: breaks}
	var lines []string
	for _, c := range cycle {
		a.Txns = append(a.Txns, f.id(c.from))
		lines = append(lines, fmt.Sprintf("  T%d came before T%d (%s): %s",
			f.id(c.from), f.id(c.to), arcNames[c.kind], f.because(c)))
	}
	for _, c := range cycle {
		lines = append(lines, f.txnText(c.from))
	}
	a.Text = strings.Join(lines, "\n")
	return a
}

func (f *facts) txnText(t int32) string {
	r := &f.history[t]
	txn := r.Txn
	if r.whole != nil {
		txn = r.whole
	}
	parts := make([]string, len(txn))
	for i, o := range txn {
		parts[i] = o.String()
	}
	return fmt.Sprintf("  T%d = client %d: %s", r.ID, r.Client, strings.Join(parts, ", "))
}

func (f *facts) because(a arc) string {
	name := ""
	if a.key >= 0 {
		name = f.keys[a.key].name
	}
	switch a.kind {
	case arcWW:
		return fmt.Sprintf("T%d wrote to %s next", f.id(a.to), name)
	case arcWR:
		return fmt.Sprintf("T%d read from %s what it wrote", f.id(a.to), name)
	case arcRW:
		return fmt.Sprintf("it read %s as it was before T%d wrote to it", name, f.id(a.to))
	case arcAtomic:
		return fmt.Sprintf("somebody saw both, and %s as T%d wrote it", name, f.id(a.to))
	}
	return fmt.Sprintf("it ended at %d, and T%d began at %d", f.history[a.from].End, f.id(a.to),
		f.history[a.to].Begin)
}
