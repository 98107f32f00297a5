package cause

import (
	"cmp"
	"context"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/mutants"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/runner/pool"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/runner/watched"
	"github.com/terrella-go/terrella/internal/worker"
)

// A contrast tells which places of the program are to blame for a failure. Two things speak against
// a place: a small change there makes the failure go away, or worlds that fail come to it, and
// almost the same ones that pass do not.
type contrast struct {
	fails, passes int // worlds that were compared
	others        int // that pass, and have other faults
	places        []place
}

// A place is a point of the program, with the numbers of worlds that came to it.
type place struct {
	point         int
	part          bool // of a condition
	fails, passes int
	others        int
	count         int // how often the worlds that fail came to it
	where, text   string
	change        mutants.Change // that makes the failure go away
	mended        string         // says so
}

const (
	contrastRuns   = 8    // schedules for each set of faults
	contrastMost   = 400  // schedules for the smallest plan, if it fails in few of them
	contrastShare  = 12   // the part of -sim.shrinktime that these may take
	contrastOthers = 16   // worlds with other faults
	contrastCalm   = 4    // of them once more, without any
	contrastPlaces = 3    // that are reported
	contrastScore  = 0.6  // a place with less tells nothing
	contrastNear   = 0.75 // the part of the best score that others need
)

// Explain returns the places that are to blame, if the failure is small enough to look for them.
func (q *Inquiry) Explain() []plan.Part {
	c := q.Smallest.Case
	if !c.Given || len(c.Faults) > MaxFaults || q.Late() ||
		q.Smallest.Size()*uint64((len(c.Faults)+1)*contrastRuns) > oddsSteps {
		return nil
	}
	dir, err := os.MkdirTemp("", "terrella-contrast-")
	if err != nil {
		return nil // the report is still a report
	}
	defer os.RemoveAll(dir)
	ctx := context.Background()
	if at := q.Test.Deadline; !at.IsZero() {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, time.Until(at)/2)
		defer cancel()
	}
	p, err := watched.Find(ctx, dir)
	if err != nil || p == nil {
		return nil
	}
	var e *comparison
	for _, confined := range []bool{true, false} {
		if confined && !worker.Confines(dir) {
			continue
		}
		e = &comparison{inquiry: q, program: p, confined: confined}
		e.start(dir)
		defer e.Kill()
		if e.compare(); e.fails > 0 {
			break // else the test needs to write elsewhere
		}
	}
	if e.fails == 0 || q.Late() {
		return nil
	}
	e.rank()
	if !q.Test.Fresh { // hundreds of processes would take too long
		e.mend()
	}
	if q.Late() {
		return nil
	}
	return e.parts()
}

// A comparison runs worlds like one that fails, and notes where the program comes to in them.
type comparison struct {
	pool.Workers
	contrast
	inquiry *Inquiry
	program *watched.Program
	// confined says that the worlds' processes can do no harm on the real machine, so that mutants
	// may run there.
	confined bool
	points   []place

	failing []*pool.Outcome // the one that is to be explained, and others like it
	writers []string        // lines that write to disks in them
	escaped []*pool.Outcome // the smallest plan in schedules in which it does not fail
	passing []*pool.Outcome // of other seeds
	alike   []*pool.Outcome // of other seeds, that fail in the same way
}

// start starts the processes that run the worlds. What they may write to is a folder, if they are confined.
func (e *comparison) start(dir string) {
	e.points = make([]place, len(e.program.Points))
	for i := range e.points {
		e.points[i].point, e.points[i].part = i, e.program.Points[i].Part != ""
	}
	program := worker.Program{Binary: e.program.Binary, Memory: mendMemory}
	if e.confined {
		program.Confined = dir
	}
	for range e.inquiry.Workers {
		e.AddProgram(e.inquiry.Test, program)
	}
}

// task returns a world of the watched program.
func (e *comparison) task(c plan.Case) pool.Task {
	return pool.Task{Case: c, Brief: true, Points: len(e.program.Points)}
}

// compare runs the smallest plan in other schedules, without each of its faults, and with them at
// other times; and some worlds of other seeds.
func (e *comparison) compare() {
	q := e.inquiry
	c := q.Smallest.Case.Clone()
	c.Until = q.Smallest.Failure.At + q.Smallest.Failure.At/4
	luck := func(c plan.Case, i int) plan.Case {
		if i > 0 {
			c.Luck = variations.FirstSeed + uint64(i)
		}
		return c
	}
	left := e.inquiry.Budget.Nanoseconds() / contrastShare
	for n := 0; len(e.failing) < contrastRuns && n < contrastMost && left > 0; {
		var same []plan.Case
		for range max(contrastRuns, n) { // twice as many as before
			same = append(same, luck(c, n))
			n++
		}
		e.run(same, func(o *pool.Outcome) {
			left -= e.inquiry.Test.Cost(o)
			if o.Failure == nil {
				e.escaped = append(e.escaped, o)
			}
			e.near(o)
		})
	}
	var near, others []plan.Case
	for i := range c.Faults {
		without := c.Clone()
		without.Faults = slices.Delete(without.Faults, i, i+1)
		for i := range contrastRuns {
			near = append(near, luck(without, i))
		}
	}
	if q.First.Size()*contrastOthers <= oddsSteps {
		for i := range uint64(contrastRuns) {
			if len(c.Faults) > 0 {
				near = append(near, elsewhen(q.Smallest.Case, i, q.Smallest.Failure.At))
			}
		}
		key := prng.Worlds(q.Seed, q.Test.Name)
		for i := range uint64(contrastOthers) {
			seed := key.Num(i).Uint64()
			if i < contrastCalm {
				others = append(others, plan.Case{Seed: seed, Given: true})
			}
			others = append(others, plan.Case{Seed: seed})
		}
	}
	e.run(near, e.near)
	lonely := e.passes == 0 // then any other world has to do
	e.run(others, func(o *pool.Outcome) {
		if lonely && o.Failure == nil {
			e.near(o)
		}
		switch {
		case o.Failure == nil:
			e.passing = append(e.passing, o)
			e.count(o.Seen, &e.others, func(p *place) *int { return &p.others })
		case pool.SameFailure(q.Smallest.Failure, o.Failure):
			e.alike = append(e.alike, o)
		}
	})
}

// run hands what comes of worlds to a function.
func (e *comparison) run(cases []plan.Case, each func(*pool.Outcome)) {
	var tasks []pool.Task
	for _, c := range cases {
		tasks = append(tasks, e.task(c))
	}
	for o := range e.Each(tasks) {
		if e.inquiry.Late() {
			return
		}
		each(o)
	}
}

// near counts a world that is much like the one that fails.
func (e *comparison) near(o *pool.Outcome) {
	switch {
	case o.Failure == nil:
		e.count(o.Seen, &e.passes, func(p *place) *int { return &p.passes })
	case pool.SameFailure(e.inquiry.Smallest.Failure, o.Failure):
		e.failing = append(e.failing, o)
		e.writers = append(e.writers, o.Writers...)
		e.count(o.Seen, &e.fails, func(p *place) *int { return &p.fails })
		for i, n := range o.Seen {
			e.points[i].count += int(n)
		}
	}
}

// elsewhen returns a case whose faults come earlier or later, all by the same, up to a time.
func elsewhen(c plan.Case, number uint64, until time.Duration) plan.Case {
	c = c.Clone()
	first := until
	for _, f := range c.Faults {
		first = min(first, f.When.At)
	}
	to := time.Duration(prng.Seed(c.Seed).Name("elsewhen").Num(number).Uint64() % uint64(until+1))
	for i := range c.Faults {
		c.Faults[i].When.At += to - first
	}
	return c
}

// count adds a world to those of its kind, and to the places that the program came to in it.
func (e *comparison) count(seen []byte, worlds *int, of func(*place) *int) {
	*worlds++
	for i, n := range seen {
		if n > 0 {
			*of(&e.points[i])++
		}
	}
}

// score is Ochiai's coefficient, which finds faults best of those that Abreu and others (2007) have compared.
func (c *contrast) score(p *place) float64 {
	if p.fails == 0 {
		return 0
	}
	return float64(p.fails) / math.Sqrt(float64(c.fails*(p.fails+p.passes)))
}

// chance is the probability that so many of the worlds that come to a place fail, or more, if the
// place has nothing to do with it (Fisher's exact test). It is rounded, so that places with the same
// numbers are equal on each machine.
func (c *contrast) chance(p *place) float64 {
	choose := func(n, k int) float64 {
		x := 1.0
		for i := range k {
			x = x * float64(n-i) / float64(i+1)
		}
		return x
	}
	came, sum := p.fails+p.passes, 0.0
	for f := p.fails; f <= min(c.fails, came); f++ {
		sum += choose(c.fails, f) * choose(c.passes, came-f)
	}
	return math.Round(1e9*sum/choose(c.fails+c.passes, came)) / 1e9
}

// suspicion orders places: first those that tell most. Of those that tell as much, the one that the
// fewest other worlds come to is first: what each restart runs, say, tells only that there was one.
func (c *contrast) suspicion(a, b *place) int {
	return cmp.Or(cmp.Compare(c.chance(a), c.chance(b)), cmp.Compare(a.others, b.others), cmp.Compare(a.count, b.count), cmp.Compare(a.point, b.point))
}

// rank chooses the places that tell failing worlds from passing ones.
func (e *comparison) rank() {
	var all []*place
	for i := range e.points {
		if p := &e.points[i]; !e.program.Points[i].Test && e.score(p) >= contrastScore && p.fails*e.passes > p.passes*e.fails {
			all = append(all, p)
		}
	}
	slices.SortFunc(all, e.suspicion)
	for _, parts := range []bool{false, true} { // a part of a condition tells less than the lines that it leads to
		for _, p := range all {
			if p.part != parts {
				continue
			}
			if e.score(p) < contrastNear*e.score(all[0]) {
				break
			}
			if !e.name(*p) {
				return
			}
		}
	}
}

// name adds a place to those that are reported. It returns false if there are enough.
func (e *comparison) name(p place) bool {
	if p.where == "" {
		p.where, p.text = e.program.Quote(p.point)
	}
	known := slices.ContainsFunc(e.places, func(o place) bool { return o.where == p.where })
	if p.text == "" || known {
		return true
	}
	// What leads to a place, and tells as much, is quoted with it.
	leads := func(o place) bool { return o.change == p.change && strings.HasPrefix(p.text, o.text+"\n") }
	if i := slices.IndexFunc(e.places, leads); i >= 0 {
		e.places[i] = p
		return true
	}
	e.places = append(e.places, p)
	return len(e.places) < contrastPlaces
}

// parts returns the places as a file holds them.
func (c *contrast) parts() (parts []plan.Part) {
	for _, p := range c.places {
		parts = append(parts, plan.Part{
			Where: p.where, Code: p.text, Fail: [2]int{p.fails, c.fails}, Pass: [2]int{p.passes, c.passes}, Mended: p.mended,
		})
	}
	return parts
}
