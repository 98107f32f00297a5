package runner

import (
	"iter"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
	"github.com/terrella-go/terrella/internal/search"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/accept"
)

// A census is the [search.Source] that counts the values of the baseline's failures. It yields only
// the worlds in which it has met a check that the baseline does not know.
type census struct {
	*Runner
	// counts has the result for each file that was counted. It is nil for one that was cut short.
	counts map[string][]int
}

func (c *census) Planned() int        { return 0 }
func (c *census) Position(int) string { return "in the census of the baseline" }

func (c *census) Worlds(pool.Pool) iter.Seq[*pool.Outcome] {
	return func(yield func(*pool.Outcome) bool) {
		c.counts = make(map[string][]int)
		for _, file := range c.baseline.Files() {
			isDue := c.UpdatesBaseline() && c.faultlessLike(file) == file
			if c.limitOf(file).Census == nil && !isDue {
				continue
			}
			var met []*pool.Outcome
			c.counts[file], met = search.TakeCensus(pool.Serial(c.runAsItIs), failureOf(file))
			for _, o := range slices.DeleteFunc(met, c.isOfKnownCheck) {
				if !o.SpoilsProcess() {
					o = c.host.Run(pool.Task{Case: o.Case})
				}
				if !yield(o) {
					return
				}
			}
		}
	}
}

// runAsItIs runs a world with its known bugs, unless the test is out of time.
func (c *census) runAsItIs(t pool.Task) *pool.Outcome {
	if c.host.outOfTime() {
		return nil
	}
	t.Unaccept = true
	return c.host.Run(t)
}

func (c *census) isOfKnownCheck(o *pool.Outcome) bool {
	isKnown := func(file string) bool { return samebug.FailSameCheck(failureOf(file), o.Failure) }
	return !o.SpoilsProcess() && slices.ContainsFunc(c.baseline.Files(), isKnown)
}

func failureOf(file string) *results.Failure {
	f, _ := accept.Read(file) // was read already
	return results.FailureIn(f)
}

// report fails a test whose worlds have passed, if a known failure names more values than it did at
// the update.
func (c *census) report() {
	c.t.Helper()
	for _, file := range c.baseline.Files() {
		now, isCounted := c.counts[file]
		switch change := search.ChangeOf(c.limitOf(file).Census, now); {
		case !isCounted:
		case now == nil:
			c.t.Errorf("sim: %s: the search is incomplete: no time was left to count the values of the known "+
				"failure %s; raise -timeout", c.t.Name(), outside.Line(file))
		case change.IsGrowth():
			o := c.options
			o.Unaccept = file
			c.t.Errorf("sim: %s: the known failure %s has grown\n"+
				"Its check names more values than at the last update in %d of %d fixed worlds, and fewer in %d.\n"+
				"Either a second bug has the same symptom, or the known one strikes more often.\n"+
				"To accept that, update %s.\n"+
				"This world has gained the most:\n    %s",
				c.t.Name(), outside.Line(file), change.More, len(now), change.Fewer,
				filepath.ToSlash(c.baselineName()), c.commandWith(o, search.CensusSeed(change.Example), ""))
		}
	}
}
