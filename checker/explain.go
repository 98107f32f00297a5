package checker

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

// An Explanation says why a history is illegal. It names a few operations that contradict each
// other whatever else happened.
type Explanation struct {
	Summary  string // one line, which begins with the kind of violation, such as "stale read"
	Suspects []int  // IDs of the operations that contradict each other
	Order    []int  // IDs in the longest order that works; all operations if the verdict is Ok

	// The JSON of the following fields is in [Explanation.JSON] only.

	Verdict    Verdict       `json:"-"`
	Class      Class         `json:"-"` // the kind of violation
	Model      string        `json:"-"` // the name of the model
	Key        string        `json:"-"` // of the part that the suspects come from
	Algorithm  Algorithm     `json:"-"` // that judged this part
	Of         int           `json:"-"` // operations in this part
	Ops        []ExplainedOp `json:"-"` // the suspects, unless they are transactions
	Edges      []Edge        `json:"-"` // between the suspects; a circle, if there is one
	State      string        `json:"-"` // after Order
	Candidates []Candidate   `json:"-"` // the suspects that are not in Order

	// Meets says which weaker level a history that is not linearizable still meets. It is nil for
	// other results, and for more than 10,000 operations: ask [Strongest].
	Meets *Strength `json:"-"`

	details string // of transactions: the lines after the summary
}

// Explain returns the reasons for a verdict.
func Explain(r Result) *Explanation {
	e := r.explanation()
	if r.weaker != nil {
		e.Meets = r.weaker()
	}
	return e
}

// explanation is Explain without Meets, which takes more checks and is not in the text.
func (r Result) explanation() *Explanation {
	if r.explain == nil {
		return &Explanation{Summary: r.String(), Verdict: r.Verdict, Model: r.Model}
	}
	return r.explain()
}

// JSON returns the whole explanation, for programs.
func (e *Explanation) JSON() ([]byte, error) {
	return json.MarshalIndent(struct {
		Verdict    Verdict       `json:"verdict"`
		Class      Class         `json:"class,omitempty"`
		Summary    string        `json:"summary"`
		Model      string        `json:"model"`
		Key        string        `json:"key,omitempty"`
		Algorithm  Algorithm     `json:"algorithm,omitempty"`
		Of         int           `json:"of"`
		Ops        []ExplainedOp `json:"ops,omitempty"`
		Edges      []Edge        `json:"edges,omitempty"`
		Order      []int         `json:"order,omitempty"`
		State      string        `json:"state,omitempty"`
		Candidates []Candidate   `json:"candidates,omitempty"`
		Meets      *Strength     `json:"meets,omitempty"`
	}{e.Verdict, e.Class, e.Summary, e.Model, e.Key, e.Algorithm, e.Of, e.Ops, e.Edges, e.Order,
		e.State, e.Candidates, e.Meets}, "", "  ")
}

// where names the key and the object.
func (e *Explanation) where() string {
	if e.Key == "" {
		return "the " + e.Model
	}
	return fmt.Sprintf("key %s of the %s", e.Key, e.Model)
}

// A Class is a kind of violation.
type Class string

// The classes.
const (
	ClassStale      Class = "stale read"           // a value was observed after it had been replaced
	ClassLostWrite  Class = "lost write"           // nobody ever observed a completed write
	ClassPhantom    Class = "phantom value"        // nobody wrote the value
	ClassFuture     Class = "read from the future" // a value was observed before it was written
	ClassDuplicate  Class = "duplicate delivery"   // one value was delivered twice
	ClassReordered  Class = "wrong order"          // a queue or a stack was out of order
	ClassFalseEmpty Class = "false empty"          // a queue or a stack was not empty
	ClassDoubleSwap Class = "double compare-and-set"
	ClassMutex      Class = "broken mutual exclusion"
	ClassImpossible Class = "impossible result" // none of the above
)

// An EdgeKind says why one operation comes before another, or next to it.
type EdgeKind string

// The kinds of edges. The last two explain the causal and session levels.
const (
	EdgeBefore    EdgeKind = "returned before the call of"
	EdgeSameValue EdgeKind = "is about the same value as"
	EdgeObserves  EdgeKind = "did not observe"
	EdgeReadsFrom EdgeKind = "was read by"
	EdgeSession   EdgeKind = "came earlier in the session of"
)

// An Edge connects two operations, by their IDs.
type Edge struct {
	From int      `json:"from"`
	To   int      `json:"to"`
	Kind EdgeKind `json:"kind"`
}

// An ExplainedOp is an operation of a minimal sub-history.
type ExplainedOp struct {
	ID       int    `json:"id"`
	Client   int    `json:"client"`
	Text     string `json:"text"`
	Call     Stamp  `json:"call"`
	Return   Stamp  `json:"return"`
	Optional bool   `json:"optional,omitempty"` // it need not have taken effect
}

// A Candidate is an operation that could not come next, and the reason.
type Candidate struct {
	ID  int    `json:"id"`
	Why string `json:"why"`
}

// manyOps is the number of operations up to which the text of an explanation has them all.
const manyOps = 20

// String returns the explanation as text. Its first line is the summary.
func (e *Explanation) String() string {
	var b strings.Builder
	b.WriteString(e.Summary)
	if e.details != "" {
		b.WriteString("\n" + e.details)
	}
	if len(e.Ops) == 0 {
		return b.String()
	}
	fmt.Fprintf(&b, "\n\n%d of %d operations on %s contradict each other:\n",
		len(e.Ops), e.Of, e.where())
	settled := 0 // of the order, how many operations are left out of the text
	if len(e.Ops) > manyOps {
		settled = max(0, len(e.Order)-manyOps/2)
		fmt.Fprintf(&b, "  (without the first %d, which can be put in order)\n", settled)
	}
	texts := map[int]string{}
	for i := range e.Ops {
		o := &e.Ops[i]
		if slices.Contains(e.Order[:settled], o.ID) {
			continue
		}
		texts[o.ID] = fmt.Sprintf("#%d %s", o.ID, o.Text)
		span := fmt.Sprintf("[%d, %d]", o.Call.Order, o.Return.Order)
		if o.Optional {
			span = fmt.Sprintf("[%d, …", o.Call.Order)
		}
		fmt.Fprintf(&b, "  %-18s client %-3d #%-6d %s\n", span, o.Client, o.ID, o.Text)
	}
	if len(e.Edges) > 0 && settled == 0 {
		b.WriteString("because\n")
		for _, d := range e.Edges {
			fmt.Fprintf(&b, "  %s %s %s\n", texts[d.From], d.Kind, texts[d.To])
		}
	}
	if len(e.Candidates) > 0 {
		fmt.Fprintf(&b, "after %s the state is %s, and\n", orderText(e.Order[settled:]), e.State)
		for _, c := range e.Candidates {
			fmt.Fprintf(&b, "  %s cannot come next: %s\n", texts[c.ID], c.Why)
		}
	}
	return strings.TrimRight(b.String(), "\n")
}

func orderText(order []int) string {
	if len(order) == 0 {
		return "no operation"
	}
	parts := make([]string, len(order))
	for i, id := range order {
		parts[i] = fmt.Sprintf("#%d", id)
	}
	return strings.Join(parts, ", ")
}

func (j *job[S, In, Out]) explain(r *Result) *Explanation {
	e := &Explanation{Verdict: r.Verdict, Model: r.Model}
	i := slices.IndexFunc(r.Parts, func(pr PartResult) bool { return pr.Verdict == r.Verdict })
	if i >= 0 && (r.Verdict != Ok || len(r.Parts) == 1) {
		pr := &r.Parts[i]
		e.Key, e.Algorithm, e.Of, e.Order = pr.Key, pr.Algorithm, pr.Operations, pr.Order
	}
	switch {
	case r.Verdict != Illegal:
		e.Summary = r.String()
	case r.Level != LinearizableLevel:
		e.Class = ClassImpossible
		e.Summary = fmt.Sprintf("not %s: no order that each client agrees with gives the results on %s",
			r.Level, e.where())
	default:
		own := *j
		if own.c.Use == ByPorcupine { // it can't leave out an operation that has an answer
			own.c.Use = BySearch
		}
		own.explainPart(j.parts[i], &r.Parts[i], e)
	}
	return e
}

func (j *job[S, In, Out]) explainPart(p *part, pr *PartResult, e *Explanation) {
	checkerclock.Quoted(j.ops)
	small := newShrinker(j, p).shrink(pr).part()
	best := j.longestOrder(small)
	for i, op := range small.ops {
		j.suspect(e, j.ops[op], small.ret[i] == never)
	}
	// The whole part tells the class: a small one lacks who else wrote or observed a value. A clash
	// that the shrinker dropped in favour of another is not named.
	bad, culprit := pr.bad, int32(none)
	if bad != nil {
		last := slices.Max(bad.ops) // the operation called last
		if bad.class == ClassFuture {
			last = bad.ops[0]
		}
		culprit = p.ops[last]
	}
	if !slices.Contains(small.ops, culprit) {
		culprit = small.ops[stuckAt(small, best)]
		bad = j.guess(p, culprit)
	}
	e.Class = bad.class
	e.Summary = fmt.Sprintf("%s on %s: %s: %s", e.Class, e.where(), j.describe(j.ops[culprit]),
		bad.text)
	e.Edges = j.edges(small, j.clashIn(small))
	j.candidates(small, best, e)
}

func (j *job[S, In, Out]) suspect(e *Explanation, o *Operation[In, Out], optional bool) {
	e.Suspects = append(e.Suspects, o.ID)
	e.Ops = append(e.Ops, ExplainedOp{o.ID, o.Client, j.describe(o), o.Call, o.Return, optional})
}

func (j *job[S, In, Out]) describe(o *Operation[In, Out]) string {
	return j.m.Describe(o.In, o.known())
}

// clashIn returns the clash that the family's algorithm finds in a small part; nil if there is
// none.
func (j *job[S, In, Out]) clashIn(p *part) *clash {
	if j.m.shape == nil {
		return nil
	}
	_, bad, _ := j.decideShape(p)
	return bad
}

// edges returns the circle of a clash. Without one, it returns which operations came before which,
// except for what follows from other edges.
func (j *job[S, In, Out]) edges(p *part, bad *clash) []Edge {
	var edges []Edge
	if bad != nil {
		for _, t := range bad.edges {
			if t.from != none && t.to != none {
				edges = append(edges, Edge{j.ops[p.ops[t.from]].ID, j.ops[p.ops[t.to]].ID, t.kind})
			}
		}
	}
	if len(edges) > 0 || p.len() > 10*manyOps {
		return edges // the text of so many operations has no edges
	}
	for a := range p.call {
		for b := range p.call {
			if p.ret[a] < p.call[b] && !p.between(a, b) {
				edges = append(edges, Edge{j.ops[p.ops[a]].ID, j.ops[p.ops[b]].ID, EdgeBefore})
			}
		}
	}
	return edges
}

// between reports whether some operation comes after a and before b.
func (p *part) between(a, b int) bool {
	for c := range p.call {
		if p.ret[a] < p.call[c] && p.ret[c] < p.call[b] {
			return true
		}
	}
	return false
}

// candidates replays the longest order and asks the model about each operation that is left.
func (j *job[S, In, Out]) candidates(p *part, order []int32, e *Explanation) {
	state, done := j.m.Init(), make([]bool, p.len())
	for _, op := range order {
		o := j.ops[p.ops[op]]
		state, _ = j.m.Step(state, o.In, o.known())
		done[op] = true
	}
	e.Order, e.State = j.ids(p, order), j.m.DescribeState(state)
	for op := range int32(p.len()) {
		if done[op] {
			continue
		}
		o := j.ops[p.ops[op]]
		why := ""
		for other := range int32(p.len()) {
			if !done[other] && p.ret[other] < p.call[op] {
				why = fmt.Sprintf("#%d returned before it was called", j.ops[p.ops[other]].ID)
				break
			}
		}
		if why == "" {
			why = j.refusal(state, o)
		}
		e.Candidates = append(e.Candidates, Candidate{o.ID, why})
	}
}

// refusal says why o cannot take effect in the given state.
func (j *job[S, In, Out]) refusal(state S, o *Operation[In, Out]) string {
	if _, ok := j.m.Step(state, o.In, o.known()); ok {
		return "the model allows it, but the rest could not follow"
	}
	if j.m.Answer == nil || o.known() == nil {
		return "the model refuses it in this state"
	}
	answer := j.m.Answer(state, o.In)
	return fmt.Sprintf("it would have been %s", j.m.Describe(o.In, &answer))
}

// guess names what is wrong with operation op of the history, at which the search got stuck.
func (j *job[S, In, Out]) guess(p *part, op int32) *clash {
	bad := &clash{class: ClassImpossible, text: "no order of the operations gives this result"}
	if j.m.shape != nil && j.m.shape.family == famRegister {
		j.guessRegister(p, op, bad)
	}
	if j.m.stuck != nil {
		return j.m.stuck
	}
	return bad
}

// stuckAt returns the operation that had to come next and could not.
func stuckAt(p *part, best []int32) int32 {
	done := make([]bool, p.len())
	for _, op := range best {
		done[op] = true
	}
	for _, e := range p.events {
		if e&1 == 1 && !done[e>>1] {
			return e >> 1
		}
	}
	return int32(p.len() - 1)
}

// guessRegister names what is wrong with operation op of a history of registers.
func (j *job[S, In, Out]) guessRegister(p *part, op int32, bad *clash) {
	acts := j.acts(p)
	at := slices.Index(p.ops, op)
	observer := acts[at]
	if observer.verb != vRead && observer.verb != vSwap {
		bad.text = "no order of the operations gives it this outcome"
		return
	}
	written, earlier := observer.a == 0, observer.a == 0
	for i, a := range acts {
		if a.verb == vWrite && a.a == observer.a || a.verb == vSwap && a.b == observer.a {
			written = true
			earlier = earlier || p.call[i] < p.ret[at]
		}
	}
	switch {
	case !written:
		bad.class, bad.text = ClassPhantom, "nobody wrote this value"
	case !earlier:
		bad.class, bad.text = ClassFuture, "it returned before any write of its value was called"
	default:
		bad.class, bad.text = ClassStale, "the value that it observed had been replaced by then"
	}
}
