package checker

import (
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/checker/txn"
	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// A Level is a level of consistency, or of isolation.
type Level = txn.Level

// The levels for [CheckLevel]. A session is the operations of one client, in their order.
const (
	// One order of all operations gives the results, and real time agrees with it.
	LinearizableLevel Level = "linearizable"

	// One order of all operations gives the results, and each session agrees with it.
	SequentialLevel Level = "sequentially consistent"

	// Each key has such an order of its own.
	PerKeyLevel Level = "sequentially consistent for each key"

	// No read misses a write that is among its causes. The causes of an operation are those before
	// it in its session, the write that it read, and their causes. A read misses a write if it
	// returns the initial value, or the value of one of the write's causes. Clients need not agree on
	// the order of other writes.
	CausalLevel Level = "causally consistent"

	// The following three session guarantees hold (Terry and others, 1994).
	SessionLevel Level = "consistent in each session"

	// No read misses a write that its session has read before.
	MonotonicReads Level = "monotonic reads"

	// If a session has read a write, it misses none that the writer's session made before that.
	MonotonicWrites Level = "monotonic writes"

	// No read misses a write that its session has made before.
	ReadYourWrites Level = "read your writes"
)

// NoLevel is what [Strongest] finds for a history that meets no level.
const NoLevel Level = "none of the levels"

// weaker are the levels below linearizability, in the order in which Strongest tries them.
var weaker = []Level{SequentialLevel, CausalLevel, PerKeyLevel, SessionLevel, MonotonicReads,
	ReadYourWrites, MonotonicWrites}

// CheckLevel decides whether the operations meet a level of consistency. An operation of unknown
// outcome may take effect at any time after those before it in its session, or never.
//
// The causal and session levels need to know whose write a read saw. So their verdict is [Unknown]
// unless the model is [Register] or [KeyValue], no value is written twice to a key, and no key is
// deleted. They leave out a compare-and-set that found another value. A value that nobody wrote, or
// an operation that is among its own causes, breaks each of them.
func CheckLevel[S, In, Out any](
	level Level, m Model[S, In, Out], ops []Operation[In, Out], c Config,
) Result {
	refs := refsTo(ops)
	offerAnswers(m, refs)
	return checkLevel(level, m, refs, c)
}

func checkLevel[S, In, Out any](
	level Level, m Model[S, In, Out], ops []*Operation[In, Out], c Config,
) Result {
	defer checkerclock.Checking("the checker")()
	j, err := validJob(m, ops, c)
	if err != nil {
		return malformed(m.Name, level, len(ops), err)
	}
	return j.level(level)
}

func validJob[S, In, Out any](
	m Model[S, In, Out], ops []*Operation[In, Out], c Config,
) (*job[S, In, Out], error) {
	if err := validate(ops); err != nil {
		return nil, err
	}
	return newJob(m, ops, c)
}

func (j *job[S, In, Out]) level(level Level) Result {
	switch {
	case level == LinearizableLevel:
		return j.run()
	case level == SequentialLevel || level == PerKeyLevel:
		return j.sequential(level)
	case slices.Contains(weaker, level):
		return j.causal(level)
	}
	return malformed(j.m.Name, level, len(j.ops), fmt.Errorf(
		"checker: %q is not a level of consistency: want %q or one of %q",
		level, LinearizableLevel, weaker))
}

// A Strength is what is known of the levels that a history meets.
type Strength struct {
	// Level is the strongest level that the history is known to meet. It is [NoLevel] if the history
	// meets none, and empty if it meets none of those that could be decided.
	Level Level `json:"level,omitempty"`

	// Undecided are stronger levels that it may meet too. The bounds did not suffice for them, or
	// the model does not fit.
	Undecided []Level `json:"undecided,omitempty"`

	// Err says why the history could not be judged. Nothing else is known then.
	Err error `json:"-"`
}

// String returns the levels, as in "at least monotonic writes; sequentially consistent undecided".
func (s Strength) String() string {
	if s.Err != nil {
		return fmt.Sprintf("unknown: malformed history: %v", s.Err)
	}
	if len(s.Undecided) == 0 {
		return string(s.Level)
	}
	names := make([]string, len(s.Undecided))
	for i, level := range s.Undecided {
		names[i] = string(level)
	}
	known := "at least " + string(s.Level)
	if s.Level == "" {
		known = "none of the levels that could be decided"
	}
	return known + "; " + strings.Join(names, ", ") + " undecided"
}

// Strongest returns the first of these levels that the operations are known to meet:
// [LinearizableLevel], [SequentialLevel], [CausalLevel], [PerKeyLevel], [SessionLevel],
// [MonotonicReads], [ReadYourWrites], [MonotonicWrites]. A level does not imply all after it.
func Strongest[S, In, Out any](m Model[S, In, Out], ops []Operation[In, Out], c Config) Strength {
	defer checkerclock.Checking("the checker")()
	j, err := validJob(m, refsTo(ops), c)
	if err != nil {
		return Strength{Err: err}
	}
	switch r := j.run(); {
	case r.Err != nil:
		return Strength{Err: r.Err}
	case r.Verdict == Ok:
		return Strength{Level: LinearizableLevel}
	case r.Verdict == Unknown:
		return j.strongestBelow(LinearizableLevel)
	}
	return j.strongestBelow()
}

// strongestBelow is Strongest for the levels below linearizability.
func (j *job[S, In, Out]) strongestBelow(undecided ...Level) Strength {
	s := Strength{Undecided: undecided}
	for _, level := range weaker {
		switch j.level(level).Verdict {
		case Ok:
			s.Level = level
			return s
		case Unknown:
			s.Undecided = append(s.Undecided, level)
		}
	}
	if len(s.Undecided) == 0 {
		s.Level = NoLevel
	}
	return s
}

// levelsUpTo is the number of operations up to which an explanation says which level is still met.
const levelsUpTo = 10_000

// stillMeets returns Explanation.Meets. Its bounds are low, since an explanation should be quick.
// It returns nil if the history has no sessions.
func (j *job[S, In, Out]) stillMeets() *Strength {
	if j.anyClients && oneAtATime(j.ops) != nil {
		return nil
	}
	quick := *j
	quick.c = Config{Steps: int64(max(200_000/len(j.parts), 2*len(j.ops))), Bytes: 64 << 20}
	s := quick.strongestBelow()
	return &s
}

// A member is an operation of a part.
type member struct {
	part int   // its index among the parts
	op   int32 // its number in the part
}

// inSessionOrder returns the operations of some parts by their calls. Those of one client are in
// the order in which it made them, also if their stamps are equal.
func (j *job[S, In, Out]) inSessionOrder(parts []*part) []member {
	var all []member
	for key, p := range parts {
		for op := range int32(p.len()) {
			all = append(all, member{key, op})
		}
	}
	place := func(m member) [3]uint64 {
		index := parts[m.part].ops[m.op]
		o, lasts := j.ops[index], uint64(0)
		if !o.Pending && o.Return.Order > o.Call.Order {
			lasts = 1
		}
		return [3]uint64{o.Call.Order, lasts, uint64(index)}
	}
	slices.SortFunc(all, func(a, b member) int {
		x, y := place(a), place(b)
		return slices.Compare(x[:], y[:])
	})
	return all
}
