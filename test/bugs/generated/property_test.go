package generated

import (
	"flag"
	"fmt"
	"runtime"
	"testing"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
)

var (
	serviceCount = flag.Int("services", 0, "test this `number` of services instead of the fixed sample")
	firstSeed    = flag.Uint64("first", 1, "the `seed` of the first of those services")
)

// sample has the seeds of a plain go test, chosen to be cheap and to differ from each other. Under -short only the
// first shortSampleLen run.
var sample = []uint64{
	72,  // a retry that is not idempotent, with a list of errors
	31,  // a double spend
	77,  // a date that is not extended
	52,  // a lost update, and a request that needs a response
	306, // a job for rows that are due after two weeks
	19,  // a flaw in recovery code, which needs two faults
	13,  // a cursor that skips the rest of a batch

	50115, // a job on the clock, which does the work of the setup before the start in only some references
	50422, // the same with two rows of the setup
	50294, // the final request's row becomes due days later

	400042, // a date that is extended twice, in an object whose names are ids, beside random samples
	400102, // short ids as names, of which only some have digits alone
	400627, // a job at midnight, which only some variations reach in the scenario of an earlier job
	400655, // another client's id, with short ids as the keys of hashes in Redis
	400734, // two requests that are in time for one round of a job, with all data in one document
}

const shortSampleLen = 2

func seeds() []uint64 {
	if *serviceCount > 0 {
		var seeds []uint64
		for i := range uint64(*serviceCount) {
			seeds = append(seeds, *firstSeed+i)
		}
		return seeds
	}
	if testing.Short() {
		return sample[:shortSampleLen]
	}
	return sample
}

// A verdict says whether Serial has judged one form of a service rightly.
type verdict string

const (
	notRun     verdict = "not run" // left out by -run
	passed     verdict = "passed"
	falseAlarm verdict = "FALSE ALARM"
	caught     verdict = "caught"
	missed     verdict = "MISSED" // or reported with a property that does not fit
)

func TestServices(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	counts := map[verdict]int{}
	for _, seed := range seeds() {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			d, f := generate(seed)
			if _, err := installed.Redis(); err != nil && d.layout.isInRedis() {
				t.Skip(err)
			}
			t.Logf("design: %v; flaw: %s", d, f.name)
			correct := testCorrect(t, d)
			flawed := testFlawed(t, d, f)
			counts[correct]++
			counts[flawed]++
			printProgress("seed %d: correct: %s; flawed: %s (%s); %v\n", seed, correct, flawed, f.name, d)
		})
	}
	printProgress("correct services: %d passed, %d failed; flaws: %d caught, %d missed or misreported\n",
		counts[passed], counts[falseAlarm], counts[caught], counts[missed])
}

func testCorrect(t *testing.T, d *design) verdict {
	v := notRun
	ok := t.Run("correct", func(t *testing.T) {
		v = passed
		sim.Config{Start: d.start}.Test(t, d.world(flaw{}))
	})
	if !ok {
		return falseAlarm
	}
	return v
}

func testFlawed(t *testing.T, d *design, f flaw) verdict {
	v := notRun
	ok := t.Run("flawed", func(t *testing.T) {
		v = caught
		sim.Config{Start: d.start, Planted: true, Expect: f.pattern()}.Test(t, d.world(f))
	})
	if !ok {
		return missed
	}
	return v
}

// printProgress prints only in a run with -services.
func printProgress(format string, args ...any) {
	if *serviceCount > 0 {
		fmt.Printf(format, args...)
	}
}
