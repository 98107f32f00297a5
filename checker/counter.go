package checker

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
)

// This file judges counters. At each read, the sum of what had returned is a lower bound and the
// sum of what had been called an upper one, as in Jepsen's checker for counters. Within the bounds,
// some of the additions that were open have to make up the rest. Whether they can do so at all
// reads is NP-complete if the amounts differ, so this is a search, but one that goes from read to
// read. At each it takes only sets of additions that give the sum. Additions of the same amount are
// interchangeable: the one that returned first goes first.
//
// If no amount is negative, the reads come in the order of their sums, and those with equal sums
// come together. They form a stop. Otherwise each read is a stop of its own.

// A stop is one or more reads of the same sum with no addition between them.
type stop struct {
	sum         int
	first, last int32 // the earliest return and the latest call
	reads       []int32
}

// A tally searches for the additions that came before each stop.
type tally struct {
	p      *part
	amount []int   // by operation; 0 for reads
	adds   []int32 // those that change the sum, by call
	stops  []stop
	rising bool // no amount is negative: the stops come in their order
	work   int  // that is left

	next, prev []int32 // the list of additions that are left, shifted by one; 0 is its head
	used       []bool  // by stop
	firsts     []int32 // by stop: the earliest return of it and those after it, if rising
	begin      int     // the first stop that is not used
	left       int     // stops that are not used
	sum        int
	frames     []leap
	failed     map[string]bool
	deepest    int
	stuck      int32 // the stop that could not be reached at the deepest point
}

// A leap is the way from one stop to the next.
type leap struct {
	choice int32 // which of the stops that may come next
	at     int32 // the rank after which the reads take effect
	pick   []int // which solution
	adds   []int32
	stops  []int32
}

// counterWork bounds the work on a counter.
const counterWork = 1 << 22

// counter decides a counter that begins with 0. It returns fits false if the work does not suffice.
func counter(p *part, amount, sum []int, isRead []bool) (order []int32, bad *clash, fits bool) {
	t := &tally{p: p, amount: amount}
	var idle, reads []int32
	total := 0
	t.rising = true
	for op := range int32(p.len()) {
		size := max(amount[op], -amount[op])
		if total += size; size < 0 || total < 0 || total > math.MaxInt/4 {
			return nil, nil, false
		}
		switch {
		case isRead[op]:
			reads = append(reads, op)
		case amount[op] == 0:
			idle = append(idle, op)
		default:
			t.adds = append(t.adds, op)
			t.rising = t.rising && amount[op] > 0
		}
	}
	if bad := outOfBounds(p, amount, sum, reads); bad != nil {
		return nil, bad, true
	}
	if t.rising {
		if bad := fallsBack(p, amount, sum, isRead); bad != nil {
			return nil, bad, true
		}
	}
	t.halt(reads, sum)
	all := t.stops
	if found, complete := t.run(all, counterWork); found {
		return t.order(idle), nil, true
	} else if complete {
		return nil, t.clash(), true
	}
	// Without some of its reads, a legal history is legal. So a few around the place where the search
	// was stuck may settle it.
	stuck := int(t.stuck)
	for n := 1; n < len(all); n *= 2 {
		some := all[max(0, stuck-n):min(len(all), stuck+1)]
		if !t.rising {
			some = all[max(0, stuck-n):min(len(all), stuck+1+n)]
		}
		if found, complete := t.run(some, counterWork/8); complete && !found {
			return nil, t.clash(), true
		}
	}
	return nil, nil, false
}

// outOfBounds finds a read that is certainly too low or too high.
func outOfBounds(p *part, amount, sum []int, reads []int32) *clash {
	read, bound := firstOutOfBounds(p, amount, sum, reads)
	switch {
	case read == none:
		return nil
	case sum[read] < bound:
		return blame(read, ClassLostWrite, "what had been added before it comes to %d at least", bound)
	}
	return blame(read, ClassPhantom, "all that was added until it returned comes to %d at most", bound)
}

// firstOutOfBounds returns such a read and the bound that it breaks, or none.
func firstOutOfBounds(p *part, amount, sum []int, reads []int32) (read int32, bound int) {
	// By rank: what was certainly there, and what others that were open may have added and taken away.
	returned := make([]int, len(p.events)+1)
	more, less := slices.Clone(returned), slices.Clone(returned)
	for rank, e := range p.events {
		a := amount[e>>1]
		returned[rank+1], more[rank+1], less[rank+1] = returned[rank], more[rank], less[rank]
		switch {
		case e&1 == 1:
			returned[rank+1] += a
		case a > 0:
			more[rank+1] += a
		default:
			less[rank+1] += a
		}
	}
	moreReturned, lessReturned := 0, 0
	for rank, e := range p.events {
		op := e >> 1
		if e&1 == 1 {
			moreReturned += max(amount[op], 0)
			lessReturned += min(amount[op], 0)
			continue
		}
		if _, isRead := slices.BinarySearch(reads, op); !isRead {
			continue
		}
		end := p.ret[op]
		lowest := returned[rank] + less[end] - lessReturned
		highest := returned[rank] + more[end] - moreReturned
		if sum[op] < lowest {
			return op, lowest
		}
		if sum[op] > highest {
			return op, highest
		}
	}
	return none, 0
}

// halt makes the stops.
func (t *tally) halt(reads []int32, sum []int) {
	if t.rising {
		reads = slices.Clone(reads)
		slices.SortStableFunc(reads, func(a, b int32) int { return cmp.Compare(sum[a], sum[b]) })
	}
	for _, r := range reads {
		n := len(t.stops)
		if !t.rising || n == 0 || t.stops[n-1].sum != sum[r] {
			t.stops = append(t.stops, stop{sum: sum[r], first: never, last: -1})
			n++
		}
		s := &t.stops[n-1]
		s.reads = append(s.reads, r)
		s.first, s.last = min(s.first, t.p.ret[r]), max(s.last, t.p.call[r])
	}
}

// run searches for a way through the given stops. It reports whether it found one, and whether it
// has tried everything if not.
func (t *tally) run(stops []stop, work int) (found, complete bool) {
	n := len(t.adds)
	t.stops, t.work, t.left, t.begin, t.sum = stops, work, len(stops), 0, 0
	t.next, t.prev = make([]int32, n+2), make([]int32, n+2)
	for i := range t.next {
		t.next[i], t.prev[i] = int32(i+1), int32(i-1)
	}
	t.used, t.firsts = make([]bool, len(stops)), make([]int32, len(stops)+1)
	t.firsts[len(stops)] = never
	for i := len(stops) - 1; i >= 0; i-- {
		t.firsts[i] = min(t.firsts[i+1], stops[i].first)
	}
	t.frames, t.failed, t.deepest, t.stuck = nil, map[string]bool{}, -1, 0
	var l leap
	for t.left > 0 {
		if (l.pick != nil || len(t.failed) == 0 || !t.failed[t.key()]) && t.leap(&l) {
			t.frames = append(t.frames, l)
			l = leap{}
			continue
		}
		if t.work < 0 {
			return false, false
		}
		t.failed[t.key()] = true
		if len(t.frames) == 0 {
			return false, true
		}
		l = t.frames[len(t.frames)-1]
		t.frames = t.frames[:len(t.frames)-1]
		t.undo(&l)
	}
	return true, true
}

// key names the present configuration: which additions and stops are left of those that were called
// before the next return.
func (t *tally) key() string {
	var key []byte
	end := t.nextReturn(-1)
	if t.rising {
		key = binary.AppendUvarint(key, uint64(t.begin))
	} else {
		for i := t.begin; i < len(t.stops) && t.stops[i].last < end; i++ {
			if !t.used[i] {
				end = min(end, t.stops[i].first)
			}
		}
		for i := t.begin; i < len(t.stops) && t.stops[i].last < end; i++ {
			if !t.used[i] {
				key = binary.AppendUvarint(key, uint64(i)+1)
			}
		}
	}
	key = append(key, 0)
	key = binary.AppendUvarint(key, uint64(end))
	for i := t.next[0]; int(i) <= len(t.adds) && t.p.call[t.adds[i-1]] < end; i = t.next[i] {
		key = binary.AppendUvarint(key, uint64(i))
	}
	t.work -= len(key)
	return string(key)
}

// nextReturn returns the first return after rank of an addition that is left.
func (t *tally) nextReturn(rank int32) int32 {
	first := int32(never)
	for i := t.next[0]; int(i) <= len(t.adds); i = t.next[i] {
		t.work--
		op := t.adds[i-1]
		if t.p.call[op] > first {
			break
		}
		if ret := t.p.ret[op]; ret > rank {
			first = min(first, ret)
		}
	}
	return first
}

// choices returns the stops that may come next, and the rank before which one that is left has to.
func (t *tally) choices() (stops []int32, end int32) {
	if t.rising {
		return []int32{int32(t.begin)}, t.firsts[t.begin]
	}
	end = never
	for i := t.begin; i < len(t.stops) && t.stops[i].last < end; i++ {
		if !t.used[i] {
			stops = append(stops, int32(i))
			end = min(end, t.stops[i].first)
		}
	}
	slices.SortFunc(stops, func(a, b int32) int {
		return cmp.Compare(t.stops[a].first, t.stops[b].first)
	})
	return stops, end
}

// leap goes to a next stop: the first way after l, which it changes to that. It returns false if
// there is none.
func (t *tally) leap(l *leap) bool {
	stops, end := t.choices()
	if depth := len(t.frames); depth > t.deepest {
		t.deepest, t.stuck = depth, stops[0]
	}
	for ; int(l.choice) < len(stops); l.choice, l.at, l.pick = l.choice+1, 0, nil {
		s := &t.stops[stops[l.choice]]
		if t.rising && s.last > t.firsts[t.begin+1] {
			return false // a read of a higher sum had returned
		}
		if l.pick == nil {
			l.at = t.latest(s.last, end)
		}
		for {
			if t.solve(l, s.sum, end) {
				t.land(l, stops[l.choice])
				return true
			}
			if l.at+1 >= end || t.work < 0 {
				break
			}
			l.at, l.pick = t.latest(l.at+1, end), nil
		}
	}
	return false
}

// latest returns the last rank before end from which on nothing returns that had not by the given
// one.
func (t *tally) latest(rank, end int32) int32 { return max(rank, min(t.nextReturn(rank), end)-1) }

// land applies a leap to a stop. Other reads of the same sum come along if they can.
func (t *tally) land(l *leap, to int32) {
	for _, i := range l.adds {
		t.next[t.prev[i]], t.prev[t.next[i]] = t.next[i], t.prev[i]
		t.sum += t.amount[t.adds[i-1]]
	}
	l.stops = []int32{to}
	t.used[to] = true
	if !t.rising {
		for i := t.begin; i < len(t.stops) && t.stops[i].last <= l.at; i++ {
			if !t.used[i] && t.stops[i].sum == t.sum {
				l.stops = append(l.stops, int32(i))
				t.used[i] = true
			}
		}
	}
	t.left -= len(l.stops)
	for t.begin < len(t.stops) && t.used[t.begin] {
		t.begin++
	}
}

func (t *tally) undo(l *leap) {
	for _, i := range slices.Backward(l.adds) {
		t.next[t.prev[i]], t.prev[t.next[i]] = i, i
		t.sum -= t.amount[t.adds[i-1]]
	}
	for _, i := range l.stops {
		t.used[i] = false
		t.begin = min(t.begin, int(i))
	}
	t.left += len(l.stops)
}

// order returns the operations in the order found. Those that add nothing fit in anywhere.
func (t *tally) order(idle []int32) []int32 {
	var ops []timed
	latest := int32(-1)
	add := func(op int32) {
		latest = max(latest, t.p.call[op])
		ops = append(ops, timed{op, int64(latest)})
	}
	for _, l := range t.frames {
		slices.Sort(l.adds)
		for _, i := range l.adds {
			add(t.adds[i-1])
		}
		for _, s := range l.stops {
			for _, r := range t.stops[s].reads {
				add(r)
			}
		}
	}
	for i := t.next[0]; int(i) <= len(t.adds); i = t.next[i] {
		if op := t.adds[i-1]; t.p.ret[op] != never {
			add(op)
		}
	}
	for _, op := range idle {
		ops = append(ops, timed{op, int64(t.p.call[op])})
	}
	return sortTimed(ops)
}

// clash blames the read that no way led to.
func (t *tally) clash() *clash {
	s := &t.stops[t.stuck]
	return &clash{class: ClassImpossible, ops: []int32{slices.Max(s.reads)},
		text: "no order of the additions gives this sum"}
}
