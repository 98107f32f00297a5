package explore

// This file chooses the requests for workload.Serial.

import (
	"cmp"
	"slices"
)

const (
	// The worlds of a sweep grow with the square of its requests, so a test gets only a few, apart from the user's own.
	maxWrites, maxReads = 5, 3
	// maxWorlds limits the dry runs, so that an answer is tried within seconds.
	maxWorlds = 32
	// maxFurtherWrites limits the recorded writes for routes that the test has already. They come on top of the others.
	maxFurtherWrites = 3
)

// A chooser works with what an authenticated client has found.
type chooser struct {
	*explorer
	worlds Worlds
	used   int // worlds
	// prepared has the steps of the log that the test takes after the opening.
	prepared []Step
	// dryRuns has the latest dry run of each write, by its order.
	dryRuns map[int]dryRunResult
	// lacksRoom has the orders of the writes that are left out only because of a limit.
	lacksRoom map[int]bool
}

// choose returns the setup and the requests of the test. There are none unless a write has an effect that shows.
func (c *chooser) choose() (setup []Step, chosen []Request) {
	writes := c.chooseWrites()
	var reads []Request
	chosen = c.listOf(writes)
	for _, r := range writes {
		reads = append(reads, c.dryRuns[r.order].reads...)
	}
	slices.SortStableFunc(reads, func(a, b Request) int { return cmp.Compare(b.Source, a.Source) })
	for _, r := range writes { // these have nothing else to show for them
		if shown := c.dryRuns[r.order]; shown.reads != nil && shown.write.Changes.Tables == nil {
			chosen = withRequests(chosen, shown.reads[0])
		}
	}
	for _, r := range reads {
		if r.Source == Answer || len(chosen)-len(c.listOf(writes)) < maxReads {
			chosen = withRequests(chosen, r)
		}
	}
	for i, r := range chosen {
		if hasOrder(c.prepared, r.order) {
			chosen[i].Name = "" // the others refer to that of the setup
		}
	}
	return c.setupWith(c.prepared), chosen
}

// chooseWrites first takes one write for each route. It then adds further recorded writes for these routes, since some
// races need two different requests, such as orders for two products.
func (c *chooser) chooseWrites() (writes []Request) {
	c.dryRuns = make(map[int]dryRunResult)
	c.lacksRoom = make(map[int]bool)
	var further []Request
	for _, r := range c.candidates() {
		size := len(c.listOf(append(writes, r)))
		addsRequests := size > len(c.listOf(writes))
		isFull := writes != nil && size > maxWrites && addsRequests
		sameRoute := func(o Request) bool { return o.key() == r.key() }
		isCovered := slices.ContainsFunc(writes, sameRoute)
		switch {
		case r.Source == Recorded && isCovered:
			further = append(further, r)
		case r.Source != Answer && (isFull || isCovered || c.used >= maxWorlds):
			c.lacksRoom[r.order] = true
		case r.Changes.Tables != nil && !addsRequests: // it had its dry run as the producer for another
			writes = append(writes, r)
		case c.makeWork(r, writes):
			writes = append(writes, r)
		}
	}
	return c.withFurtherWrites(writes, further)
}

// withFurtherWrites adds the first of further that differ from writes, and that work.
func (c *chooser) withFurtherWrites(writes, further []Request) []Request {
	limit := len(writes) + maxFurtherWrites
	worldLimit := c.used + maxWorlds/2
	for _, r := range further {
		switch {
		case slices.ContainsFunc(c.listOf(writes), func(o Request) bool { return isSameRequest(o, r) }):
		case len(writes) >= limit || c.used >= worldLimit:
			c.lacksRoom[r.order] = true
		case c.makeWork(r, writes):
			writes = append(writes, r)
		}
	}
	return writes
}

// candidates returns the writes that are worth a dry run. The user's come first, then those that write in most
// places, and of these the ones that need most other resources.
func (c *chooser) candidates() []Request {
	found := slices.DeleteFunc(c.answered(), func(r Request) bool {
		return !r.Writes() || c.session.onlyLogsIn(r) || !c.mayShow(r)
	})
	slices.SortStableFunc(found, func(a, b Request) int {
		return cmp.Or(cmp.Compare(max(b.Source, Example), max(a.Source, Example)),
			b.Changes.places()-a.Changes.places(), len(c.producersOf(b, nil))-len(c.producersOf(a, nil)))
	})
	return found
}

// mayShow reports whether a write may have an effect that is worth a comparison. What a system with tables keeps
// elsewhere is often meant to be lost, like the progress of a job. So that counts only if it can be read back by an id.
func (c *chooser) mayShow(r Request) bool {
	switch {
	case r.Changes.Tables != nil, r.Source == Answer:
		return true
	case c.written[r.key()]: // another request for its route does more
		return false
	case r.Source == Recorded:
		return true
	case len(c.written) == 0:
		return c.reads() != nil || r.Changes.Servers != nil
	}
	return slices.ContainsFunc(c.reads(), func(read Request) bool { return slices.Contains(read.needs(), r.Name) })
}

// reads returns the GET requests that were accepted.
func (c *chooser) reads() (all []Request) {
	for _, l := range c.leads {
		same := func(r Request) bool { return shapeOf(r.pattern) == shapeOf(l.best.pattern) }
		isWanted := l.Source == Answer || !slices.ContainsFunc(all, same)
		if isWanted && l.best.onlyReads() && l.best.Accepted() {
			all = append(all, l.best)
		}
	}
	return all
}

// listOf returns some writes, each after the requests that it refers to.
func (c *chooser) listOf(writes []Request) (list []Request) {
	for _, r := range writes {
		list = withRequests(withRequests(list, c.producersOf(r, c.prepared)...), r)
	}
	return list
}

// producersOf returns the requests of the log that r refers to, directly or not, apart from the steps in sent.
func (e *explorer) producersOf(r Request, sent []Step) (all []Request) {
	direct := e.graph.Resolve(r.needs())
	if r.order > 0 {
		direct = e.graph.Producers(r.order - 1)
	}
	for _, index := range e.graph.WithProducers(direct, indexesOf(sent)) {
		all = withRequests(all, e.log[index].Request)
	}
	return all
}

// indexesOf returns the places of some steps in the log and in its graph.
func indexesOf(steps []Step) (indexes []int) {
	for _, s := range steps {
		indexes = append(indexes, s.order-1)
	}
	return indexes
}

// withRequests appends the requests in more that list does not have yet.
func withRequests(list []Request, more ...Request) []Request {
	for _, r := range more {
		same := func(o Request) bool { return o.Server == r.Server && o.String() == r.String() }
		if !slices.ContainsFunc(list, same) {
			list = append(list, r)
		}
	}
	return list
}

func hasOrder(steps []Step, order int) bool {
	return slices.ContainsFunc(steps, func(s Step) bool { return s.order == order })
}

// setupWith returns the opening, and then some steps of the log as they were sent.
func (c *chooser) setupWith(steps []Step) []Step {
	setup := slices.Clone(c.opening)
	for _, s := range steps {
		if s.Method != "" {
			s.Request = s.fixed()
		}
		setup = append(setup, s)
	}
	return setup
}

// makeWork reports whether a write can be in the test. If it needs earlier steps of the log, it adds those to the
// setup, unless that spoils a write which is chosen already.
func (c *chooser) makeWork(r Request, chosen []Request) bool {
	alone := c.dryRun(r, c.prepared)
	c.dryRuns[r.order] = alone
	if alone.write.Accepted() && len(alone.write.Changes.Tables) >= len(r.Changes.Tables) {
		return alone.works()
	}
	steps, with := c.fewestSteps(r, alone)
	if steps == nil {
		return alone.works()
	}
	for _, other := range chosen {
		if again := c.dryRun(other, steps); !again.works() || c.dryRuns[other.order].betterThan(again) {
			return alone.works()
		}
	}
	if r.Source < Recorded && c.usesUp(steps, len(with.write.Changes.Tables)) {
		return alone.works()
	}
	c.prepared, c.dryRuns[r.order] = steps, with
	return true
}

// usesUp reports whether a setup has a new write that works only once, and changes at least so many tables. The test
// could not check that write.
func (c *chooser) usesUp(steps []Step, tables int) bool {
	return slices.ContainsFunc(steps, func(s Step) bool {
		matters := len(s.Changes.Tables) >= max(tables, 1) && !hasOrder(c.prepared, s.order)
		return matters && !s.varies() && !c.dryRun(s.Request, steps).works()
	})
}

// fewestSteps returns steps of the log after which a write does better than alone, or nil. It begins with all that came
// before the write, and leaves out ever smaller parts of them.
func (c *chooser) fewestSteps(r Request, alone dryRunResult) ([]Step, dryRunResult) {
	earlier := c.log[:r.order-1]
	if len(earlier) == 0 {
		return nil, alone
	}
	best := c.dryRun(r, c.completed(earlier))
	if !best.betterThan(alone) {
		return nil, alone
	}
	// A write most often needs those that have changed its own tables, as an order needs a delivery of its goods.
	related := slices.DeleteFunc(slices.Clone(earlier), func(s Step) bool {
		isShared := func(table string) bool { return slices.Contains(r.Changes.Tables, table) }
		return s.SQL == "" && !slices.ContainsFunc(s.Changes.Tables, isShared)
	})
	if len(related) > 0 && len(related) < len(earlier) {
		if with := c.dryRun(r, c.completed(related)); !best.betterThan(with) {
			earlier, best = related, with
		}
	}
	for size := len(earlier); size > 1; {
		size = (size + 1) / 2
		for from := 0; from < len(earlier) && len(earlier) > 1 && c.used < maxWorlds; {
			fewer := slices.Delete(slices.Clone(earlier), from, min(from+size, len(earlier)))
			if len(c.completed(fewer)) == len(c.completed(earlier)) {
				earlier = fewer
			} else if without := c.dryRun(r, c.completed(fewer)); best.betterThan(without) {
				from += size
			} else {
				earlier, best = fewer, without
			}
		}
	}
	return c.completed(earlier), best
}

// completed returns some steps together with the prepared steps and the producers of both, in the order of the log.
func (c *chooser) completed(steps []Step) (all []Step) {
	for _, index := range c.graph.WithProducers(indexesOf(slices.Concat(c.prepared, steps)), nil) {
		all = append(all, c.log[index])
	}
	return all
}
