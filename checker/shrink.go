package checker

import (
	"math"
	"slices"
)

// A shrinker makes an illegal part smaller. Each of its steps keeps legal histories legal, so if
// what is left is illegal, the whole is too:
//
//   - cut off the end: what had not returned by then may or may not have happened;
//   - drop operations that change no state;
//   - registers: begin at a completed write, because nothing before it matters; drop a write whose
//     value nobody observes, if no compare-and-set failed; drop a value with all its observers, if
//     none of them replaced it;
//   - queues and stacks: drop a value with all its operations;
//   - locks: drop what a holder acquired and then released, if nobody was refused.
type shrinker[S, In, Out any] struct {
	j        *job[S, In, Out]
	p        *part
	acts     []act // nil if the model has no shape
	keep     []bool
	optional []bool // the operation need not have happened
	pinned   []bool // kept to show the reader where the history begins
	tries    int
	steps    int64 // what later checks may take together, beyond fewSteps each
}

// shrinkTries bounds how often a shrinker checks a smaller history, and shrinkBounds each of these
// checks. A history that remains undecided counts as legal.
const shrinkTries = 4000

var shrinkBounds = Config{Steps: 2_000_000, Bytes: 128 << 20}

// dropSteps bounds the steps of all attempts to drop units, of which there can be thousands. With fifty
// timeouts on a bank, each of them took 300,000 steps.
const dropSteps = 4_000_000

// boundsOf returns c with fewer steps for counters and the like. Their parts stay large, and where
// their own algorithm does not suffice, a search rarely does.
func (j *job[S, In, Out]) boundsOf(p *part, c Config) Config {
	if j.m.shape != nil && j.m.shape.family == famSum {
		c.Steps = min(c.Steps, fewSteps(p))
	}
	return c
}

// fewSteps returns the steps of a search that hardly steps back.
func fewSteps(p *part) int64 { return int64(p.len()) + 1000 }

func newShrinker[S, In, Out any](j *job[S, In, Out], p *part) *shrinker[S, In, Out] {
	n := p.len()
	s := &shrinker[S, In, Out]{j: j, p: p, steps: math.MaxInt64}
	s.keep, s.optional, s.pinned = make([]bool, n), make([]bool, n), make([]bool, n)
	for i := range s.keep {
		s.keep[i], s.optional[i] = true, p.ret[i] == never
	}
	if j.m.shape != nil {
		s.acts = j.acts(p)
	}
	return s
}

func (s *shrinker[S, In, Out]) part() *part {
	keyOf := make([]int32, s.p.len())
	for i := range keyOf {
		if !s.keep[i] {
			keyOf[i] = -1
		}
	}
	events := make([]int32, 0, len(s.p.events))
	for _, e := range s.p.events {
		if s.keep[e>>1] && (e&1 == 0 || !s.optional[e>>1]) {
			events = append(events, e)
		}
	}
	sub := split(events, keyOf, 1)[0]
	for i, op := range sub.ops {
		sub.ops[i] = s.p.ops[op]
	}
	return sub
}

// attempt makes a change. It undoes the change unless what is left is certainly illegal.
func (s *shrinker[S, In, Out]) attempt(change func()) bool {
	if s.tries >= shrinkTries {
		return false
	}
	keep, optional := slices.Clone(s.keep), slices.Clone(s.optional)
	change()
	if slices.Equal(keep, s.keep) && slices.Equal(optional, s.optional) {
		return false
	}
	s.tries++
	bounds := s.j.boundsOf(s.p, shrinkBounds)
	bounds.Steps = min(bounds.Steps, max(s.steps/2, fewSteps(s.p)))
	result := s.j.decide(s.part(), bounds)
	s.steps -= result.Steps
	if result.Verdict == Illegal {
		return true
	}
	s.keep, s.optional = keep, optional
	return false
}

// shrink makes the part as small as it can. It begins with what the verdict on the part rests on.
func (s *shrinker[S, In, Out]) shrink(pr *PartResult) *shrinker[S, In, Out] {
	if pr.bad == nil || !s.only(pr.bad) {
		s.cutEnd(pr.refutedAt)
		if s.family() == famRegister {
			s.cutBeginning()
		}
	}
	s.steps = dropSteps
	for again := true; again; {
		again = s.dropUnits()
	}
	s.restore()
	return s
}

func (s *shrinker[S, In, Out]) family() family {
	if s.j.m.shape == nil {
		return famNone
	}
	return s.j.m.shape.family
}

// only keeps the operations of a clash and takes of unknown outcome. That is sound without
// compare-and-sets, where each value is kept whole or without some of its reads.
func (s *shrinker[S, In, Out]) only(bad *clash) bool {
	if bad.alone {
		return s.attempt(func() {
			for i := range s.keep {
				s.keep[i] = slices.Contains(bad.ops, int32(i))
			}
		})
	}
	if s.family() == famSum || s.family() == famBank {
		s.attempt(func() {
			for i := range s.keep {
				s.keep[i] = !s.isRead(int32(i)) || slices.Contains(bad.ops, int32(i))
			}
		})
		return false // what came after the read can go too
	}
	for i := range s.acts {
		if s.acts[i].verb == vSwap || s.acts[i].verb == vSwapFail {
			return false
		}
	}
	if len(bad.ops) == s.p.len() {
		return true
	}
	return s.attempt(func() {
		for i := range s.keep {
			s.keep[i] = s.acts[i].verb == vTakeAny || slices.Contains(bad.ops, int32(i))
		}
	})
}

// cutEnd finds the shortest illegal prefix. Unless refutedAt is 0, the prefix up to that rank is illegal.
func (s *shrinker[S, In, Out]) cutEnd(refutedAt int32) {
	legal, illegal := 0, len(s.p.events) // events that are left, as far as is known
	if refutedAt > 0 {
		s.endAt(refutedAt + 1) // showing that again may take more than shrinkBounds
		illegal = int(refutedAt + 1)
	}
	for illegal-legal > 1 && s.tries < shrinkTries {
		mid := (legal + illegal) / 2
		if s.attempt(func() { s.endAt(int32(mid)) }) {
			illegal = mid
		} else {
			legal = mid
		}
	}
}

func (s *shrinker[S, In, Out]) endAt(rank int32) {
	for i := range s.keep {
		switch {
		case s.p.call[i] >= rank:
			s.keep[i] = false
		case s.p.ret[i] >= rank:
			s.relax(int32(i))
		}
	}
}

// relax makes op one that need not have happened.
func (s *shrinker[S, In, Out]) relax(op int32) {
	if s.isRead(op) {
		s.keep[op] = false
	}
	s.optional[op] = true
}

func (s *shrinker[S, In, Out]) isRead(op int32) bool {
	o := s.j.ops[s.p.ops[op]]
	return s.j.m.Reads(o.In, o.known())
}

// cutBeginning lets the history begin at a completed write, the latest possible.
func (s *shrinker[S, In, Out]) cutBeginning() {
	var writes []int32
	for i := s.p.len() - 1; i >= 0; i-- {
		if s.keep[i] && !s.optional[i] && s.acts[i].verb == vWrite {
			writes = append(writes, int32(i))
		}
	}
	for _, w := range writes {
		if s.attempt(func() { s.beginAt(w) }) {
			s.pinned[w] = true
			return
		}
	}
}

// beginAt drops what came before write w. What overlaps w may have come before it too, and then
// does not matter.
func (s *shrinker[S, In, Out]) beginAt(w int32) {
	for i := range s.keep {
		switch {
		case int32(i) == w || !s.keep[i]:
		case s.p.ret[i] < s.p.call[w]:
			s.keep[i] = false
		case s.p.call[i] < s.p.ret[w]:
			s.relax(int32(i))
		}
	}
}

// restore puts back the last write of each value that is observed but was written before the new
// beginning. It proves nothing, but tells the reader where the value came from.
func (s *shrinker[S, In, Out]) restore() {
	if !slices.Contains(s.pinned, true) {
		return
	}
	missing := map[int32]bool{}
	for i, a := range s.acts {
		if s.keep[i] && (a.verb == vRead || a.verb == vSwap) {
			missing[a.a] = true
		}
	}
	for i, a := range s.acts {
		if s.keep[i] && a.verb == vWrite {
			delete(missing, a.a)
		} else if s.keep[i] && a.verb == vSwap {
			delete(missing, a.b)
		}
	}
	begin := int32(slices.Index(s.pinned, true))
	for i := int(begin) - 1; i >= 0; i-- {
		// Only a write that returned before the beginning certainly leaves the rest as it is.
		a := s.acts[i]
		if a.verb == vWrite && missing[a.a] && s.p.ret[i] < s.p.call[begin] &&
			s.attempt(func() { s.keep[i] = true }) {
			delete(missing, a.a)
		}
	}
}

// dropUnits tries to drop units, by large groups and then by small ones. It reports whether it
// dropped any.
func (s *shrinker[S, In, Out]) dropUnits() bool {
	dropped := false
	units := s.units()
	for size := max(1, len(units)/2); ; size /= 2 {
		for group := range slices.Chunk(units, size) {
			if s.attempt(func() {
				for _, op := range slices.Concat(group...) {
					s.keep[op] = s.pinned[op]
				}
				s.dropUnseen()
			}) {
				dropped = true
			}
		}
		if size <= 1 {
			return dropped
		}
	}
}

// units returns the sets of operations that may be dropped together.
func (s *shrinker[S, In, Out]) units() [][]int32 {
	var units [][]int32
	for i := range s.keep {
		if s.keep[i] && s.isRead(int32(i)) {
			units = append(units, []int32{int32(i)})
		}
	}
	switch s.family() {
	case famNone, famElement, famSum, famBank, famUnique:
		return units
	case famLock:
		return append(units, s.holds()...)
	}
	byValue, fixed := s.byValue()
	for v, ops := range byValue {
		if len(ops) > 0 && !fixed[v] {
			units = append(units, ops)
		}
	}
	return units
}

// holds returns the acquisitions and releases that certainly belong together.
func (s *shrinker[S, In, Out]) holds() [][]int32 {
	var holds [][]int32
	type state struct{ last, ret int32 } // of a holder: its last operation, and the latest return
	holders := map[int32]state{}
	for i, a := range s.acts {
		if !s.keep[i] {
			continue
		}
		if a.verb == vSwapFail {
			return nil
		}
		op := int32(i)
		h, ok := holders[a.a]
		if ok && a.verb == vTake && s.acts[h.last].verb == vPut && h.ret < s.p.call[op] {
			holds = append(holds, []int32{h.last, op})
		}
		holders[a.a] = state{op, max(h.ret, s.p.ret[op])}
	}
	return holds
}

// byValue groups what is left by value, and marks the values that may not be dropped whole.
func (s *shrinker[S, In, Out]) byValue() (byValue [][]int32, fixed []bool) {
	values := int32(0)
	for _, a := range s.acts {
		values = max(values, a.a, a.b)
	}
	byValue, fixed = make([][]int32, values+1), make([]bool, values+1)
	for i, a := range s.acts {
		if !s.keep[i] {
			continue
		}
		switch a.verb {
		case vSwapFail: // any write matters to it
			return nil, nil
		case vSwap:
			fixed[a.a] = true
			byValue[a.b] = append(byValue[a.b], int32(i))
		case vRead, vWrite, vPut, vTake:
			byValue[a.a] = append(byValue[a.a], int32(i))
		}
	}
	return byValue, fixed
}

// dropUnseen drops the writes of registers whose value nobody who is left observes.
func (s *shrinker[S, In, Out]) dropUnseen() {
	if s.family() != famRegister {
		return
	}
	for again := true; again; {
		again = false
		seen := map[int32]bool{}
		for i, a := range s.acts {
			if !s.keep[i] {
				continue
			}
			switch a.verb {
			case vSwapFail:
				return
			case vRead, vSwap:
				seen[a.a] = true
			}
		}
		for i, a := range s.acts {
			if s.keep[i] && (a.verb == vWrite && s.optional[i] && !seen[a.a] ||
				a.verb == vSwap && !seen[a.b]) {
				s.keep[i], again = false, true
			}
		}
	}
}
