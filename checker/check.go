package checker

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// A T is a test: a *testing.T, a *testing.B or a *sim.World.
type T interface {
	Helper()
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// A Verdict is the result of a check.
type Verdict string

// The verdicts.
const (
	Ok      Verdict = "Ok"      // the history meets the specification
	Illegal Verdict = "Illegal" // it does not
	Unknown Verdict = "Unknown" // the budget ran out, or the history is malformed
)

// A Config bounds the work on each key of a history. The bounds count what is the same on every
// machine, so the verdict is the same too. The zero value is right for most histories.
type Config struct {
	Steps int64 // calls of Model.Step; 0 means 50,000,000
	Bytes int64 // memory for configurations that were tried; 0 means 512 MiB

	// Use replaces the fastest algorithm that applies by [BySearch] or [ByPorcupine], for
	// comparison. Any other algorithm means BySearch.
	Use Algorithm `json:",omitzero"`
}

func (c Config) filled() Config {
	c.Steps = cmp.Or(c.Steps, 50_000_000)
	c.Bytes = cmp.Or(c.Bytes, 512<<20)
	return c
}

// A Result is a verdict and its reasons. Its JSON has only Verdict and Err.
type Result struct {
	Verdict Verdict
	Err     error // why the history could not be judged; the verdict is Unknown then

	Model      string       `json:"-"` // the name of the model
	Level      Level        `json:"-"` // what was checked
	Operations int          `json:"-"` // in the history
	Parts      []PartResult `json:"-"` // in the order of their first operations

	summary string // replaces the line for Ok
	explain func() *Explanation
	weaker  func() *Strength // for Explanation.Meets
}

// A PartResult is the verdict on one independent part of a history.
type PartResult struct {
	Key        string // empty if the model has no keys
	Verdict    Verdict
	Algorithm  Algorithm
	Operations int
	Open       int   // the most operations of known outcome that were open at once
	Uncertain  int   // operations of unknown outcome
	Steps      int64 // calls of Model.Step
	Bytes      int64 // for configurations
	Linearized int   // how many operations the search could put in order
	Order      []int // for Ok, the IDs in the order found, which the model has accepted

	bad         *clash
	refutedAt   int32  // for Illegal, the rank of a return with which the part is illegal already, or 0
	unexplained string // for Unknown, the operation at which the search is stuck, if it can tell
}

// Algorithms returns the algorithms that judged the parts, sorted and each once.
func (r Result) Algorithms() []Algorithm {
	var all []Algorithm
	for i := range r.Parts {
		if a := r.Parts[i].Algorithm; a != "" && !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	slices.Sort(all)
	return all
}

// Linearizable fails the test, with the reasons, unless the history is linearizable. It is [Check]
// with the default bounds, and then [Result.Require], which says what becomes of a history that is too
// hard to decide.
func Linearizable[S, In, Out any](t T, m Model[S, In, Out], h *History[In, Out]) Result {
	t.Helper()
	ops := h.refs()
	offerAnswers(m, ops)
	r := check(m, ops, Config{})
	if checkerclock.Record != nil {
		checkerclock.Record.Judged(h, r.reasons)
		if r.Verdict == Ok {
			checkerclock.Record.Wrote(func() checkerclock.Writes { return countWrites(m, ops) })
		}
	}
	r.Require(t)
	return r
}

// reasons returns the operations that contradict each other, and others in an order that works.
func (r Result) reasons() (suspects, order []int) {
	e := r.explanation()
	return e.Suspects, e.Order
}

// Check decides whether the operations are linearizable.
func Check[S, In, Out any](m Model[S, In, Out], ops []Operation[In, Out], c Config) Result {
	return CheckLevel(LinearizableLevel, m, ops, c)
}

func refsTo[In, Out any](ops []Operation[In, Out]) []*Operation[In, Out] {
	refs := make([]*Operation[In, Out], len(ops))
	for i := range ops {
		refs[i] = &ops[i]
	}
	return refs
}

// check is Check without the copy.
func check[S, In, Out any](m Model[S, In, Out], ops []*Operation[In, Out], c Config) Result {
	return checkLevel(LinearizableLevel, m, ops, c)
}

// malformed returns the result for a history that can't be judged.
func malformed(model string, level Level, operations int, err error) Result {
	return Result{Verdict: Unknown, Err: err, Model: model, Level: level, Operations: operations}
}

// Require fails the test, with the reasons, unless the verdict is [Ok].
//
// There is one exception. If t is a *sim.World and the bounds did not suffice for a verdict, the
// world counts the history as undecided and goes on, since that says nothing against the system. A test
// in which many worlds are undecided fails. A malformed history always fails.
func (r Result) Require(t T) {
	t.Helper()
	if r.Verdict == Ok {
		return
	}
	tooHard := r.Verdict == Unknown && r.Err == nil
	if tooHard && checkerclock.Record != nil && checkerclock.Record.Undecided(t, r.String()) {
		return
	}
	t.Errorf("%s", r)
}

// String returns one line for Ok, and the reasons of other verdicts.
func (r Result) String() string {
	_, isMalformed := r.Err.(*HistoryError)
	switch {
	case isMalformed:
		return fmt.Sprintf("%s: malformed history: %v", r.Verdict, r.Err)
	case r.Err != nil:
		return fmt.Sprintf("%s: %v", r.Verdict, r.Err)
	case r.Verdict == Illegal:
		e := r.explanation()
		text := e.String()
		checkerclock.Explained(text, string(e.Class), r.illegalKeys())
		return text
	case r.summary != "":
		return r.summary
	case r.Verdict == Ok:
		return fmt.Sprintf("Ok: %d operations on a %s are %s", r.Operations, r.Model,
			cmp.Or(r.Level, LinearizableLevel))
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Unknown: the budget ran out before %d operations on a %s were judged\n",
		r.Operations, r.Model)
	for i := range r.Parts {
		if p := &r.Parts[i]; p.Verdict == Unknown {
			b.WriteString(p.undecided())
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

func (r Result) illegalKeys() (keys []string) {
	for _, p := range r.Parts {
		if p.Verdict == Illegal && p.Key != "" {
			keys = append(keys, p.Key)
		}
	}
	return keys
}

// undecided says how far the search came and what would help.
func (p *PartResult) undecided() string {
	name := "the history"
	if p.Key != "" {
		name = "key " + p.Key
	}
	var advice []string
	if p.Uncertain > 8 {
		advice = append(advice, "mark errors of operations that did nothing with checker.Failed")
	}
	if p.Open > 8 {
		advice = append(advice, "use fewer clients for each key")
	}
	advice = append(advice,
		"write values that are all different, but add few different amounts to counters",
		"set Model.Key and Model.Reads", "raise the bounds of checker.Config")
	stuck := ""
	if p.unexplained != "" {
		stuck = fmt.Sprintf("    no order found so far explains %s\n", p.unexplained)
	}
	return fmt.Sprintf("  %s: %d of %d operations put in order after %d steps and %d MiB; "+
		"up to %d were open at once, %d have an unknown outcome\n%s    what would help: %s\n",
		name, p.Linearized, p.Operations, p.Steps, p.Bytes>>20, p.Open, p.Uncertain,
		stuck, strings.Join(advice, "; "))
}
