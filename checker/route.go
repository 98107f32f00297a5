package checker

import (
	"fmt"
	"slices"
)

// An Algorithm is the way in which a part of a history was decided.
type Algorithm string

// The algorithms.
const (
	ByZones     Algorithm = "zones"              // registers with unique values, O(n log n)
	ByDecrease  Algorithm = "decrease"           // collections with unique values, O(n log n)
	BySums      Algorithm = "sums"               // counters, logs, sets that only grow, and wrong sums of banks
	ByDistinct  Algorithm = "distinct"           // unique IDs, O(n)
	ByHint      Algorithm = "hint"               // the order of Model.Index was right
	BySearch    Algorithm = "search"             // everything else
	ByPorcupine Algorithm = "porcupine's search" // only if Config.Use asks for it
	ByPrograms  Algorithm = "program order"      // sequential consistency
)

// decide judges one part by the fastest algorithm that applies.
func (j *job[S, In, Out]) decide(p *part, c Config) PartResult {
	pr, _ := j.resume(p, nil, c, nil)
	return pr
}

// resume is decide, but continues the search of the part if there is one. It returns the search as
// far as it came if the budget does not suffice, or if over says that the result is not needed.
func (j *job[S, In, Out]) resume(
	p *part, t *team[S, In, Out], c Config, over func() bool,
) (pr PartResult, paused *team[S, In, Out]) {
	pr.Open, pr.Uncertain = p.width()
	if t == nil {
		if j.c.Use == "" && (j.fast(p, &pr) || j.hinted(p, &pr)) {
			return pr, nil
		}
		if j.c.Use == ByPorcupine {
			j.searchByPorcupine(p, c, &pr)
			return pr, nil
		}
		t = newTeam(&j.m, p, j.ops)
		if j.c.Use == BySearch { // so that small histories exercise twins too
			t.search.findTwins()
		}
	}
	pr.Algorithm = BySearch
	var order []int32
	pr.Verdict, order = t.run(c, over)
	pr.Steps, pr.Bytes = t.steps(), t.bytes()
	pr.Linearized = max(t.search.deepest, len(t.guessedOrder()))
	switch pr.Verdict {
	case Ok:
		j.mustAccept(p, order, &pr)
	case Illegal:
		pr.refutedAt = t.refutedAt
	case Unknown:
		stuck := j.ops[p.ops[t.unexplained()]]
		pr.unexplained = fmt.Sprintf("#%d %s", stuck.ID, j.describe(stuck))
		return pr, t
	}
	return pr, nil
}

// accept takes an order as proof if the model can replay it.
func (j *job[S, In, Out]) accept(p *part, order []int32, pr *PartResult) error {
	if err := verify(&j.m, p, j.ops, order); err != nil {
		return err
	}
	pr.Verdict, pr.Order, pr.Linearized = Ok, j.ids(p, order), len(order)
	return nil
}

// mustAccept is accept for the order of a search, after which nothing is left to fall back on.
func (j *job[S, In, Out]) mustAccept(p *part, order []int32, pr *PartResult) {
	if err := j.accept(p, order, pr); err != nil {
		// Step changes states that it was given, or Reads is untrue.
		panic(fmt.Sprintf("checker: the functions of model %q contradict each other: "+
			"the order found cannot be replayed: %v", j.m.Name, err))
	}
}

// hinted tries the order of Model.Index, if each operation with an answer has an index.
func (j *job[S, In, Out]) hinted(p *part, pr *PartResult) bool {
	if j.m.Index == nil {
		return false
	}
	var order []int32
	places := make([][2]uint64, p.len()) // the index, and 1 for reads: they follow its write
	for i, op := range p.ops {
		o := j.ops[op]
		index, ok := j.m.Index(o.In, o.known())
		if !ok && o.known() != nil {
			return false
		}
		if ok {
			order, places[i][0] = append(order, int32(i)), index
		}
		if j.m.Reads(o.In, o.known()) {
			places[i][1] = 1
		}
	}
	slices.SortStableFunc(order, func(a, b int32) int {
		return slices.Compare(places[a][:], places[b][:])
	})
	pr.Algorithm = ByHint
	return j.accept(p, order, pr) == nil
}

func (j *job[S, In, Out]) acts(p *part) []act {
	acts := make([]act, p.len())
	if j.m.shape.reader == nil {
		return acts
	}
	read := j.m.shape.reader()
	for i, op := range p.ops {
		o := j.ops[op]
		acts[i] = read(&o.In, o.known())
	}
	return acts
}

// fast tries the algorithm of the model's family. It returns false if that does not apply.
func (j *job[S, In, Out]) fast(p *part, pr *PartResult) bool {
	if j.m.shape == nil || j.m.shape.family == famNone {
		return false
	}
	order, bad, fits := j.decideShape(p)
	if !fits {
		return false
	}
	pr.Algorithm = ByDecrease
	switch j.m.shape.family {
	case famRegister:
		pr.Algorithm = ByZones
	case famSum, famBank:
		pr.Algorithm = BySums
	case famUnique:
		pr.Algorithm = ByDistinct
	}
	if bad == nil {
		return j.accept(p, order, pr) == nil
	}
	pr.Verdict, pr.bad = Illegal, bad
	return true
}

// decideShape decides a part, or returns fits false. A clash is certain; an order may fail to
// replay.
func (j *job[S, In, Out]) decideShape(p *part) (order []int32, bad *clash, fits bool) {
	if j.m.shape.decide != nil {
		return j.m.shape.decide(p, j.ops)
	}
	return decideFamily(j.m.shape.family, p, j.acts(p))
}

func decideFamily(f family, p *part, acts []act) (order []int32, bad *clash, fits bool) {
	switch f {
	case famRegister:
		// A failed compare-and-set changes nothing: without it, the rest must still be legal.
		return zones(p, withoutFailedSwaps(acts))
	case famElement:
		return element(p, acts)
	case famQueue:
		return withRepeatedValues(p, acts, queue)
	case famStack:
		return withRepeatedValues(p, acts, stack)
	case famUnique:
		return givenOnce(p)
	}
	return nil, nil, false
}

// withoutFailedSwaps returns the acts with failed compare-and-sets made void.
func withoutFailedSwaps(acts []act) []act {
	failed := func(a act) bool { return a.verb == vSwapFail }
	if !slices.ContainsFunc(acts, failed) {
		return acts
	}
	rest := slices.Clone(acts)
	for i := range rest {
		if failed(rest[i]) {
			rest[i] = act{}
		}
	}
	return rest
}
