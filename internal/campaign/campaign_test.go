package campaign

import (
	"context"
	"fmt"
	"math/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/campaign/findings"
	"github.com/terrella-go/terrella/internal/toolchain"
	"github.com/terrella-go/terrella/internal/worker"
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
	sources, _ := filepath.Glob(filepath.Join("..", "..", "sim", "*.go"))
	for _, name := range sources {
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

// Failures are put into buckets, made smaller, and kept, and what is kept fails again.
func TestFailuresAreKept(t *testing.T) {
	r := start(t, 60, nil, "TestPasses", "TestSevens", "TestCrashes")
	for _, test := range []string{"TestPasses", "TestSevens", "TestCrashes"} {
		r.tally.want(test, 1, upTo(60)...)
	}
	if s := r.Status(); s.Seeds != 180 || s.Deaths != 0 {
		t.Errorf("status %+v", s)
	}
	// Those that were only counted are in the buckets of their kind, and in the summary.
	n := 0
	for _, b := range r.Found().Buckets() {
		n += b.Count
	}
	if uint64(n) != r.Status().Failures {
		t.Errorf("%d failures in buckets; want %d", n, r.Status().Failures)
	}
	r.wantFound(t,
		"TestCrashes property: never starts again: [stop]",
		"TestSevens property: not divisible by fourteen: []",
		"TestSevens property: not divisible by seven: []")
	kept := 0
	for _, b := range r.Found().Buckets() {
		for _, f := range b.Smallest {
			again, err := findings.Read(f.File)
			if err != nil || again.Trace == "" || again.Picture == "" {
				t.Errorf("%s: %v, %+v", f.File, err, again)
				continue
			}
			kept++
			if f.Test == "TestCrashes" && f.Faults != 1 {
				t.Errorf("%s has %d faults; want 1", f.File, f.Faults)
			}
		}
		out, code := replay(t, b.Smallest[0])
		if code != 1 || !strings.Contains(out, "the run is the same as when it was found") {
			t.Errorf("%s: exit code %d, of\n%s", b.Smallest[0].File, code, out)
		}
	}
	checkFiles(t, r.out, kept)
	summary, err := findings.ReadSummary(filepath.Join(r.out, findings.SummaryName))
	if err != nil || len(summary.Ran) != 3 || summary.Ran[0].Seeds != 60 || len(summary.Findings) != 0 {
		t.Fatalf("summary %+v, %v", summary, err)
	}
	all := kept
	for _, more := range summary.Counted {
		all += more.Failures
	}
	if uint64(all) != r.Status().Failures || all == kept {
		t.Errorf("%d failures have files, and with those that were counted there are %d; want %d", kept, all, r.Status().Failures)
	}
}

// checkWhole checks that a folder holds so many failure files, that each can be read, and that
// nothing was left half done.
func checkWhole(t *testing.T, dir string, failures int) {
	t.Helper()
	files := 0
	filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		switch {
		case err != nil:
			t.Error(err)
		case strings.HasPrefix(d.Name(), "."):
			t.Errorf("%s was left", path)
		case d.Name() == findings.SummaryName:
			if _, err := findings.ReadSummary(path); err != nil {
				t.Error(err)
			}
		case filepath.Ext(path) == ".json":
			files++
			if _, err := findings.Read(path); err != nil {
				t.Error(err)
			}
		}
		return nil
	})
	if files != failures {
		t.Errorf("%d failure files; want %d", files, failures)
	}
}

// replay runs a failure file in the package's test binary.
func replay(t *testing.T, f *findings.Finding) (string, int) {
	t.Helper()
	p := of(t)[0]
	cmd := exec.Command(p.Binary, "-test.run=^"+f.Test+"$", "-sim.replay="+f.File)
	cmd.Dir = p.Dir
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// checkFiles checks that in a folder there are so many failures with a trace and a page each, and
// nothing that was left half done.
func checkFiles(t *testing.T, dir string, failures int) {
	t.Helper()
	count := make(map[string]int)
	filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			t.Error(err)
		} else if strings.HasPrefix(d.Name(), ".") {
			t.Errorf("%s was left", path)
		} else if !d.IsDir() && d.Name() != findings.SummaryName {
			count[filepath.Ext(path)]++
		}
		return nil
	})
	for _, ext := range []string{".json", ".trace", ".html"} {
		if count[ext] != failures {
			t.Errorf("%d files are called %s; want %d", count[ext], ext, failures)
		}
	}
}

// Of a test that fails in ten ways one failure of each is investigated, and the others are counted.
func TestFailuresEverywhere(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs a campaign")
	}
	r := start(t, 200, nil, "TestEverywhere")
	failures := r.Status().Failures
	if all, looked := r.Seen(); looked != 10 || all != failures || all < 100 {
		t.Errorf("%d of %d failures were investigated; want %d of %d", looked, all, 10, failures)
	}
	buckets, counted := r.Found().Buckets(), uint64(0)
	for _, b := range buckets {
		counted += uint64(b.Count)
	}
	if len(buckets) != 10 || counted != failures {
		t.Errorf("%d buckets have %d failures; want one for each check, and %d", len(buckets), counted, failures)
	}
}

// What is found depends on the seeds alone.
func TestSameSeedsSameFindings(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it minimizes the failures of two campaigns")
	}
	files := func(workers int) string {
		r := start(t, 40, func(c *Config, r *run) { c.Workers = workers; r.tally.Sharers = uint64(workers) }, "TestSevens", "TestEverywhere")
		var text strings.Builder
		for _, b := range r.Found().Buckets() {
			for _, f := range b.Smallest {
				for _, name := range []string{f.File, f.Trace, f.Picture} {
					data, err := os.ReadFile(name)
					if err != nil {
						t.Fatal(err)
					}
					text.Write(data)
				}
			}
		}
		return text.String()
	}
	if one, three := files(1), files(3); one != three || one == "" {
		t.Errorf("the files of one worker, %d bytes, are not those of three, %d bytes", len(one), len(three))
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

// Workers are killed again and again, and each seed counts once all the same.
func TestKilledWorkers(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts many workers")
	}
	var mu sync.Mutex
	var alive []int
	leases, kills := 0, 0
	spared := make(map[uint64]bool) // chunks whose worker must live, for two have died on their world
	r := start(t, 400, func(c *Config, r *run) {
		r.started = func(pid int) {
			mu.Lock()
			defer mu.Unlock()
			alive = append(alive, pid)
		}
		random := rand.New(rand.NewSource(1))
		r.tally.leased = func(chunk *Chunk) {
			mu.Lock()
			defer mu.Unlock()
			if chunk.Deaths == MaxDeaths-1 {
				spared[chunk.ID] = true
			}
			if leases++; leases%5 == 0 {
				delay := time.Duration(random.Intn(20)) * time.Millisecond
				time.AfterFunc(delay, func() {
					mu.Lock()
					defer mu.Unlock()
					if len(spared) > 0 {
						return
					}
					for _, pid := range alive {
						if p, err := os.FindProcess(pid); err == nil && p.Kill() == nil {
							kills++
						}
					}
					alive = nil
				})
			}
		}
		r.tally.ended = func(chunk *Chunk) {
			mu.Lock()
			defer mu.Unlock()
			delete(spared, chunk.ID)
		}
	}, "TestPasses", "TestSevens")
	if mu.Lock(); kills == 0 {
		t.Error("no worker was killed")
	}
	mu.Unlock()
	for _, test := range []string{"TestPasses", "TestSevens"} {
		r.tally.want(test, 1, upTo(400)...)
	}
	if s := r.Status(); s.Seeds != 800 {
		t.Errorf("status %+v", s)
	}
}

// A world that its worker never survives is reported, and no other suffers.
func TestDeadlyWorlds(t *testing.T) {
	r := start(t, 30, nil, "TestDies")
	deadly := seedsWhere("TestDies", 30, func(seed uint64) bool { return seed%9 == 0 })
	if len(deadly) == 0 {
		t.Fatalf("%d deadly worlds of 30; the test wants some", len(deadly))
	}
	r.tally.want("TestDies", 1, slices.DeleteFunc(upTo(30), func(n uint64) bool { return slices.Contains(deadly, n) })...)
	s := r.Status()
	if s.Seeds != 30 || s.Failures != uint64(len(deadly)) || s.Deaths != MaxDeaths*len(deadly) {
		t.Errorf("%d deadly worlds; status %+v", len(deadly), s)
	}
	r.wantFound(t, "TestDies crash: the process lives: []")
	if m := r.Found().Buckets()[0].Smallest[0].Message; !strings.Contains(m, "signal: killed") {
		t.Errorf("message %q", m)
	}
}

// A worker that has too much memory is replaced, which no world is blamed for.
func TestMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("long: its workers fill their memory")
	}
	r := start(t, 40, func(c *Config, r *run) { c.Memory, r.stay = 200<<20, time.Hour }, "TestHungry")
	r.tally.want("TestHungry", 1, upTo(40)...)
	r.wantFound(t)
	if s := r.Status(); s.Deaths == 0 {
		t.Error("no worker was replaced: each world takes 40 MiB more, and a worker may have 200")
	}
}

// A world that takes too much memory by itself has ended its worker. A world that found the memory of
// others there has not.
func TestMemoryOfOthers(t *testing.T) {
	for test, want := range map[string]bool{"TestHungry": false, "TestGreedy": true} {
		pkg := of(t, test)[0]
		program := worker.Program{Binary: pkg.Binary, Dir: pkg.Dir, Memory: 200 << 20, Config: worker.Config{Base: 1}}
		p, err := program.Start("^" + test + "$")
		if err != nil {
			t.Fatal(err)
		}
		p.Receive(t.Context(), 0) // it is there
		greedy := uint64(0)
		for seedOf(1, test, greedy)%5 != 0 {
			greedy++
		}
		p.Send(worker.Request{Run: &worker.Run{First: greedy, Stride: 1, Count: 100}})
		for ok := true; ok; {
			_, ok = p.Receive(t.Context(), 0)
		}
		p.Wait()
		if p.Died() != want || !strings.Contains(p.How(), "more than the 200 MiB that a worker may have") {
			t.Errorf("%s: died is %t; want %t: %s", test, p.Died(), want, p.How())
		}
	}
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

func TestHangingWorlds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: waits for the worlds that hang")
	}
	r := start(t, 4, func(c *Config, _ *run) { c.Patience = 2 * time.Second }, "TestHangs")
	hanging := seedsWhere("TestHangs", 4, func(seed uint64) bool { return seed%5 == 0 })
	if len(hanging) != 1 {
		t.Fatalf("%d worlds of 4 hang; the test wants one", len(hanging))
	}
	r.wantFound(t, "TestHangs crash: the process lives: []")
	if m := r.Found().Buckets()[0].Smallest[0].Message; !strings.Contains(m, "it has said nothing for 2s") {
		t.Errorf("message %q", m)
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

// Where files can't be saved there is one message, and the campaign goes on and tells the seeds.
func TestNowhereToKeep(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs a campaign")
	}
	r := start(t, 30, func(c *Config, r *run) { c.Out = filepath.Join(os.DevNull, "out") }, "TestSevens")
	r.wantUnkept(t)
}

func (r *run) wantUnkept(t *testing.T) {
	t.Helper()
	r.tally.want("TestSevens", 1, upTo(30)...)
	r.wantNote(t, "failure files can't be saved in ")
	if r.StoreErr() == nil {
		t.Error("the campaign has no trouble")
	}
	r.wantFound(t, "TestSevens property: not divisible by fourteen: []", "TestSevens property: not divisible by seven: []")
	for _, b := range r.Found().Buckets() {
		if f := b.Smallest[0]; f.File == "" && !strings.Contains(f.Replay(), "-sim.seed=0x") {
			t.Errorf("replay line %q", f.Replay())
		}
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
