package checker

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// A job is a check under way.
type job[S, In, Out any] struct {
	m     Model[S, In, Out]
	ops   []*Operation[In, Out]
	c     Config
	parts []*part
	keys  []string // by part
	stop  func()   // if set, it ends the steps of the other parts once one is illegal

	anyClients bool // a client may have several operations open, as porcupine allows
}

// newJob prepares a check of a history that has been validated.
func newJob[S, In, Out any](
	m Model[S, In, Out], ops []*Operation[In, Out], c Config,
) (*job[S, In, Out], error) {
	m, err := m.filled()
	if err != nil {
		return nil, err
	}
	if m.shape != nil {
		if err := validateKinds(m.Name, m.shape, ops); err != nil {
			return nil, err
		}
	}
	j := &job[S, In, Out]{m: m, ops: ops, c: c.filled()}
	j.partition(func(i int) any {
		if m.Key == nil {
			return nil
		}
		return m.Key(ops[i].In, ops[i].known())
	})
	return j, nil
}

// partition splits the history by the keys of its operations. Operations that failed, and reads of
// unknown outcome, are in no part.
func (j *job[S, In, Out]) partition(keyOfOp func(i int) any) {
	j.keys = nil
	spans := make([]span, len(j.ops))
	keyOf := make([]int32, len(j.ops))
	for i, o := range j.ops {
		spans[i] = span{o.Call.Order, o.Return.Order, o.Outcome == OutcomeUnknown}
	}
	numbers := map[any]int32{}
	latest, number := any(nil), int32(-1)
	events := sortEvents(spans)
	for _, e := range events {
		if e&1 == 1 {
			continue
		}
		o := j.ops[e>>1]
		out := o.known()
		if o.Outcome == OutcomeFailed || out == nil && j.m.Reads(o.In, nil) {
			keyOf[e>>1] = -1
			continue
		}
		if key := keyOfOp(int(e >> 1)); number < 0 || key != latest {
			latest, number = key, j.number(numbers, key)
		}
		keyOf[e>>1] = number
	}
	j.parts = split(events, keyOf, len(j.keys))
}

// number returns the number of the part that a key has.
func (j *job[S, In, Out]) number(numbers map[any]int32, key any) int32 {
	n, ok := numbers[key]
	if !ok {
		n = int32(len(numbers))
		numbers[key] = n
		name := ""
		if key != nil {
			name = fmt.Sprint(key)
		}
		j.keys = append(j.keys, name)
	}
	return n
}

// Each part is tried with firstRound steps at first. While parts are undecided and none is illegal,
// the bound grows by the factor roundGrowth. One illegal part settles the history, and it is not
// always a hard one. Searches continue where they were, as long as all that wait take less than
// roundBytes; otherwise they start again.
const (
	firstRound  = 1 << 11
	roundGrowth = 8
	roundBytes  = 64 << 20
)

// result returns a result that is not decided yet.
func (j *job[S, In, Out]) result(level Level) Result {
	return Result{Verdict: Unknown, Model: j.m.Name, Level: level, Operations: len(j.ops)}
}

// reportSteps tells a world how much work a verdict was.
func reportSteps(parts []PartResult) {
	if checkerclock.Record == nil {
		return
	}
	var steps int64
	for i := range parts {
		steps += parts[i].Steps
	}
	checkerclock.Record.Searched(steps)
}

func (j *job[S, In, Out]) run() Result {
	r := j.result(LinearizableLevel)
	r.Parts = make([]PartResult, len(j.parts))
	for i := range r.Parts {
		r.Parts[i].Verdict = Unknown
		r.Parts[i].Key, r.Parts[i].Operations = j.keys[i], j.parts[i].len()
	}
	paused := make([]*team[S, In, Out], len(j.parts))
	for steps := int64(firstRound); r.Verdict == Unknown; steps *= roundGrowth {
		if len(j.parts) == 1 {
			steps = j.c.Steps
		}
		bounds := Config{Steps: min(steps, j.c.Steps), Bytes: j.c.Bytes}
		r.Verdict = j.round(r.Parts, paused, bounds, steps > firstRound)
		if steps >= j.c.Steps {
			break
		}
	}
	if r.Verdict == Illegal && j.changesStates(j.parts[firstIllegal(r.Parts)]) {
		return j.changingStates(LinearizableLevel)
	}
	if r.Verdict == Illegal && len(j.ops) <= levelsUpTo {
		r.weaker = j.stillMeets
	}
	if r.Verdict == Unknown {
		checkerclock.Quoted(j.ops) // the text of the result names an operation
	}
	reportSteps(r.Parts)
	r.explain = func() *Explanation { return j.explain(&r) }
	return r
}

func firstIllegal(parts []PartResult) int {
	return slices.IndexFunc(parts, func(p PartResult) bool { return p.Verdict == Illegal })
}

func (j *job[S, In, Out]) changingStates(level Level) Result {
	return malformed(j.m.Name, level, len(j.ops), fmt.Errorf(
		"checker: Step of model %q changes the state that it is given, "+
			"so orders can't be tried: it has to return a changed copy", j.m.Name))
}

// changesStates reports whether Step changes a state that it is given, as the first operations of
// an illegal part show. Two states go the same way, and one is a step ahead.
func (j *job[S, In, Out]) changesStates(p *part) bool {
	if j.m.shape != nil {
		return false
	}
	ops := p.ops
	state, other := j.m.Init(), j.m.Init()
	for _, op := range ops[:min(len(ops), 100)] {
		o := j.ops[op]
		next, ok := j.m.Step(state, o.In, o.known())
		if !reflect.DeepEqual(state, other) && !j.m.Equal(state, other) {
			return true
		}
		if ok {
			state = next
			other, _ = j.m.Step(other, o.In, o.known())
		}
	}
	return false
}

// round tries to decide the parts that are still undecided. Later rounds end at the first illegal
// part. The results do not depend on how many parts are judged at the same time: parts beyond the
// first illegal one of a later round stay as they were.
func (j *job[S, In, Out]) round(
	parts []PartResult, paused []*team[S, In, Out], c Config, later bool,
) Verdict {
	results, searches := slices.Clone(parts), slices.Clone(paused)
	illegal, stopped := atomic.Int64{}, atomic.Bool{}
	illegal.Store(math.MaxInt64) // the first part known to be illegal
	each(len(parts), j.workers(), func(i int) {
		if parts[i].Verdict != Unknown || int64(i) > illegal.Load() {
			return
		}
		over := func() bool { return int64(i) > illegal.Load() }
		results[i], searches[i] = j.resume(j.parts[i], paused[i], c, over)
		if results[i].Verdict == Illegal && j.stop != nil {
			if !stopped.CompareAndSwap(false, true) {
				results[i] = PartResult{Verdict: Unknown} // its own steps may have been stopped
				return
			}
			j.stop()
		}
		if results[i].Verdict != Illegal || !later {
			return
		}
		for {
			first := illegal.Load()
			if int64(i) >= first || illegal.CompareAndSwap(first, int64(i)) {
				return
			}
		}
	})
	verdict, held := Ok, int64(0)
	for i, p := range j.parts {
		if parts[i].Verdict == Unknown {
			parts[i], paused[i] = results[i], searches[i]
			parts[i].Key, parts[i].Operations = j.keys[i], p.len()
			if held += parts[i].Bytes; held > roundBytes {
				held -= parts[i].Bytes
				paused[i] = nil
			}
		}
		switch {
		case parts[i].Verdict == Illegal && later:
			return Illegal
		case parts[i].Verdict == Illegal:
			verdict = Illegal
		case parts[i].Verdict == Unknown && verdict == Ok:
			verdict = Unknown
		}
	}
	return verdict
}

// ids translates an order of a part's operations into IDs.
func (j *job[S, In, Out]) ids(p *part, order []int32) []int {
	ids := make([]int, len(order))
	for i, op := range order {
		ids[i] = j.ops[p.ops[op]].ID
	}
	return ids
}
