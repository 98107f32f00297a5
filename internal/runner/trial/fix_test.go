package trial

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/faults"
	"github.com/terrella-go/terrella/internal/plan"
	"github.com/terrella-go/terrella/internal/results"
	"github.com/terrella-go/terrella/internal/runner/options"
	"github.com/terrella-go/terrella/internal/runner/variations"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/worker"
)

// The intervals are those of the literature: 5 of 10 is from 0.237 to 0.763 by Wilson, 0 of 100 at most 0.03.
func TestChance(t *testing.T) {
	for _, tt := range []struct {
		a, n      int
		low, high float64
	}{{0, 100, 0, 0.03}, {0, 2, 0, 1}, {5, 10, 0.237, 0.763}, {10, 10, 0.722, 1}} {
		if low, high := chance(tt.a, tt.n); math.Abs(low-tt.low) > 0.001 || math.Abs(high-tt.high) > 0.001 {
			t.Errorf("%d of %d: %.3f to %.3f, want %.3f to %.3f", tt.a, tt.n, low, high, tt.low, tt.high)
		}
	}
}

// The probabilities are those of drawing without putting back.
func TestAllBefore(t *testing.T) {
	for _, tt := range []struct {
		fails, of, later int
		want             float64
	}{{1, 1, 19, 0.05}, {2, 4, 1, 4. / 5 * 3 / 4}, {0, 24, 100, 1}, {8, 8, 0, 1}, {4, 4, 4, 1. / 70}} {
		if got := allBefore(plan.Rate{Fails: tt.fails, Of: tt.of}, tt.later); math.Abs(got-tt.want) > 1e-9 {
			t.Errorf("%+v: %v", tt, got)
		}
	}
}

// passedTrial returns a trial of a file in which so many runs of each variation have passed.
func passedTrial(runs int, rarity ...plan.Rate) *Trial {
	f := &kept{"x.json", &plan.File{Schema: plan.Schema, Property: "p", Found: plan.Found{Schedule: 1}, Rarity: rarity}}
	f.Versions = options.Versions()
	t := &Trial{file: f, Base: new(pool.Outcome), varier: new(variations.Varier)}
	for _, id := range []plan.Variation{plan.Schedules, plan.Events, plan.Seeds} {
		n := &tally{Variation: variations.Variation{ID: id}, Tally: worker.Tally{Runs: runs}, then: f.Rate(id), passed: runs}
		t.tallies = append(t.tallies, n)
	}
	t.plan()
	return t
}

// That all runs pass means something only if enough of them would have failed before.
func TestFixIsWorth(t *testing.T) {
	for _, tt := range []struct {
		rate       plan.Rate
		want       string
		verdict    worker.Verdict
		unfinished bool
	}{
		{plan.Rate{In: plan.Schedules, Fails: 8, Of: 12}, "the fix holds", worker.Passes, false},
		{plan.Rate{In: plan.Seeds, Fails: 1, Of: 24}, "--runs 456 would settle it", worker.Unclear, true},
		{plan.Rate{In: plan.Schedules, Of: 24}, "may be chance", worker.Unclear, false},
		{plan.Rate{}, "does not say how rare", worker.Passes, false},
	} {
		trial := passedTrial(100, tt.rate)
		v := trial.verified()
		got, holds := trial.DescribeFix("TestX", v), strings.Contains(tt.want, "fix holds")
		if strings.HasPrefix(got, "TestX no longer fails.\n") != (tt.verdict == worker.Passes) || !strings.Contains(got, tt.want) ||
			strings.Contains(got, "fix holds") != holds || v.Conclusive != holds {
			t.Errorf("%v: %s\nwant %q", tt.rate, got, tt.want)
		}
		if trial.Judge() != tt.verdict || trial.Unfinished() != tt.unfinished {
			t.Errorf("%v: the verdict is %s, and the test fails: %t", tt.rate, trial.Judge(), trial.Unfinished())
		}
		trial.tallies[1].Same = 2
		got = trial.DescribeFix("TestX", trial.verified())
		if !strings.HasPrefix(got, "TestX still fails: p") || strings.Contains(got, "fix holds") {
			t.Errorf("with failures: %s", got)
		}
	}
}

// Runs whose faults keep their times, or never meet their events, are no evidence for a fix.
func TestFaultsThatMissAreNoEvidence(t *testing.T) {
	trial := passedTrial(100, plan.Rate{In: plan.Schedules, Fails: 8, Of: 8}, plan.Rate{In: plan.Events, Fails: 8, Of: 9})
	if trial.Judge() != worker.Passes {
		t.Errorf("faults meet their events: %s", trial.Passing())
	}
	if trial.tallies[1].passed = 0; trial.Judge() != worker.Unclear || !trial.Unfinished() {
		t.Errorf("faults miss their events: %s", trial.Passing())
	}
}

// The few runs that a stack can afford are no proof, and the note says so. But they must not fail the test for ever.
func TestFailureOfAStackStaysAsARegressionTest(t *testing.T) {
	for name, base := range map[string]results.Outcome{
		"services": {Services: []results.Service{{Name: "api"}}}, "a real server": {RealStarts: 1}, "many steps": {Steps: 1e6},
	} {
		trial := passedTrial(5, plan.Rate{In: plan.Seeds, Fails: 1, Of: 24})
		trial.Base.Outcome = base
		note := trial.Passing()
		if trial.Unfinished() || trial.Judge() != worker.Unclear || !strings.Contains(note, "may still be there") ||
			!strings.Contains(note, "terrella verify x.json") || strings.Contains(note, "Delete") {
			t.Errorf("%s: the test fails: %t; the verdict is %s:\n%s", name, trial.Unfinished(), trial.Judge(), note)
		}
		if trial.late = true; !trial.Unfinished() || !strings.Contains(trial.Passing(), "-timeout") {
			t.Errorf("%s: the test passes although its time ran out:\n%s", name, trial.Passing())
		}
	}
}

// A failure is known again by its function, its line or its wording.
func TestFailuresAreKnownAfterEdits(t *testing.T) {
	f := &kept{File: &plan.File{Message: `key "a" is 12, not 0x3f`, Site: plan.Site{Func: "p.check.func1", File: "a.go", Line: 7}}}
	for _, tt := range []struct {
		failure results.Failure
		want    bool
	}{
		{results.Failure{Message: "wrong", Site: plan.Site{Func: "p.check.func2", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: "wrong", Site: plan.Site{Func: "p.audit", File: "a.go", Line: 7}}, true},
		{results.Failure{Message: `key "b c" is -3, not 0xab`, Site: plan.Site{Func: "p.audit", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: `key other is 1, not 2`, Site: plan.Site{Func: "p.audit", File: "b.go", Line: 9}}, true},
		{results.Failure{Message: "the disk is full", Site: plan.Site{Func: "p.audit", File: "a.go", Line: 9}}, false},
		{results.Failure{Property: "deadlock", Message: f.Message, Site: f.Site}, false},
	} {
		if got := f.is(&tt.failure); got != tt.want {
			t.Errorf("%+v: %t", tt.failure, got)
		}
	}
}

// The same program may compute something else on another platform, so runs that pass there show no fix.
func TestFailureOfAnotherPlatform(t *testing.T) {
	trial := passedTrial(100, plan.Rate{In: plan.Schedules, Fails: 8, Of: 12})
	trial.file.Versions.Platform = "plan9/386"
	v := trial.verified()
	if trial.Judge() != worker.Unclear || v.Conclusive || trial.Unfinished() {
		t.Errorf("the verdict is %s; it is conclusive: %t; the test fails: %t", trial.Judge(), v.Conclusive, trial.Unfinished())
	}
	texts := []string{trial.Passing(), trial.DescribeFix("TestX", v)}
	for _, property := range []string{"p", "another"} {
		trial.Base.Failure = &results.Failure{Property: property, Step: 7}
		texts = append(texts, trial.Changed())
	}
	for _, text := range texts {
		if !strings.Contains(text, "found on plan9/386 and this is "+options.Versions().Platform) || strings.Contains(text, "has changed") {
			t.Errorf("it should name both platforms, and claim no change:\n%s", text)
		}
	}
}

// fakeTest returns a file with one fault, and the worlds of a test whose runs each take so much work. The file's own fault
// does no harm any more, but the seeds fail for which broken is true.
func fakeTest(t *testing.T, rate plan.Rate, work time.Duration, broken func(seed uint64) bool) (Worlds, *options.File, plan.Case) {
	crash, err := faults.Parse("crash a at 1s for 1s")
	if err != nil {
		t.Fatal(err)
	}
	f := &options.File{Name: "x.json", File: &plan.File{
		Schema: plan.Schema, Property: "p", Found: plan.Found{Schedule: 1}, Rarity: []plan.Rate{rate}, Versions: options.Versions(),
	}}
	w := Worlds{Late: func() bool { return false }, Again: func(uint64) string { return "go test" }}
	w.Excuses = func(*pool.Outcome) bool { return false }
	w.Do = func(k pool.Task) *pool.Outcome {
		o := &pool.Outcome{Case: k.Case}
		for w.Test.Cost(o) < int64(work) {
			o.Steps += 1000
		}
		if !k.Given && broken(k.Seed) {
			o.Failure = &results.Failure{Property: "p"}
		}
		return o
	}
	return w, f, plan.Case{Seed: 1, Given: true, Faults: []faults.Fault{crash}}
}

// A real server is another build on another platform, so the failure has to be searched for again.
func TestFailureIsFoundAgainOnAnotherPlatform(t *testing.T) {
	w, f, c := fakeTest(t, plan.Rate{In: plan.Seeds, Fails: 1, Of: 2}, 0, func(uint64) bool { return true })
	f.Versions.Platform = "plan9/386"
	trial := New(w, f, c, false).Search()
	text := trial.Changed()
	if !trial.Judge().Fails() || !strings.Contains(text, "found on plan9/386") ||
		!strings.Contains(text, "a search has found the same failure: with new faults") ||
		!strings.Contains(text, "or another bug breaks the same check") {
		t.Errorf("after a search, the replay says: %s", text)
	}
	trial.Base.Failure = &results.Failure{Property: "p", Step: 7}
	if text := trial.Changed(); !strings.HasSuffix(text, "Its plan fails here in the same way") {
		t.Errorf("if the plan fails as it is, the replay says: %s", text)
	}
}

// The runs of a stack are so costly that a search can afford only one new seed. Yet verify passes no fix that go test fails.
func TestVerifyFindsWhatTheTestFinds(t *testing.T) {
	for _, tt := range []struct {
		name   string
		broken func(seed uint64) bool
		want   string
	}{
		{"each seed fails", func(uint64) bool { return true }, `with new faults and requests +1 of 1 fail`},
		{"a seed of the test fails", func(seed uint64) bool { return seed == 13 }, `own worlds +1 of 3 fail`},
		{"no seed fails", func(uint64) bool { return false }, `(?s)own worlds +0 of 4 fail.*the fix holds`},
	} {
		w, f, c := fakeTest(t, plan.Rate{In: plan.Schedules, Fails: 8, Of: 8}, trialWork/7, tt.broken)
		if retried := New(w, f, c, false).Search(); strings.Contains(retried.Changed(), "a file of its own") != tt.broken(c.Seed) {
			t.Errorf("%s, but the test says of the file: %s", tt.name, retried.Changed())
		}
		trial := New(w, f, c, false)
		v := trial.Verify(0, fourSeeds(w))
		text := trial.DescribeFix("TestX", v)
		if v.Conclusive == tt.broken(13) || trial.Judge().Fails() != tt.broken(13) ||
			!regexp.MustCompile(tt.want).MatchString(text) {
			t.Errorf("%s, but verify says:\n%s", tt.name, text)
		}
	}
}

// The first world has found this bug by luck, since only one in 200 fails.
func TestRateOfOneFailureIsNotTrusted(t *testing.T) {
	seeds := 0
	w, f, c := fakeTest(t, plan.Rate{In: plan.Seeds, Fails: 1, Of: 1}, 0, func(uint64) bool { seeds++; return seeds == 200 })
	if trial := New(w, f, c, false).Search(); !trial.Judge().Fails() {
		t.Errorf("after %d seeds: %s", seeds, trial.Passing())
	}
}

// fourSeeds returns the own worlds of a fake test.
func fourSeeds(w Worlds) Own {
	own := Own{Planned: func() int { return 4 }, Vacuous: func() []string { return nil }}
	own.Worlds = func(yield func(*pool.Outcome) bool) {
		for seed := uint64(11); seed <= 14; seed++ {
			if !yield(w.Do(pool.Task{Case: plan.Case{Seed: seed}})) {
				return
			}
		}
	}
	return own
}

func TestNoFixHoldsWhileTheTestFails(t *testing.T) {
	failing := func(property string) *pool.Outcome {
		return &pool.Outcome{Outcome: results.Outcome{Failure: &results.Failure{Property: property}}}
	}
	for what, tt := range map[string]struct {
		worlds  []*pool.Outcome
		saved   []func() *pool.Outcome
		vacuous []string
		edited  bool
		want    string
		files   int
	}{
		"two other bugs": {
			worlds: []*pool.Outcome{failing("q"), {}, failing("r"), failing("q")}, want: "own worlds +3 of 4", files: 2,
		},
		"an edited file":  {worlds: []*pool.Outcome{failing("q")}, edited: true, want: "own worlds +1 of 1", files: 1},
		"an accepted bug": {worlds: []*pool.Outcome{failing("accepted")}, want: "the fix holds"},
		"nondeterminism": {
			worlds: []*pool.Outcome{{Outcome: results.Outcome{Divergence: "runs differ"}}}, want: "runs differ",
		},
		"nothing was checked": {worlds: []*pool.Outcome{{}}, vacuous: []string{"no answer"}, want: "no answer"},
		"another saved failure": {
			saved: []func() *pool.Outcome{func() *pool.Outcome { return failing("q") }},
			want:  "saved failures +1 of 1", files: 1,
		},
	} {
		w, f, c := fakeTest(t, plan.Rate{In: plan.Schedules, Fails: 8, Of: 8}, 0, func(uint64) bool { return false })
		w.Excuses = func(o *pool.Outcome) bool { return o.Failure.Property == "accepted" }
		if tt.edited {
			f.PlanHash = 1
		}
		trial := New(w, f, c, false)
		v := trial.Verify(0, Own{
			Worlds: slices.Values(tt.worlds), Saved: tt.saved,
			Planned: func() int { return len(tt.worlds) },
			Vacuous: func() []string { return tt.vacuous },
		})
		text := trial.DescribeFix("TestX", v)
		if v.Failed() == (tt.want == "the fix holds") || len(trial.Failing()) != tt.files ||
			!regexp.MustCompile(tt.want).MatchString(text) {
			t.Errorf("with %s, verify saves %d runs and says:\n%s", what, len(trial.Failing()), text)
		}
	}
}

// The test insists on a request within its first second, and a variation may move the only one beyond that.
func TestVariationWithoutItsRequestsIsNoNewBug(t *testing.T) {
	for _, needsRequests := range []bool{true, false} {
		w, f, c := fakeTest(t, plan.Rate{In: plan.Schedules, Fails: 8, Of: 8}, 0, nil)
		c.Chosen, c.Ops = true, []plan.Op{{At: plan.Duration(time.Second)}}
		w.Do = func(k pool.Task) *pool.Outcome {
			o := &pool.Outcome{Case: k.Case}
			if k.Chosen && k.Ops == nil && needsRequests || k.Ops != nil && k.Ops[0].At > c.Ops[0].At {
				o.Failure = &results.Failure{Property: "q"}
			}
			return o
		}
		if other := New(w, f, c, false).Search().OtherBug(); (other == nil) != needsRequests {
			t.Errorf("a world without requests fails too: %v; the other bug is %+v", needsRequests, other)
		}
	}
}
