package checker

import (
	"cmp"
	"slices"
)

// An equals is the additions of one amount that may come before a stop.
type equals struct {
	amount int
	adds   []int32 // by return
	counts []int   // how many of them, in the order in which that is tried
	far    int     // how far the first is from where the sum is reached by the order of returns
}

// solve finds additions to take before a stop with the given sum: all that have returned by rank
// l.at, and some of those that were called by then and before end. It returns the first solution
// after l.pick. What returns early is better taken early, so the first solutions are close to the
// order of the returns.
func (t *tally) solve(l *leap, sum int, end int32) bool {
	var free []int32
	need := sum - t.sum
	l.adds = l.adds[:0:0]
	for i := t.next[0]; int(i) <= len(t.adds); i = t.next[i] {
		t.work--
		op := t.adds[i-1]
		if t.p.call[op] > l.at {
			break
		}
		switch late := t.p.call[op] >= end; {
		case t.p.ret[op] > l.at && !late:
			free = append(free, i)
		case t.p.ret[op] <= l.at && late:
			return false
		case !late:
			need -= t.amount[op]
			l.adds = append(l.adds, i)
		}
	}
	groups := t.group(free, need)
	sums := t.sums(groups)
	pick := make([]int, len(groups))
	if !t.choose(groups, sums, t.ahead(l.at, sum), need, pick, l.pick) {
		return false
	}
	l.pick = pick
	for i, g := range groups {
		l.adds = append(l.adds, g.adds[:g.counts[pick[i]]]...)
	}
	return true
}

// group sorts additions by their amounts.
func (t *tally) group(free []int32, need int) []equals {
	ret := func(i int32) int32 { return t.p.ret[t.adds[i-1]] }
	slices.SortStableFunc(free, func(a, b int32) int { return cmp.Compare(ret(a), ret(b)) })
	border, sum, best := 0, 0, max(need, -need)
	for n, i := range free {
		sum += t.amount[t.adds[i-1]]
		if off := max(need-sum, sum-need); off < best {
			border, best = n+1, off
		}
	}
	var groups []equals
	numbers, likely := map[int]int{}, []int{}
	for n, i := range free {
		amount := t.amount[t.adds[i-1]]
		at, ok := numbers[amount]
		if !ok {
			at = len(groups)
			numbers[amount] = at
			groups = append(groups, equals{amount: amount, far: max(n-border, border-n)})
			likely = append(likely, 0)
		}
		groups[at].adds = append(groups[at].adds, i)
		if n < border {
			likely[at]++
		}
	}
	for at := range groups {
		g := &groups[at]
		for n := range len(g.adds) + 1 {
			g.counts = append(g.counts, n)
		}
		off := func(n int) int { return max(n-likely[at], likely[at]-n) }
		slices.SortStableFunc(g.counts, func(a, b int) int { return cmp.Compare(off(a), off(b)) })
	}
	slices.SortStableFunc(groups, func(a, b equals) int { return cmp.Compare(b.far, a.far) })
	t.work -= 4 * len(free)
	return groups
}

// A span of sums says which sums some groups can give.
type sums struct {
	lowest, highest int
	bits            []uint64 // from the lowest on; nil if there are too many
}

// manySums is the number of sums up to which all are kept.
const manySums = 1 << 18

func (s *sums) has(sum int) bool {
	if sum < s.lowest || sum > s.highest {
		return false
	}
	at := sum - s.lowest
	return s.bits == nil || s.bits[at/64]>>(at%64)&1 == 1
}

// sums returns which sums each group can give together with those after it.
func (t *tally) sums(groups []equals) []sums {
	all := make([]sums, len(groups)+1)
	all[len(groups)].bits = []uint64{1}
	for i := len(groups) - 1; i >= 0; i-- {
		g, after := &groups[i], &all[i+1]
		s := sums{lowest: after.lowest, highest: after.highest}
		if most := g.amount * len(g.adds); most < 0 {
			s.lowest += most
		} else {
			s.highest += most
		}
		if s.highest-s.lowest < manySums && after.bits != nil {
			s.bits = make([]uint64, (s.highest-s.lowest)/64+1)
			copy(s.bits, after.bits)
			for n := 0; n < len(g.adds); {
				more := min(n+1, len(g.adds)-n)
				orShifted(s.bits, more*max(g.amount, -g.amount))
				n += more
				t.work -= len(s.bits)
			}
		}
		all[i] = s
	}
	return all
}

// orShifted adds to a set of numbers each of them plus by.
func orShifted(bits []uint64, by int) {
	words, rest := by/64, by%64
	for i := len(bits) - 1; i >= words; i-- {
		shifted := bits[i-words] << rest
		if rest > 0 && i > words {
			shifted |= bits[i-words-1] >> (64 - rest)
		}
		bits[i] |= shifted
	}
}

// choose picks a number of additions from each group, so that they come to need. If after is set,
// it returns the first choice after that.
func (t *tally) choose(
	groups []equals, sums []sums, ahead []deadline, need int, pick, after []int,
) bool {
	t.work--
	if t.work < 0 || !sums[0].has(need) {
		return false
	}
	if len(groups) == 0 {
		return after == nil
	}
	g, from := &groups[0], 0
	if after != nil {
		from = after[0]
	}
	for n := from; n < len(g.counts); n++ {
		var rest []int
		if after != nil && n == from {
			rest = after[1:]
		}
		pick[0] = n
		left := g.adds[g.counts[n]:]
		if t.leave(ahead, left, 1) &&
			t.choose(groups[1:], sums[1:], ahead, need-g.counts[n]*g.amount, pick[1:], rest) {
			return true
		}
		t.leave(ahead, left, -1)
	}
	return false
}

// A deadline is a stop to come: what returns before it may add no more than room.
type deadline struct {
	last int32
	room int
}

// manyDeadlines is the number of stops to come that are looked at.
const manyDeadlines = 32

// ahead returns the next stops after one with the given sum, if their order is known. The room is
// what additions that are called after rank at leave.
func (t *tally) ahead(at int32, sum int) []deadline {
	if !t.rising {
		return nil
	}
	var ahead []deadline
	end := int32(-1)
	for i := t.begin + 1; i < len(t.stops) && len(ahead) < manyDeadlines; i++ {
		ahead = append(ahead, deadline{t.stops[i].last, t.stops[i].sum - sum})
		end = max(end, t.stops[i].last)
	}
	from, _ := slices.BinarySearchFunc(t.adds, at+1, func(op, rank int32) int {
		return cmp.Compare(t.p.call[op], rank)
	})
	for _, op := range t.adds[from:] {
		if t.p.call[op] > end {
			break
		}
		for i := range ahead {
			if t.p.ret[op] < ahead[i].last {
				ahead[i].room -= t.amount[op]
			}
		}
	}
	return ahead
}

// leave takes the room of additions that are left for later, times sign. It reports whether there
// is enough.
func (t *tally) leave(ahead []deadline, left []int32, sign int) bool {
	fits := true
	for i := range ahead {
		for _, add := range left {
			op := t.adds[add-1]
			if t.p.ret[op] > ahead[i].last {
				break
			}
			ahead[i].room -= sign * t.amount[op]
		}
		fits = fits && ahead[i].room >= 0
	}
	return fits
}

// fallsBack finds a read that lacks what an earlier read has seen, if no amount is negative. That
// includes additions of unknown outcome: once they are seen, they have happened.
func fallsBack(p *part, amount, sum []int, isRead []bool) *clash {
	called, returned := 0, 0 // of the additions of known outcome
	highest := int32(none)   // the read of the highest sum that has returned
	// The witness is the read that has seen the most beyond the additions of known outcome.
	witness, surplus := int32(none), 0
	for _, e := range p.events {
		op, returns := e>>1, e&1 == 1
		switch {
		case p.ret[op] == never:
		case !isRead[op] && returns:
			returned += amount[op]
		case !isRead[op]:
			called += amount[op]
		case returns:
			if highest == none || sum[op] > sum[highest] {
				highest = op
			}
			if sum[op]-called > surplus {
				witness, surplus = op, sum[op]-called
			}
		case highest != none && sum[op] < sum[highest]:
			bad := blame(op, ClassStale, "%d had been read before", sum[highest])
			bad.ops = append(bad.ops, highest)
			return bad
		case witness != none && sum[op] < returned+surplus:
			bad := blame(op, ClassLostWrite, "%d had been read before, and later additions make that %d at least",
				sum[witness], returned+surplus)
			bad.ops = append(bad.ops, witness)
			return bad
		}
	}
	return nil
}
