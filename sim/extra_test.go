package sim_test

import (
	"regexp"
	"strings"
	"testing"
)

func TestCheapTestGetsMoreWorlds(t *testing.T) {
	position := func(args ...string) string {
		args = append(args, "-test.run=^TestOneInAThousand$", "-test.short=false", "-sim.shrinktime=0")
		out, _ := replayPlanted(t, nil, args...)
		return regexp.MustCompile(`failed at seed .*`).FindString(out)
	}
	alone, inWorkers := position(), position("-sim.parallel=2")
	if !regexp.MustCompile(` of \d{4}\)`).MatchString(alone) || inWorkers != alone {
		t.Errorf("it has %q, and in two workers %q; want the same one of thousands of worlds", alone, inWorkers)
	}
}

func TestSweepOfNothingFails(t *testing.T) {
	out, code := replayPlanted(t, nil, "-test.v", "-test.run=^TestPass$", "-sim.sweep=only")
	if wantAll(t, out, "TestPass: 0 seeds, ", "the sweep has tried nothing"); code != 1 {
		t.Errorf("exit code %d; want 1", code)
	}
}

func TestNumberOfWorldsIsKept(t *testing.T) {
	for args, want := range map[string]string{
		"-test.run=^TestPass$ -test.short":  "TestPass: 32 seeds, ",
		"-test.run=^TestPass$ -sim.runs=40": "TestPass: 40 seeds, ",
	} {
		out, code := replayPlanted(t, nil, strings.Fields("-test.v -test.short=false "+args)...)
		if code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d; want 0, and %q in\n%s", args, code, want, out)
		}
	}
}

func TestTableThatIsOnlyReadGetsMoreWorlds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs hundreds of worlds")
	}
	out, code := replayPlanted(t, nil, "-test.v", "-test.short=false", "-test.run=^TestReadsItsTable$")
	if code != 0 || !regexp.MustCompile(`TestReadsItsTable: \d{3,} seeds`).MatchString(out) {
		t.Errorf("exit code %d; want 0, and hundreds of seeds in\n%s", code, out)
	}
}

func TestLossOfExtraWorldsNeedsNoVerboseFlag(t *testing.T) {
	for test, want := range map[string]string{
		"TestCountsItsWorlds":  "since it could notice more: its worlds share the variable seeds",
		"TestCountsRareWorlds": "since it could notice more: its worlds share the variable rare",
	} {
		out, code := replayPlanted(t, nil, "-test.short=false", "-test.run=^"+test+"$")
		if code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d; want 0, and %q in\n%s", test, code, want, out)
		}
	}
}

func TestMessageComesAfterTheSecondRun(t *testing.T) {
	out, _ := replayPlanted(t, nil, "-test.run=^TestFailsInItsFirstWorld$")
	before, after, _ := strings.Cut(out, "nothing adds up")
	if strings.Count(before, "one more run") != 2 || !strings.Contains(after, "one more run") {
		t.Errorf("want the message after two runs, and before the others:\n%s", out)
	}
}

func TestExtraWorldsKeepNoTestFromEnding(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it uses up the limits of real time")
	}
	out, code := replayPlanted(t, nil, "-test.v", "-test.short=false", "-test.run=^TestPass$", "-test.count=50",
		"-test.timeout=20s")
	if want := "the later tests after 32, because of -timeout"; code != 0 || !strings.Contains(out, want) {
		t.Errorf("exit code %d; want 0, and %q in\n%s", code, want, out)
	}
}

// These worlds have few steps, by which each test would get thousands of them.
func TestWorldsThatComputeAreFewer(t *testing.T) {
	if testing.Short() {
		t.Skip("long: each test computes for seconds")
	}
	seeds := regexp.MustCompile(`TestComputes\w+: \d{2,3} seeds, .*`)
	timing := regexp.MustCompile(` in real \S+`)
	run := func(env ...string) string {
		out, _ := replayPlanted(t, env, "-test.v", "-test.short=false", "-test.run=^TestComputes")
		summaries := seeds.FindAllString(out, -1)
		if len(summaries) != 4 {
			t.Fatalf("want four tests with fewer than 1000 seeds in\n%s", out)
		}
		return timing.ReplaceAllString(strings.Join(summaries, "\n"), "")
	}
	if usual, slow := run(), run("GOGC=1", "GOMAXPROCS=1"); usual != slow {
		t.Errorf("the tests have run\n%s\nbut in a slow process\n%s", usual, slow)
	}
}
