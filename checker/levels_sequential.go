package checker

import (
	"slices"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// sequential decides [SequentialLevel] or [PerKeyLevel].
func (j *job[S, In, Out]) sequential(level Level) Result {
	r := j.result(level)
	r.Verdict = Ok
	groups := [][]*part{j.parts}
	if level == PerKeyLevel {
		groups = slices.Collect(slices.Chunk(j.parts, 1))
	}
	for i, parts := range groups {
		pr := j.interleave(parts)
		if level == PerKeyLevel {
			pr.Key = j.keys[i]
		}
		if pr.Verdict == Illegal && slices.ContainsFunc(parts, j.changesStates) {
			return j.changingStates(level)
		}
		if pr.Verdict != Ok && r.Verdict != Illegal {
			r.Verdict = pr.Verdict
		}
		r.Parts = append(r.Parts, pr)
	}
	r.explain = func() *Explanation { return j.explain(&r) }
	return r
}

// An interleaving searches for one order of operations that each session agrees with. It tries
// operations in the order of their calls, which is close to right for most systems.
type interleaving[S, In, Out any] struct {
	j        *job[S, In, Out]
	ops      []sessionOp[In, Out] // by call
	ready    []int32              // operations whose predecessors are done, ascending
	states   []S                  // by key
	hash     uint64               // of the operations that are done, and the states
	left     int                  // operations of known outcome that are not done
	failed   map[uint64][]deadEnd[S]
	order    []int
	progress *PartResult
}

type sessionOp[In, Out any] struct {
	*Operation[In, Out]
	key   int
	reads bool
	// next are the operations that wait for this one: those of unknown outcome that follow it in
	// its session, and the next one of known outcome. Nothing waits for an unknown outcome.
	next []int32
}

// A deadEnd is a configuration that led nowhere. What is ready tells what is done.
type deadEnd[S any] struct {
	ready  []int32
	states []S
}

// interleave decides the sequential consistency of some parts together.
func (j *job[S, In, Out]) interleave(parts []*part) PartResult {
	pr := PartResult{Algorithm: ByPrograms}
	s := &interleaving[S, In, Out]{j: j, failed: map[uint64][]deadEnd[S]{}, progress: &pr}
	for _, p := range parts {
		open, _ := p.width()
		s.states, pr.Open = append(s.states, j.m.Init()), max(pr.Open, open)
	}
	last := map[int]int{} // by client: its last operation of known outcome
	for i, m := range j.inSessionOrder(parts) {
		o := j.ops[parts[m.part].ops[m.op]]
		s.ops = append(s.ops, sessionOp[In, Out]{o, m.part, j.m.Reads(o.In, o.known()), nil})
		if before, ok := last[o.Client]; ok {
			s.ops[before].next = append(s.ops[before].next, int32(i))
		} else {
			s.ready = append(s.ready, int32(i))
		}
		if o.known() != nil {
			last[o.Client] = i
			s.left++
		}
	}
	pr.Operations, pr.Uncertain = len(s.ops), len(s.ops)-s.left
	if pr.Verdict = s.run(); pr.Verdict == Ok {
		pr.Order = s.order
	}
	return pr
}

// The rounds in which an interleaving tries the operations that are ready.
const (
	roundReads   = iota // a read that can come next may as well come next
	roundKnown          // other operations of known outcome
	roundUnknown        // they need not happen at all
	rounds
)

func (o *sessionOp[In, Out]) round() int {
	switch {
	case o.known() == nil:
		return roundUnknown
	case o.reads:
		return roundReads
	}
	return roundKnown
}

// run searches from the present configuration on.
func (s *interleaving[S, In, Out]) run() Verdict {
	pr := s.progress
	pr.Linearized = max(pr.Linearized, len(s.order))
	if s.left == 0 {
		return Ok
	}
	for _, d := range s.failed[s.hash] {
		if slices.Equal(d.ready, s.ready) && slices.EqualFunc(d.states, s.states, s.j.m.Equal) {
			return Illegal
		}
	}
	for round := range rounds {
		for i := range s.ready { // try restores it
			if s.ops[s.ready[i]].round() != round {
				continue
			}
			if pr.Steps >= s.j.c.Steps || pr.Bytes > s.j.c.Bytes {
				return Unknown
			}
			if v, allowed := s.try(i); v != Illegal || allowed && round == roundReads {
				return v
			}
		}
	}
	d := deadEnd[S]{slices.Clone(s.ready), slices.Clone(s.states)}
	s.failed[s.hash] = append(s.failed[s.hash], d)
	pr.Bytes += int64(96 + 4*len(d.ready) + int(unsafe.Sizeof(d.states[0]))*len(d.states))
	return Illegal
}

// try lets operation ready[i] come next, if the model allows it, and searches on.
func (s *interleaving[S, In, Out]) try(i int) (v Verdict, allowed bool) {
	if s.progress.Steps++; s.progress.Steps%overEvery == 0 && checkerclock.Working != nil {
		checkerclock.Working()
	}
	op := s.ready[i]
	o, m := &s.ops[op], &s.j.m
	before, hash, left := s.states[o.key], s.hash, s.left
	after, ok := m.Step(before, o.In, o.known())
	if !ok || o.known() == nil && m.Equal(before, after) {
		return Illegal, false
	}
	if o.known() != nil {
		s.left--
	}
	s.hash += mix(uint64(op) + 1)
	if !o.reads {
		key := mix(uint64(o.key))
		s.hash += mix(m.Hash(after)^key) - mix(m.Hash(before)^key)
	}
	s.states[o.key], s.order = after, append(s.order, o.ID)
	s.ready = slices.Delete(s.ready, i, i+1)
	for _, next := range o.next {
		at, _ := slices.BinarySearch(s.ready, next)
		s.ready = slices.Insert(s.ready, at, next)
	}
	if v = s.run(); v != Illegal {
		return v, true
	}
	for _, next := range o.next {
		at, _ := slices.BinarySearch(s.ready, next)
		s.ready = slices.Delete(s.ready, at, at+1)
	}
	s.ready = slices.Insert(s.ready, i, op)
	s.states[o.key], s.hash, s.left, s.order = before, hash, left, s.order[:len(s.order)-1]
	return Illegal, true
}
