package campaign

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/campaign/findings"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/worker"
)

type groupKey struct {
	Target
	property, function string
	assertion, inside  string
	line               int
	diverged           bool
}

type group struct {
	key     groupKey
	target  *target
	kin     *[]*group // all groups that differ from it in the line alone, and itself
	first   uint64    // number of the first failure
	count   uint64
	waiting []*failure        // the first of them by number, in order
	taken   int               // that were or are looked into
	said    bool              // that there is such a failure
	buckets map[string]uint64 // how many of those that were kept belong to which, by the text of the key
}

type failure struct {
	number uint64
	plan   plan.Plan
	answer worker.Answer
	place  uint64 // among those of its target as they came, from 1
}

const (
	// perGroup is how many failures of a group are investigated. Lines are no part of a bucket, so
	// groups that differ in nothing else have as many together, and one more for each of
	// otherLines. The others of them are only counted.
	perGroup   = findings.Kept
	otherLines = 4
	// While there is time for worlds, workers spend at most one part in firstShare of it on
	// failures, and only one in moreShare on those that are not the first of their group.
	firstShare = 4
	moreShare  = 8
)

// note adds a failure to its group. The lock is held.
func (c *Campaign) note(t *target, f *failure) {
	a := &f.answer
	key := groupKey{Target: t.Target, diverged: a.Divergence != ""}
	if x := a.Failure; x != nil {
		key.property, key.function, key.line = x.Property, x.Site.Func, x.Site.Line
		key.assertion, key.inside = x.Site.Assertion, x.Site.Inside
	}
	r := c.groups[key]
	if r == nil {
		r = &group{key: key, target: t, first: f.number, buckets: make(map[string]uint64)}
		c.groups[key] = r
		c.groupOrder = append(c.groupOrder, r)
		anyLine := key
		anyLine.line = 0
		if r.kin = c.kin[anyLine]; r.kin == nil {
			r.kin = new([]*group)
			c.kin[anyLine] = r.kin
		}
		*r.kin = append(*r.kin, r)
	}
	r.first = min(r.first, f.number)
	r.count++
	byNumber := func(a, b *failure) int { return cmp.Compare(a.number, b.number) }
	at, _ := slices.BinarySearchFunc(r.waiting, f, byNumber)
	if at < perGroup {
		r.waiting = slices.Insert(r.waiting, at, f)
		r.waiting = r.waiting[:min(len(r.waiting), perGroup)]
	}
}

// most returns how many failures of a group are investigated. It follows from the numbers of the
// first failures of groups, so that it does not depend on which of them was known first. The lock
// is held.
func (r *group) most() int {
	before := 0
	for _, other := range *r.kin {
		if other.first < r.first {
			before++
		}
	}
	switch {
	case before == 0:
		return perGroup
	case before <= otherLines:
		return 1
	}
	return 0
}

// eligible reports whether a failure of a group should be investigated. Once the time is over, one
// of each group is enough. The lock is held.
func (c *Campaign) eligible(r *group, over bool) bool {
	switch {
	case len(r.waiting) == 0 || r.taken >= r.most():
		return false
	case c.config.Orderly:
		// No failure is to come that would have been before it.
		return r.waiting[0].number < r.target.below || c.schedule.sessions() == 0 && c.schedule.over()
	}
	return !over || r.taken == 0
}

// affordable reports whether a failure may be investigated although there are worlds to run. The
// lock is held.
func (c *Campaign) affordable(r *group) bool {
	if r.taken == 0 {
		return c.investigating < max(c.config.Workers/2, 1) && c.used.looking()*firstShare <= c.used.all()
	}
	return c.investigating == 0 && c.used.looking()*moreShare < c.used.all()
}

// nextFailure returns the next failure to investigate, or nil. Over says that the time for worlds
// is over, and idle that there is nothing else to do.
func (c *Campaign) nextFailure(over, idle bool) (*group, *failure) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var best *group
	for _, r := range c.groupOrder {
		if c.eligible(r, over) && (over || idle || c.affordable(r)) && (best == nil || r.taken < best.taken) {
			best = r
		}
	}
	if best == nil {
		return nil, nil
	}
	f := best.waiting[0]
	best.waiting = best.waiting[1:]
	best.taken++
	c.investigating++
	return best, f
}

// investigate runs a failure twice in new processes. If both runs fail in the same way, it is
// minimized and kept.
func (c *Campaign) investigate(ctx context.Context, r *group, f *failure) {
	began, part := time.Now(), &c.used.Checking
	defer func() {
		c.use(part, began)
		c.mu.Lock()
		c.investigating--
		c.mu.Unlock()
	}()
	var twice [2]*worker.Answer
	again := worker.Request{Run: &worker.Run{Cases: []plan.Plan{f.plan}}}
	for i := range twice {
		a, how := c.ask(ctx, r.target, again, c.config.Patience)
		if ctx.Err() != nil {
			c.addAsFound(r, f)
			return
		}
		if a == nil {
			died := &worker.Failure{Property: "the process lives", Message: new(secrets.Set).Mask(how)}
			a = &worker.Answer{Outcome: worker.Outcome{Failure: died}}
		}
		twice[i] = a
	}
	switch {
	case f.answer.Divergence != "" || !alike(twice[0], twice[1]) || twice[0].Failure == nil:
		c.reportDivergence(ctx, r, f, twice)
	default:
		c.use(part, began)
		began, part = time.Now(), &c.used.Shrinking
		c.keep(ctx, r, f)
	}
}

// alike reports whether two runs of a case are the same, apart from what depends on the machine.
func alike(a, b *worker.Answer) bool {
	if a.Failure == nil || b.Failure == nil {
		return a.Failure == nil && b.Failure == nil && a.Schedule == b.Schedule && a.Events == b.Events
	}
	if a.Failure.Machine && b.Failure.Machine {
		return a.Failure.Property == b.Failure.Property
	}
	return a.Failure.Property == b.Failure.Property && a.Failure.Step == b.Failure.Step &&
		a.Failure.At == b.Failure.At && a.Schedule == b.Schedule && a.Events == b.Events
}

// reportDivergence reports a seed whose runs differ. Another process finds out where.
func (c *Campaign) reportDivergence(ctx context.Context, r *group, f *failure, twice [2]*worker.Answer) {
	text := f.answer.Divergence
	verify := worker.Request{Run: &worker.Run{Cases: []plan.Plan{f.plan}, Verify: true}}
	if a, _ := c.ask(ctx, r.target, verify, c.config.Patience); a != nil && a.Divergence != "" {
		text = a.Divergence
	}
	if text == "" {
		text = fmt.Sprintf("Seed 0x%x failed after other worlds of the same process: %s\n"+
			"In a new process it %s; in another it %s.\n"+
			"Two runs within one process are the same, so something outlives worlds, or reaches them from outside. "+
			"Config.Fresh runs each seed in a process of its own.",
			uint64(f.answer.Seed), f.answer.Failure.Title(), outcome(twice[0]), outcome(twice[1]))
	}
	found := asFound(r, f, text)
	found.Kind, found.Property, found.Site = findings.Nondeterminism, "", plan.Site{}
	c.keepFinding(r, f, found)
	c.config.Note(fmt.Sprintf("%s is not deterministic: seed 0x%x", r.target, uint64(f.answer.Seed)))
}

func outcome(a *worker.Answer) string {
	if a.Failure == nil {
		return "passes"
	}
	return "fails: " + a.Failure.Title()
}

// asFound returns a failure as it was found, with another message if that is not empty.
func asFound(r *group, f *failure, message string) *findings.Finding {
	out := &findings.Finding{
		Kind: findings.Property, Package: r.target.Package, Test: r.target.Test, Race: r.target.root.pkg.Race,
		Seed: f.answer.Seed, Schedule: f.answer.Schedule, Events: f.answer.Events, Steps: f.answer.Steps,
	}
	if x := f.answer.Failure; x != nil {
		out.Kind, out.Property, out.Message, out.Site = findings.KindOf(x.Ended), x.Property, x.Message, x.Site
		if out.Steps, out.At = x.Step, plan.Duration(x.At); x.Waits != nil && x.Site.Func == "" {
			out.Site = *x.Waits
		}
	} else {
		out.Kind, out.Message = findings.Nondeterminism, f.answer.Divergence
	}
	if message != "" {
		out.Message = new(secrets.Set).Mask(message) // it may hold what a worker has printed
	}
	if f.plan.Faults != nil || f.plan.Luck != 0 || f.plan.Redraw != 0 {
		text, err := json.Marshal(f.plan)
		if err != nil {
			panic(err) // it is ours
		}
		out.Message += fmt.Sprintf("\nThe seed alone does not show it. Put this plan into a failure file: %s", text)
	}
	return out
}

// keep has a failure minimized and kept.
func (c *Campaign) keep(ctx context.Context, r *group, f *failure) {
	var small *findings.Finding
	for again := true; again && small == nil && ctx.Err() == nil; {
		small, again = c.shrink(ctx, r, f)
	}
	if small == nil && ctx.Err() != nil {
		c.addAsFound(r, f)
		return
	}
	if small == nil {
		small = asFound(r, f, "")
	}
	c.keepFinding(r, f, small)
	if c.first(r) {
		c.config.Note(fmt.Sprintf("%s fails: %s", r.target, f.answer.Failure.Title()))
	}
}

// first reports whether nothing was said about failures of a group yet.
func (c *Campaign) first(r *group) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	first := !r.said
	r.said = true
	return first
}

// addAsFound adds a failure that there is no time to minimize, unless something like it was found already.
func (c *Campaign) addAsFound(r *group, f *failure) {
	c.mu.Lock()
	told := r.told()
	c.mu.Unlock()
	if c.first(r) && !told {
		c.keepFinding(r, f, asFound(r, f, ""))
	}
}

// shrink has a failure minimized, and returns the result. If that could not be written, it says
// whether to try again.
func (c *Campaign) shrink(ctx context.Context, r *group, f *failure) (small *findings.Finding, again bool) {
	// If there is no room in the folder, the second attempt is in a temporary one.
	first := c.store.failed() == nil
	dir, err := c.store.scratch()
	if err != nil {
		return nil, first
	}
	defer removeAll(dir)
	q := worker.Request{Keep: &worker.Keep{Case: f.plan, Dir: dir, Work: c.config.Work, Worlds: int(f.number) + 1}}
	// The work is counted in worlds, not in time. A busy machine takes longer.
	a, how := c.ask(ctx, r.target, q, c.config.Patience+10*c.config.Work)
	failed := func(why string) {
		c.config.Note(fmt.Sprintf("%s: seed 0x%x was not minimized: %s", r.target, uint64(f.answer.Seed), why))
	}
	switch {
	case ctx.Err() != nil:
	case a == nil || a.Kept == nil:
		failed(how)
	case !a.Kept.Repeats:
		failed("it fails in each new process, but not a second time in the same one; something outlives its world")
	case a.Kept.File == "":
		c.store.fail(errors.New(a.Kept.Trouble))
		return nil, first
	default:
		if a.Kept.Trouble != "" {
			c.store.fail(errors.New(a.Kept.Trouble))
		}
		in := func(name string) string { return filepath.Join(dir, name) }
		return c.store.move(in(a.Kept.File), in(a.Kept.Trace), in(a.Kept.Page)), false
	}
	return nil, false
}

// ask has a new process answer one request at a target, and starts others if processes are ended
// from outside. Without an answer it says how the last one ended.
func (c *Campaign) ask(
	ctx context.Context, t *target, q worker.Request, patience time.Duration,
) (a *worker.Answer, how string) {
	how = "it could not be started"
	for range MaxDeaths {
		p, err := c.start(t.root)
		if err != nil {
			how = err.Error()
			continue
		}
		a = c.askOne(ctx, p, t, q, patience)
		p.Kill("it has answered")
		if a != nil || ctx.Err() != nil {
			return a, ""
		}
		how = strings.TrimSpace(p.How() + "\n" + p.Said())
	}
	return nil, how
}

// askOne leads a process to a target and makes a request there.
func (c *Campaign) askOne(
	ctx context.Context, p *worker.Process, t *target, q worker.Request, patience time.Duration,
) *worker.Answer {
	tell, end := c.announce(t, &q)
	defer end()
	for {
		a, ok := p.Receive(ctx, patience)
		switch {
		case !ok:
			return nil
		case a.Progress != nil:
			tell(*a.Progress)
		case a.Hello == nil:
			return a
		case a.Hello.Test == t.Test && a.Hello.Call == t.Call:
			p.Send(q)
		default:
			p.Send(worker.Request{Leave: true})
		}
	}
}

// keepFinding keeps a finding. Its target gets more time if the bucket is new.
func (c *Campaign) keepFinding(r *group, f *failure, found *findings.Finding) {
	first := c.store.add(found)
	c.mu.Lock()
	defer c.mu.Unlock()
	r.buckets[found.Key().Text]++
	if first {
		c.schedule.learn(r.target.job, f.place)
	}
}

// told reports whether a failure of a group or its kin was kept. The lock is held.
func (r *group) told() bool {
	return slices.ContainsFunc(*r.kin, func(r *group) bool { return len(r.buckets) > 0 })
}

// countOthers adds the failures that were not investigated to the buckets of their group, in
// proportion to those that were. If none of the group was, that is to those of its kin.
func (c *Campaign) countOthers() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.groupOrder {
		buckets, kept := r.buckets, uint64(0)
		for _, n := range r.buckets {
			kept += n
		}
		left := r.count - kept
		if kept == 0 {
			buckets = make(map[string]uint64)
			for _, other := range *r.kin {
				for key, n := range other.buckets {
					buckets[key] += n
					kept += n
				}
			}
		}
		sum, given := uint64(0), uint64(0)
		for _, key := range slices.Sorted(maps.Keys(buckets)) {
			sum += buckets[key]
			c.store.count(key, int(left*sum/kept-given)) // the rest of a division goes to later keys
			given = left * sum / kept
		}
	}
}

// addUninvestigated reports a failure of each group that there was no time to investigate, unless
// one of its kin was.
func (c *Campaign) addUninvestigated() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.groupOrder {
		if len(r.waiting) > 0 && !r.told() {
			found := asFound(r, r.waiting[0], "")
			c.store.add(found)
			r.buckets[found.Key().Text]++
		}
	}
}

// Seen returns how many failures there were, and how many of them were investigated.
func (c *Campaign) Seen() (all uint64, looked int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.groupOrder {
		all += r.count
		looked += r.taken
	}
	return all, looked
}
