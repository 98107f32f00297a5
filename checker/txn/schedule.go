package txn

import (
	"cmp"
	"slices"

	"github.com/terrella-go/terrella/checker/internal/minheap"
)

// A schedule is an order of transactions in which each sees what it saw. It is found by repair: the
// search replays an order, and where a transaction t does not see the version of w that it saw, but
// a later one of v, either t must come before v, or v before w. Both are tried, and the search
// steps back from what leads to a cycle.
//
// For snapshot isolation each transaction has two moments: its start, when it reads, and its end,
// when it writes. Of two that write the same key, one ends before the other starts. For the levels
// above, the two moments are one.
type schedule struct {
	f         *facts
	snapshots bool      // transactions have two moments
	order     []int32   // nodes
	place     []int32   // by node, in order
	out, in   [][]int32 // by node: what has to come after and before it
	arcs      [][2]int32
	choices   []choice
	latest    []int32 // by key: who wrote it last
	replaced  []undo  // what latest was before
	steps     int
	marks     []int // by node: the step at which a search met it
}

// A choice is a place in the list of arcs at which another arc might have been added.
type choice struct {
	arcs  int
	other [2]int32
}

// An undo is a change of latest.
type undo struct {
	place, key, writer int32
}

// scheduleSteps bounds the work of repairs, in nodes that are visited.
const scheduleSteps = 10_000_000

// start and end return the nodes of a transaction.
func (s *schedule) start(t int32) int32 {
	if s.snapshots && int(t) < len(s.f.history) {
		return t + int32(len(s.f.history)+s.f.hubs)
	}
	return t
}

func (s *schedule) end(t int32) int32 { return t }

// txn returns the transaction of a node; a negative number if it is a hub.
func (s *schedule) txn(node int32) int32 {
	if txns := int32(len(s.f.history)); node >= txns {
		return node - txns - int32(s.f.hubs)
	}
	return node
}

// breaks reports whether the history breaks a level. It is not known if that takes too many steps.
func (f *facts) breaks(level Level) (broken, undecided bool) {
	kinds := arcWW | arcWR | arcAtomic
	switch level {
	case ReadUncommitted:
		kinds = arcWW
	case ReadCommitted:
		kinds = arcWW | arcWR
	case ReadAtomic:
	default:
		// Most stores respect real time, and with it a schedule is found sooner.
		broken, undecided = newSchedule(f, level, true).search()
		if level != StrictSerializable && (broken || undecided) {
			broken, undecided = newSchedule(f, level, false).search()
		}
		return broken, undecided
	}
	return len(newGraph(f.arcs, len(f.history)+f.hubs).components(kinds)) > 0, false
}

func newSchedule(f *facts, level Level, realTime bool) *schedule {
	s := &schedule{f: f, snapshots: level == SnapshotIsolation, latest: make([]int32, len(f.keys))}
	for i := range s.latest {
		s.latest[i] = none
	}
	nodes := len(f.history) + f.hubs
	if s.snapshots {
		nodes += len(f.history)
	}
	s.out, s.in = make([][]int32, nodes), make([][]int32, nodes)
	s.place, s.marks = make([]int32, nodes), make([]int, nodes)
	link := func(a, b int32) {
		s.out[a], s.in[b] = append(s.out[a], b), append(s.in[b], a)
	}
	arcs := f.arcs
	if realTime {
		arcs = slices.Concat(arcs, f.realTime())
	}
	for _, a := range arcs {
		if a.kind == arcRW || a.kind == arcHub {
			link(s.start(a.from), s.end(a.to))
		} else {
			link(s.end(a.from), s.start(a.to))
		}
	}
	if s.snapshots {
		for t := range int32(len(f.history)) {
			link(s.start(t), s.end(t))
		}
	}
	return s
}

func (s *schedule) search() (broken, undecided bool) {
	if !s.sort() {
		return true, false
	}
	bound := scheduleSteps + len(s.order)
	for at := int32(0); int(at) < len(s.order); {
		if s.steps++; s.steps > bound {
			return false, true
		}
		first, second, conflict := s.replay(at)
		if !conflict {
			at++
			continue
		}
		back, ok := s.repair(first, second)
		if !ok {
			return true, false
		}
		at = min(at, back)
		for n := len(s.replaced); n > 0 && s.replaced[n-1].place >= at; n-- {
			u := s.replaced[n-1]
			s.latest[u.key] = u.writer
			s.replaced = s.replaced[:n-1]
		}
	}
	return false, false
}

// replay lets the node at a place read and write. If it does not see what it saw, replay returns
// the two arcs of which one is missing. The second may have no beginning: then there is only the
// first.
func (s *schedule) replay(at int32) (first, second [2]int32, conflict bool) {
	node := s.order[at]
	t := s.txn(node)
	if t < 0 || !s.f.counts[t] {
		return first, second, false
	}
	if node == s.start(t) {
		for _, from := range s.f.seen[t] {
			if v := s.latest[from.key]; v != from.writer {
				first, second = [2]int32{s.start(t), s.end(v)}, [2]int32{none, none}
				if from.writer != none {
					second = [2]int32{s.end(v), s.start(from.writer)}
				}
				return first, second, true
			}
		}
	}
	if node != s.end(t) {
		return first, second, false
	}
	for _, key := range s.f.wrote[t] {
		if v := s.latest[key]; s.snapshots && v != none && s.place[s.end(v)] > s.place[s.start(t)] {
			return [2]int32{s.end(v), s.start(t)}, [2]int32{s.end(t), s.start(v)}, true
		}
	}
	for _, key := range s.f.wrote[t] {
		s.replaced = append(s.replaced, undo{at, key, s.latest[key]})
		s.latest[key] = t
	}
	return first, second, false
}

// repair adds one of two arcs. If neither is possible, it takes back the last choice that was made.
// It returns the first place that has changed, and ok false if no choice is left.
func (s *schedule) repair(first, second [2]int32) (changed int32, ok bool) {
	if at, ok := s.add(first); ok {
		if second[0] != none {
			s.choices = append(s.choices, choice{len(s.arcs) - 1, second})
		}
		return at, true
	}
	if second[0] != none {
		if at, ok := s.add(second); ok {
			return at, true
		}
	}
	for len(s.choices) > 0 {
		c := s.choices[len(s.choices)-1]
		s.choices = s.choices[:len(s.choices)-1]
		for len(s.arcs) > c.arcs {
			a := s.arcs[len(s.arcs)-1]
			s.arcs = s.arcs[:len(s.arcs)-1]
			s.out[a[0]] = s.out[a[0]][:len(s.out[a[0]])-1]
			s.in[a[1]] = s.in[a[1]][:len(s.in[a[1]])-1]
		}
		if at, ok := s.add(c.other); ok {
			return at, true
		}
	}
	return 0, false
}

// add adds an arc, and changes the order accordingly (Pearce and Kelly, "A dynamic topological sort
// algorithm for directed acyclic graphs", 2007). It returns the first place that has changed, and
// ok false if the arc closes a cycle.
func (s *schedule) add(a [2]int32) (changed int32, ok bool) {
	from, to := s.place[a[0]], s.place[a[1]]
	if a[0] == a[1] {
		return 0, false
	}
	if from > to {
		after, ok := s.reach(a[1], s.out, func(place int32) bool { return place <= from }, a[0])
		if !ok {
			return 0, false
		}
		before, _ := s.reach(a[0], s.in, func(place int32) bool { return place >= to }, none)
		s.merge(before, after)
	} else {
		to = int32(len(s.order))
	}
	s.arcs = append(s.arcs, a)
	s.out[a[0]], s.in[a[1]] = append(s.out[a[0]], a[1]), append(s.in[a[1]], a[0])
	return to, true
}

// reach returns the nodes that can be reached from a node, within places. It returns false if avoid
// is one of them.
func (s *schedule) reach(
	node int32, next [][]int32, within func(place int32) bool, avoid int32,
) (nodes []int32, ok bool) {
	s.steps++
	mark := s.steps
	nodes = append(nodes, node)
	s.marks[node] = mark
	for i := 0; i < len(nodes); i++ {
		for _, n := range next[nodes[i]] {
			if n == avoid {
				return nil, false
			}
			if s.marks[n] != mark && within(s.place[n]) {
				s.marks[n] = mark
				nodes = append(nodes, n)
			}
		}
	}
	s.steps += len(nodes)
	return nodes, true
}

// merge puts the nodes of before, and then those of after, into the places that they have together.
func (s *schedule) merge(before, after []int32) {
	byPlace := func(a, b int32) int { return cmp.Compare(s.place[a], s.place[b]) }
	slices.SortFunc(before, byPlace)
	slices.SortFunc(after, byPlace)
	nodes := slices.Concat(before, after)
	places := make([]int32, len(nodes))
	for i, n := range nodes {
		places[i] = s.place[n]
	}
	slices.Sort(places)
	for i, n := range nodes {
		s.place[n], s.order[places[i]] = places[i], n
	}
}

// sort finds a first order: of the nodes that may come next, the transaction that ended first. It
// returns false if there is a cycle.
func (s *schedule) sort() bool {
	missing := make([]int, len(s.in))
	ready := minheap.New(s.byTime)
	for n := range s.in {
		if missing[n] = len(s.in[n]); missing[n] == 0 {
			ready.Push(int32(n))
		}
	}
	for ready.Len() > 0 {
		n := ready.Pop()
		s.place[n] = int32(len(s.order))
		s.order = append(s.order, n)
		for _, next := range s.out[n] {
			if missing[next]--; missing[next] == 0 {
				ready.Push(next)
			}
		}
	}
	return len(s.order) == len(s.in)
}

// byTime orders nodes by the moments at which they should take effect.
func (s *schedule) byTime(a, b int32) int {
	return cmp.Or(cmp.Compare(s.time(a), s.time(b)), cmp.Compare(a, b))
}

// time returns when a node should take effect, as far as its transaction tells.
func (s *schedule) time(n int32) uint64 {
	t := s.txn(n)
	if t < 0 {
		return 0
	}
	if record := &s.f.history[t]; record.Outcome != Committed {
		return record.Begin
	}
	return s.f.history[t].End
}
