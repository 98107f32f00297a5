package runner

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A second run in the same process can't tell whether a world depends on that process. A failure file has to
// replay in another one, so each test repeats one of its worlds there.

// repeated has the top-level tests that have done so.
var repeated sync.Map

// repeatsElsewhere reports whether the world with this number is to be repeated in a new process.
//
// That process runs TestMain again, which may tear down what the tests of this one still need. So a package
// with a TestMain has to ask for it, by -sim.verify.
func (r *Runner) repeatsElsewhere(number int) bool {
	switch {
	case r.config.Fresh:
		return false // its second runs are in other processes anyway
	case r.options.Verify:
		return number == 0
	}
	return number == 1 && !hasTestMain()
}

var hasTestMain = sync.OnceValue(func() bool {
	pkg := link.Symbol(source.TestPackage())
	return kernel.HasFunction(pkg+".TestMain") || kernel.HasFunction(pkg+"_test.TestMain")
})

// repeatElsewhere runs a world that has passed in a new process, and compares the two runs. If the world has
// asked about the real process, or fails in the new one, a difference fails the test. Otherwise it comes from what the
// test has made before its worlds, such as a random key. Their verdicts hold for that key, so the user is only
// told, unless -sim.verify is set.
func (r *Runner) repeatElsewhere(here *pool.Outcome) {
	r.t.Helper()
	if here == nil || here.Served {
		return
	}
	top, _, _ := strings.Cut(r.t.Name(), "/")
	if _, done := repeated.LoadOrStore(top, true); done && !r.options.Verify {
		return
	}
	ctx, cancel := r.host.timeoutElsewhere()
	defer cancel()
	there := r.test.RunAlone(ctx, pool.Task{Case: here.Case, Options: worker.Options{Brief: true}})
	if there.Steps == 0 || there.Failure != nil && there.Failure.Machine || pool.Compare(there, here) == pool.Identical {
		return
	}
	seed := uint64(here.Seed)
	text := fmt.Sprintf("seed %s gives another world in a new process, so a failure of this test may not replay\n%s",
		options.FormatSeed(seed), r.differenceElsewhere(ctx, here.Case))
	if there.Failure != nil && !there.Died {
		text += "It passes in this process, but fails in the new one: " + report.Title(there.Failure) + "\n"
	} else if !here.Asked && !r.options.Verify {
		r.Warn(text + madeOutside)
		return
	}
	worker.Leave(worker.Note{Package: source.TestPackage(), Test: r.t.Name(), Seed: here.Seed})
	r.t.Fatalf("sim: %s is not deterministic: %s%sto see it again:\n%s -sim.verify",
		r.t.Name(), text, cmp.Or(report.Leaks(here), madeOutside+"\n"), r.command(seed, ""))
}

// madeOutside is the advice for a world that is the same in each run of one process, but not in another.
const madeOutside = "Two runs in one process are the same. So look for a value that is made outside of " +
	"the world and differs each time, such as a random key, the time or a temporary directory, " +
	"and make it in the world's function. If the test ranges over a map, give each entry a subtest."

// differenceElsewhere shows the first event in which a world differs between this process and a new one. It tries
// several, since one may be like this one by chance.
func (r *Runner) differenceElsewhere(ctx context.Context, c plan.Case) (text string) {
	recorded := pool.Task{Case: c, Options: worker.Options{Record: true}}
	ours := r.host.Run(recorded).Trace(trace.Meta{})
	for try := 0; try < 4 && text == ""; try++ {
		theirs := r.test.RunAlone(ctx, recorded).Trace(trace.Meta{})
		text = report.FirstEvents(ours, theirs, "this process:", "the new one: ")
	}
	return ours.Secrets.Mask(text)
}
