package campaign

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/failure/findings"
)

// binaries is a folder for what the tests build.
var binaries string

func TestMain(m *testing.M) {
	var err error
	if binaries, err = os.MkdirTemp("", "campaign-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	// What the tests build has these sources: the go command, which keeps results, is to know that
	// they matter.
	sources, _ := filepath.Glob(filepath.Join("..", "..", "..", "sim", "*.go"))
	engine, _ := filepath.Glob(filepath.Join("..", "..", "world", "engine", "*.go"))
	for _, name := range append(sources, engine...) {
		os.Stat(name)
	}
	code := m.Run()
	os.RemoveAll(binaries)
	os.Exit(code)
}

// worlds is the package of testdata, with all of its tests.
var worlds = sync.OnceValues(func() (*Package, error) {
	tc, err := toolchain.In(".")
	if err != nil {
		return nil, err
	}
	goCommand := func(args ...string) *exec.Cmd { return tc.Go("", args...) }
	all, err := Discover(goCommand, nil, []string{"./testdata/worlds"}, func(string) bool { return true })
	if err != nil {
		return nil, err
	}
	if len(all) != 1 {
		return nil, fmt.Errorf("%d packages; want 1", len(all))
	}
	return all[0], all[0].Build(func(args ...string) ([]byte, error) { return goCommand(args...).CombinedOutput() }, nil, binaries)
})

// of returns the package with some of its tests.
func of(t *testing.T, tests ...string) []*Package {
	t.Helper()
	p, err := worlds()
	if err != nil {
		t.Fatal(err)
	}
	some := *p
	some.Tests = tests
	return []*Package{&some}
}

// A run is a campaign that has run.
type run struct {
	*Campaign
	out   string
	tally *tally
	notes []string
	// until ends the campaign when it reports true.
	until func(Status) bool
	// stay is how long a worker stays at a test, if it is not 0.
	stay time.Duration
	// started is told of each worker.
	started func(pid int)
}

// start runs a campaign over so many worlds of each of some tests.
func start(t *testing.T, limit uint64, edit func(*Config, *run), tests ...string) *run {
	t.Helper()
	r := &run{out: t.TempDir(), tally: &tally{Local: Local{Limit: limit, Sharers: 2}, t: t}}
	var mu sync.Mutex
	config := Config{
		Packages: of(t, tests...), Workers: 2, Orderly: true, Seed: 1, Queue: r.tally, Out: r.out, Work: time.Second,
		Note: func(line string) {
			mu.Lock()
			defer mu.Unlock()
			r.notes = append(r.notes, line)
		},
	}
	if edit != nil {
		edit(&config, r)
	}
	c, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	r.Campaign = c
	c.started = r.started
	if r.stay > 0 {
		c.stay = r.stay
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	if r.until != nil {
		go func() {
			for ctx.Err() == nil && !r.until(c.Status()) {
				pause(ctx, tick)
			}
			cancel()
		}()
	}
	if err := c.Run(ctx); err != nil {
		t.Errorf("the campaign: %v", err)
	}
	if t.Failed() {
		t.Logf("notes:\n%s", strings.Join(r.notes, "\n"))
	}
	return r
}

// found returns what was found, a line a bucket.
func (r *run) found() []string {
	var out []string
	for _, b := range r.Found().Buckets() {
		f := b.Smallest[0]
		out = append(out, fmt.Sprintf("%s %s: %s: %v", f.Test, f.Kind, f.Title(), f.FaultKinds))
	}
	return out
}

func (r *run) wantFound(t *testing.T, want ...string) {
	t.Helper()
	if got := r.found(); !slices.Equal(got, want) {
		t.Errorf("found\n%s\nwant\n%s\nnotes:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"), strings.Join(r.notes, "\n"))
	}
}

func (r *run) wantNote(t *testing.T, parts ...string) {
	t.Helper()
	all := strings.Join(r.notes, "\n")
	for _, p := range parts {
		if strings.Count(all, p) != 1 {
			t.Errorf("want %q once in\n%s", p, all)
		}
	}
}

func TestDiscovery(t *testing.T) {
	p, err := worlds()
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"TestPasses", "TestBusy", "TestSevens", "TestEverywhere", "TestCrashes", "TestSubtests", "TestOutlives", "TestDies", "TestHungry", "TestGreedy", "TestHangs",
		"TestOfT", "TestNoWorld", "TestFailsBefore", "TestWaitsBefore", "TestPlantedAndFound", "TestPlantedAndRefused", "TestPlantedAndMissed",
		"TestPlantedAndExpected", "TestPlantedAndPanics", "TestFresh", "TestSometimes", "TestCalmStorm"}
	if !slices.Equal(p.Tests, want) {
		t.Errorf("tests %q; want %q", p.Tests, want)
	}
}

// The seeds of a campaign are those of go test with the same Config.Seed, and each can be run alone.
func TestSeedsAreThoseOfTests(t *testing.T) {
	r := start(t, 30, nil, "TestSevens")
	f := r.Found().Buckets()[0].Smallest[0]
	p := of(t)[0]
	cmd := exec.Command(p.Binary, "-test.run=^TestSevens$", fmt.Sprintf("-sim.seed=0x%x", uint64(f.Seed)), "-sim.dir=none")
	cmd.Dir = p.Dir
	if out, err := cmd.CombinedOutput(); err == nil || !strings.Contains(string(out), f.Title()) {
		t.Errorf("%v, of\n%s", err, out)
	}
}

func TestShards(t *testing.T) {
	all := make(map[uint64]int)
	for i := range 3 {
		r := start(t, 31, func(_ *Config, r *run) { r.tally.Shard.Index, r.tally.Shard.Count = i, 3 }, "TestPasses")
		for _, counted := range r.tally.counted {
			for n := range counted {
				all[n]++
			}
		}
	}
	for i := range uint64(31) {
		if all[i] != 1 {
			t.Errorf("world %d was run by %d shards", i, all[i])
		}
	}
	if len(all) != 31 {
		t.Errorf("%d worlds; want 31", len(all))
	}
}

// Subtests, and several calls in one test, are targets of their own; tests without worlds are left out.
func TestTargets(t *testing.T) {
	r := start(t, 12, func(c *Config, _ *run) {
		c.Wanted = func(test string, _ bool) bool { return test != "TestSubtests/one" }
	}, "TestSubtests", "TestNoWorld", "TestFailsBefore", "TestFresh")
	r.tally.want("TestSubtests/two", 1, upTo(12)...)
	r.tally.want("TestSubtests/two", 2, upTo(12)...)
	r.tally.want("TestFresh", 1, upTo(12)...)
	if len(r.tally.counted) != 3 {
		t.Errorf("targets: %v", r.tally.counted)
	}
	r.wantFound(t)
	r.wantNote(t, "TestFailsBefore is left out: it ended before it had a world: exit status 1", "something is missing")
}

// That nothing has failed does not speak for tests that had no world.
func TestUntested(t *testing.T) {
	r := start(t, 4, func(c *Config, _ *run) { c.Patience = 2 * time.Second }, "TestPasses", "TestNoWorld", "TestFailsBefore", "TestWaitsBefore")
	var got []string
	for _, u := range r.Untested() {
		got = append(got, fmt.Sprint(u.Test, " ", u.InOrder, " ", u.Why))
	}
	want := []string{
		"TestFailsBefore false it ended before it came to one: exit status 1", "TestNoWorld true it was skipped, or has none",
		"TestWaitsBefore false it has said nothing for 2s before its next world",
	}
	if !slices.Equal(got, want) {
		t.Errorf("untested are %q; want %q", got, want)
	}
	s, err := findings.ReadSummary(filepath.Join(r.out, findings.SummaryName))
	if err != nil || len(s.Untested) != len(want) {
		t.Errorf("the summary has %+v, %v", s, err)
	}
}

// What a test says of itself in other ways than by its world is no secret.
func TestFailuresOfT(t *testing.T) {
	r := start(t, 30, nil, "TestOfT")
	r.tally.want("TestOfT", 1, upTo(30)...)
	want := len(seedsWhere("TestOfT", 30, func(seed uint64) bool { return seed%7 == 0 }))
	if s := r.Status(); s.Failures != uint64(want) {
		t.Errorf("%d failures; want %d", s.Failures, want)
	}
}

// A failure that is not the seed's is nondeterminism.
func TestNondeterminism(t *testing.T) {
	r := start(t, 60, func(c *Config, _ *run) { c.Workers = 1 }, "TestOutlives")
	if w := r.Found().Worst(); w != findings.Nondeterminism {
		t.Errorf("worst finding %q; want %q: %q", w, findings.Nondeterminism, r.found())
	}
	for _, b := range r.Found().Buckets() {
		if f := b.Smallest[0]; f.Kind == findings.Property {
			t.Errorf("reported as a property: %+v", f)
		} else if !strings.Contains(f.Message, "outlives worlds") && !strings.Contains(f.Message, "is not deterministic") {
			t.Errorf("message %q", f.Message)
		}
	}
}

func TestPlanted(t *testing.T) {
	r := start(t, 4, nil, "TestPlantedAndFound", "TestPlantedAndMissed")
	r.wantFound(t, "TestPlantedAndFound property: the bug: []")
	if missed := r.Missed(); len(missed) != 1 || missed[0].Test != "TestPlantedAndMissed" {
		t.Errorf("missed %v", missed)
	}
}

// An interrupt ends a campaign with what it has found; what was run counts once.
func TestInterrupt(t *testing.T) {
	out := t.TempDir()
	l := &tally{Local: Local{}, t: t}
	ctx, cancel := context.WithCancel(context.Background())
	var once sync.Once
	c, err := New(Config{Packages: of(t, "TestSevens"), Workers: 2, Seed: 1, Queue: l, Out: out, Work: time.Second, For: time.Hour,
		Note: func(line string) {
			if strings.Contains(line, "fails: ") {
				once.Do(cancel)
			}
		}})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Run(ctx); err != nil {
		t.Errorf("the campaign: %v", err)
	}
	if c.Found().Len() == 0 {
		t.Error("nothing was found")
	}
	n := 0
	for _, counted := range l.counted {
		for i, times := range counted {
			if times != 1 {
				t.Errorf("world %d was counted %d times", i, times)
			}
			n++
		}
	}
	if s := c.Status(); s.Seeds != uint64(n) {
		t.Errorf("%d seeds; the ledger has %d", s.Seeds, n)
	}
	_, err = findings.ReadSummary(filepath.Join(out, findings.SummaryName))
	if err != nil {
		t.Error(err)
	}
}

// seedsWhere returns the numbers of a test's worlds whose seeds are so.
func seedsWhere(test string, n uint64, is func(seed uint64) bool) []uint64 {
	var out []uint64
	for i := range n {
		if is(seedOf(1, test, i)) {
			out = append(out, i)
		}
	}
	return out
}

// seedOf returns the seed of a test's world.
func seedOf(base uint64, test string, number uint64) uint64 {
	return prng.Worlds(base, test).Num(number).Uint64()
}
