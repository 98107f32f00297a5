package faults

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A site may be called thousands of times, and a sweep can afford faults at only a few of those calls.
// This file chooses them.

// chosen returns the calls of a site that get faults. For each statement these are the first call, and
// then the calls after which the program does something else, and the last call of a burst.
func (s *surveyedSite) chosen(end time.Duration) (first, later []*surveyedCall) {
	for _, calls := range s.byStatement() {
		usual := slices.Compact([]*surveyedCall{calls[0], lastOfBurst(calls, end)})
		first = append(first, calls[0])
		later = slices.Concat(later, unusual(calls, usual), usual[1:])
	}
	return first, later
}

// maxStatements is how many a site may have. If it seems to have more, they are data.
const maxStatements = 8

func (s *surveyedSite) byStatement() [][]*surveyedCall {
	lists := partition(s.calls, func(c *surveyedCall) any { return c.statement })
	if len(lists) > maxStatements {
		return [][]*surveyedCall{s.calls}
	}
	return lists
}

// partition sorts calls into classes by a key, in the order of their first calls.
func partition(calls []*surveyedCall, key func(*surveyedCall) any) (classes [][]*surveyedCall) {
	index := make(map[any]int)
	for _, c := range calls {
		i, known := index[key(c)]
		if !known {
			i = len(classes)
			index[key(c)] = i
			classes = append(classes, nil)
		}
		classes[i] = append(classes[i], c)
	}
	return classes
}

// lastOfBurst returns the second call or a later one after which a long pause follows, so that no
// further call soon repairs what goes wrong there. It is the earliest whose pause is at least half
// of the longest.
func lastOfBurst(calls []*surveyedCall, end time.Duration) *surveyedCall {
	if len(calls) == 1 {
		return calls[0]
	}
	var pauses []time.Duration
	for i := 2; i < len(calls); i++ {
		pauses = append(pauses, calls[i].at-calls[i-1].at)
	}
	pauses = append(pauses, max(end-calls[len(calls)-1].at, 0))
	longest := slices.Max(pauses)
	return calls[1+slices.IndexFunc(pauses, func(d time.Duration) bool { return 2*d >= longest })]
}

// mostUnusual limits the further calls of a statement, each of which costs about eight worlds.
const mostUnusual = 3

// unusual returns calls after which the program goes on differently than after those that are chosen. Think
// of a worker that polls a queue, where only the one poll with a job has anything to lose. That poll is
// followed by another call than the empty ones, or gets another response, or leads to code that has not
// run before.
func unusual(calls, chosen []*surveyedCall) (more []*surveyedCall) {
	isChosen := func(c *surveyedCall) bool { return slices.Contains(chosen, c) || slices.Contains(more, c) }
	followed := calls
	if last := len(calls) - 1; calls[last].next == nil { // the world may just have ended first
		followed = calls[:last]
	}
	classes := partition(followed, func(c *surveyedCall) any { return c.next })
	for _, class := range append(classes, byResponse(calls)...) {
		if !slices.ContainsFunc(class, isChosen) {
			more = append(more, class[0])
		}
	}
	if c := beforeNewCode(calls); c != nil && !isChosen(c) {
		more = append(more, c)
	}
	return more[:min(len(more), mostUnusual)]
}

// byResponse returns the calls with the smallest response, and those with the largest. An empty poll is at
// one end, and a full one at the other. The first call is left out, because it may set up the connection.
func byResponse(calls []*surveyedCall) [][]*surveyedCall {
	size := func(c *surveyedCall) int { return cmp.Or(c.answer, c).Size }
	answered := slices.DeleteFunc(slices.Clone(calls[1:]), func(c *surveyedCall) bool {
		return c.answer == nil && c.Kind != site.Answer
	})
	classes := partition(answered, func(c *surveyedCall) any { return size(c) })
	if len(classes) < 2 || len(classes) == len(answered) { // if all differ, no response is a usual one
		return nil
	}
	bySize := func(a, b []*surveyedCall) int { return cmp.Compare(size(a[0]), size(b[0])) }
	return [][]*surveyedCall{slices.MaxFunc(classes, bySize), slices.MinFunc(classes, bySize)}
}

// beforeNewCode returns the call after which the program has taken the most branches for the first time, or
// nil. It leaves out the calls during which the program is still starting, and everything is new.
func beforeNewCode(calls []*surveyedCall) (best *surveyedCall) {
	most, settled := 0, false
	for i, c := range calls[:len(calls)-1] {
		news := calls[i+1].branches - c.branches
		settled = settled || news == 0
		if settled && news > most {
			best, most = c, news
		}
	}
	return best
}

// A sequence notes what the program does after each call.
type sequence struct {
	branches *kernel.Branches // may be nil
	latest   map[task]*surveyedCall
}

// A task is a goroutine of the user's code. A call that a library makes on a goroutine of its own is known
// only by the function with which the user's goroutine has begun.
type task struct {
	node, function string
	goroutine      uint64 // 0 if it is not known
}

// FollowBranches lets the survey see when the program takes a branch for the first time.
func (sv *Surveyor) FollowBranches(b *kernel.Branches) { sv.survey.sequence.branches = b }

// add is called on the goroutine that makes a call.
func (s *sequence) add(c *surveyedCall) {
	if s.branches != nil {
		c.branches = s.branches.Len()
	}
	if c.path.Task == "" {
		return
	}
	if s.latest == nil {
		s.latest = make(map[task]*surveyedCall)
	}
	byLibrary := func(c *surveyedCall) bool { return c.stack.File == "" }
	follow := func(earlier *surveyedCall) {
		if earlier != nil && earlier.next == nil {
			earlier.next = c.site
		}
	}
	t := task{node: c.Node, function: c.path.Task}
	if earlier := s.latest[t]; earlier != nil && (byLibrary(earlier) || byLibrary(c)) {
		follow(earlier)
	}
	s.latest[t] = c
	if now, _ := kernel.Now(); !byLibrary(c) {
		t.goroutine = now.Goroutine
		follow(s.latest[t])
		s.latest[t] = c
	}
}
