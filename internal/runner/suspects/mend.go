package suspects

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/samebug"
	"github.com/terrella-go/terrella/internal/search/pool"
)

// changes says what is different in a mutant.
var changes = map[mutants.Change]string{
	mutants.Skip:    "without this statement",
	mutants.Always:  "if this condition were always true",
	mutants.Never:   "if this condition were always false",
	mutants.Swap:    "if this came after the next statement",
	mutants.Edge:    "if this comparison took equal values the other way",
	mutants.Whole:   "if nothing else ran during this function",
	mutants.Sync:    "if this were on the disk before the process sends or renames anything",
	mutants.SyncAll: "if all files were synced after this",
	mutants.Wake:    "if this woke all goroutines that wait",
	mutants.Rouse:   "if the goroutines that wait were woken after this",
	mutants.Yield:   "if this case gave way to channels that hold a value",
	mutants.Await:   "if this call were waited for",
	mutants.Less:    "without this operand",
	mutants.Heed:    "if the error of this statement were returned",
}

const (
	mendWorlds  = 8                      // that fail, and have to pass with a mutant
	mendFewest  = 3                      // of them
	mendAlike   = 4                      // failures of other seeds, which have to pass, too
	mendEscaped = 40                     // worlds with the same plan that passed
	mendPassing = 20                     // worlds of other seeds that passed
	mendShare   = 3                      // the part of the budget, at most
	mendMemory  = 1 << 30                // bytes that a process may have: a mutant may fill it
	mendOdd     = 6                      // how much an odd point weighs
	mendMost    = 100                    // what a mutant may do in all: more makes another program
	mendHarm    = 8                      // what a mutant may do to each world that passes, on average
	mendLost    = 4                      // points that the failing world may lose, if no world passes
	mendFails   = 200                    // how much it weighs if a world that passes fails with a mutant
	mendDead    = 200 * time.Millisecond // what it costs if a mutant ends its process: another has to start
	mendSlack   = 12                     // as if so many worlds more had passed without harm
	mendChance  = 0.5                    // failures to expect in the worlds tried, if only the schedule moves
	mendPart    = 60                     // the longest part of a condition that is quoted
	mendTest    = 4                      // how much a point of the test weighs, which sees what the program is for
)

// A mending is a mutant that may make the failure go away.
type mending struct {
	mutants.Mutant
	place *place
	harm  int  // in worlds that pass
	same  int  // of these worlds, that have the same schedule with it
	moved int  // in the one that fails
	odd   int  // points that it comes to in that one, and the program in none that passes
	lost  int  // points that it does not come to any more in that one
	kept  bool // by a world
	// answered is how many operations were answered in worlds that pass.
	answered int
}

func (m *mending) syncs() bool { return m.Change == mutants.Sync || m.Change == mutants.SyncAll }

// mend looks for small changes of the program that make the failure go away, and do little harm in
// worlds that pass.
func (e *comparison) mend() {
	found, lucky, left := e.menders(e.failing[:min(len(e.failing), mendWorlds)])
	if e.inquiry.Late() {
		return // too little is known
	}
	passing := e.passing
	if len(passing) == 0 {
		passing = e.near
	}
	found, worlds := e.harmless(found, passing[:min(len(passing), mendPassing)], left)
	if worlds < min(len(passing), mendFewest) {
		return
	}
	found = slices.DeleteFunc(found, func(m *mending) bool {
		// Any other schedule avoids a rare failure. So a mutant has to leave those of good worlds alone.
		return lucky && 2*m.same <= worlds || worlds == 0 && m.lost > mendLost
	})
	e.mended = inOrder(found, max(worlds, 1), e.suspicion)
}

// says tells what is different in a mutant.
func (e *comparison) says(m *mending) string {
	change := changes[m.Change]
	if part := e.program.Points[m.Point].Part; part != "" && len(part) <= mendPart {
		change = strings.NewReplacer("this condition", part, "this operand", strconv.Quote(part)).Replace(change)
	}
	return change
}

// menders returns the mutants with which worlds that fail pass, and what is left of the budget. Lucky says that
// so few worlds were tried that this may be chance.
func (e *comparison) menders(failing []*pool.Outcome) (found []*mending, lucky bool, left int64) {
	budget := e.inquiry.Budget.Nanoseconds() / mendShare
	found, left = e.try(e.mutants(), failing[0], budget/2, func(m *mending, o *pool.Outcome) bool {
		m.odd = e.odd(m, o)
		e.overlook(m, o, failing[0])
		m.moved, m.lost = e.harm(o, failing[0], 1), lost(o, failing[0])
		return mends(o, failing[0]) && does(m, 1) <= mendMost
	})
	left = max(left, 0) + budget/2
	// Where the failure needs a certain schedule any change may make it go away, and come in
	// another. So failures of other seeds have to be mended, too, and the worlds with the same plan
	// that passed are run.
	tried := 1
	alike, escaped := e.alike[:min(len(e.alike), mendAlike)], e.escaped[:min(len(e.escaped), mendEscaped)]
	for _, world := range slices.Concat(failing[1:], alike, escaped) {
		if e.price(found, world) <= left-budget/4 { // that is for worlds that pass
			tried++
			found, left = e.try(found, world, left, func(m *mending, o *pool.Outcome) bool {
				// A sync breaks nothing. Another failure is another bug, which this one has hidden.
				failsOtherwise := o.Failure != nil && !samebug.Of(e.inquiry.First.Failure).ReproducedBy(o.Failure)
				return mends(o, world) || m.syncs() && failsOtherwise
			})
		}
	}
	lucky = tried < mendFewest || float64(tried*len(e.failing)) < mendChance*float64(len(e.failing)+len(e.escaped))
	return found, lucky, left
}

// harmless returns the mutants that do little harm in worlds that pass, and how many of these were run.
func (e *comparison) harmless(found []*mending, passing []*pool.Outcome, left int64) (_ []*mending, worlds int) {
	cheap := func(a, b *pool.Outcome) int { return cmp.Compare(a.Steps, b.Steps) }
	answered := 0
	for _, world := range slices.SortedStableFunc(slices.Values(passing), cheap) {
		if e.price(found, world) > left || e.inquiry.Late() {
			break
		}
		worlds++
		answered += world.Answered
		found, left = e.try(found, world, left, func(m *mending, o *pool.Outcome) bool {
			e.overlook(m, o, world)
			m.harm += e.harm(o, world, mendTest)
			m.answered += o.Answered
			if o.Schedule == world.Schedule {
				m.same++
			}
			if !o.Passed() {
				m.harm += mendFails
			}
			return m.harm <= mendHarm*(worlds+mendSlack) && 4*m.answered >= 3*answered // else it refuses to work
		})
	}
	return found, worlds
}

// does weighs all that a mutant changes, after so many worlds that pass.
func does(m *mending, worlds int) int {
	if m.syncs() {
		return m.harm // it leaves the program as it is, and changes only the disk
	}
	// What still leads the program to places that no good world comes to mends a symptom.
	return m.harm + (m.moved+mendOdd*m.odd)*worlds
}

// inOrder returns the mutants that change little, those that change least first.
func inOrder(found []*mending, worlds int, suspicion func(a, b *place) int) []*mending {
	found = slices.DeleteFunc(found, func(m *mending) bool {
		return m.harm > mendHarm*worlds || does(m, worlds) > mendMost*worlds
	})
	slices.SortFunc(found, func(a, b *mending) int {
		return cmp.Or(cmp.Compare(does(a, worlds), does(b, worlds)), cmp.Compare(a.Change, b.Change),
			suspicion(a.place, b.place))
	})
	return found
}

// price returns about what it costs to run a world with each of some mutants.
func (e *comparison) price(list []*mending, world *pool.Outcome) int64 {
	return int64(len(list)) * e.inquiry.Test.Cost(world)
}

// mends reports whether a mutant makes a world pass, and does not just ignore a fault.
func mends(mutant, program *pool.Outcome) bool {
	return mutant.Passed() && mutant.Obeyed >= program.Obeyed
}

// try runs a world with each of some mutants, and returns those that keep wants, and what is left
// of a budget. When that is used up the rest is not tried. Of it, those stay that were kept before.
func (e *comparison) try(list []*mending, world *pool.Outcome, budget int64, keep func(*mending, *pool.Outcome) bool) (
	kept []*mending, left int64,
) {
	var tasks []pool.Task
	for _, m := range list {
		t := e.task(world.Case)
		mutant := m.Mutant
		mutant.Most = 20*world.Most + 10_000
		t.Mutant = &mutant
		t.MaxSteps = 8*world.Steps + 20_000
		tasks = append(tasks, t)
	}
	i := 0
	for o := range e.Each(tasks) {
		budget -= e.inquiry.Test.Cost(o)
		if o.Failure != nil && o.Failure.Property == pool.Lives {
			budget -= mendDead.Nanoseconds()
		}
		if budget < 0 || e.inquiry.Late() {
			return append(kept, slices.DeleteFunc(list[i:], func(m *mending) bool { return !m.kept })...), budget
		}
		if m := list[i]; keep(m, o) {
			m.kept = true
			kept = append(kept, m)
		}
		i++
	}
	return kept, budget
}

// mutants returns what is worth a try, the most suspicious places first. A condition that always comes
// out the same is a setting, and no mistake.
func (e *comparison) mutants() []*mending {
	var list []*mending
	for _, m := range e.program.Mutants {
		p := &e.points[m.Point]
		was, other := p, p
		switch m.Change {
		case mutants.Always:
			other = &e.points[m.Point+1]
		case mutants.Never:
			was, other = &e.points[m.Point+1], p
		}
		if was.fails == 0 || other.fails+other.near+other.others == 0 {
			continue
		}
		m.Anywhere = e.confined
		list = append(list, &mending{Mutant: m, place: was})
	}
	slices.SortStableFunc(list, func(a, b *mending) int { return e.suspicion(a.place, b.place) })
	var syncs []*mending // they are few, and come first
	slices.Sort(e.writers)
	for _, line := range slices.Compact(e.writers) {
		i := strings.LastIndexByte(line, ':')
		number, _ := strconv.Atoi(line[i+1:])
		p := &place{fails: len(e.failing) + len(e.alike), near: len(e.near), others: len(e.passing)}
		file := line[:max(i, 0)]
		if p.where, p.text = watched.Quote(cmp.Or(e.program.Originals[file], file), number, 0); p.where != "" {
			syncs = append(syncs, &mending{Mutant: mutants.Mutant{Change: mutants.Sync, Line: line}, place: p},
				&mending{Mutant: mutants.Mutant{Change: mutants.SyncAll, Line: line}, place: p})
		}
	}
	return append(syncs, list...)
}

// overlook makes a mutant's world look like the program's in dependencies, unless the mutant is in one. A large
// library takes other paths in each schedule, which says nothing about a change of the code that calls it.
func (e *comparison) overlook(m *mending, mutant, program *pool.Outcome) {
	if e.program.Points[m.Point].Library {
		return
	}
	for i := range min(len(mutant.Seen), len(program.Seen)) {
		if e.program.Points[i].Library {
			mutant.Seen[i] = program.Seen[i]
		}
	}
}

// odd counts the points that a world comes to, and none that passes.
func (e *comparison) odd(m *mending, o *pool.Outcome) int {
	n := 0
	for i, times := range o.Seen {
		p := &e.program.Points[i]
		counts := p.Part == "" && (!p.Library || e.program.Points[m.Point].Library) // see overlook
		if times > 0 && counts && e.points[i].others == 0 && len(e.passing) > 0 {
			n++
		}
	}
	return n
}

// lost counts the points that the program comes to in a world, and a mutant does not.
func lost(mutant, program *pool.Outcome) (n int) {
	for i := range min(len(mutant.Seen), len(program.Seen)) {
		if mutant.Seen[i] == 0 && program.Seen[i] > 0 {
			n++
		}
	}
	return n
}

// harm weighs how much less a mutant does in a world than the program: each point that it does not
// come to any more counts, and each that it comes to half as often. Points of the test have a
// weight.
func (e *comparison) harm(mutant, program *pool.Outcome, test int) int {
	sum := 0
	for i := range min(len(mutant.Seen), len(program.Seen)) {
		weight := 1
		switch p := &e.program.Points[i]; {
		case p.Part != "":
			continue // the lines that it leads to count
		case p.Test:
			weight = test
		}
		switch m, p := int(mutant.Seen[i]), int(program.Seen[i]); {
		case m == 0 && p > 0:
			sum += 4 * weight
		case m > 0 && p == 0, 2*m < p && p >= 8, m > 2*p && m >= 8:
			sum += weight
		}
	}
	return sum
}
