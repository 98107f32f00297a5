package campaign

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/toolchain"
	"github.com/terrella-go/terrella/internal/worker"
)

// stairs is the package of that name in testdata, built without coverage and with it.
var stairs = sync.OnceValues(func() (built [2]Package, err error) {
	tc, err := toolchain.In(".")
	if err != nil {
		return built, err
	}
	goCommand := func(args ...string) *exec.Cmd { return tc.Go("", args...) }
	goBuild := func(args ...string) ([]byte, error) { return goCommand(args...).CombinedOutput() }
	all, err := Discover(goCommand, nil, []string{"./testdata/stairs"}, func(string) bool { return true })
	for i, flags := range [][]string{nil, CoverFlags} {
		if err == nil {
			built[i] = *all[0]
			err = built[i].Build(goBuild, flags, binaries)
		}
	}
	return built, err
})

// runStairs runs a test of package stairs until it has had so many seeds, or a failure is kept.
func runStairs(t *testing.T, test string, seed, seeds uint64, guided bool) *Campaign {
	t.Helper()
	built, err := stairs()
	if err != nil {
		t.Fatal(err)
	}
	p := built[0]
	if guided {
		p = built[1]
	}
	p.Tests = []string{test}
	queue := &untilFailure{Local: Local{Limit: seeds}}
	config := Config{Packages: []*Package{&p}, Seed: seed, Guide: guided, Queue: queue, Out: t.TempDir()}
	config.First = test != "TestStates" // one failure file is enough
	c, err := New(config)
	if err != nil {
		t.Fatal(err)
	}
	queue.campaign = c
	if err := c.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c
}

// An untilFailure is a queue that ends when a world has failed.
type untilFailure struct {
	Local
	campaign *Campaign
}

func (q *untilFailure) Lease(ctx context.Context, t Target, size uint64) (*Chunk, error) {
	if q.campaign.Status().Failures > 0 {
		return nil, ErrDrained
	}
	return q.Local.Lease(ctx, t, min(size, 64))
}

func TestGuidanceClimbsStairs(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs thousands of worlds, with and without guidance")
	}
	for _, test := range []string{"TestStates", "TestCode"} {
		t.Run(test, func(t *testing.T) { climbStairs(t, test, 1) })
	}
}

// The limit is many times what guidance needs, and a new seed takes each of the eight steps about
// once in ten tries. So any seed of the campaign will do.
func climbStairs(t *testing.T, test string, seed uint64) {
	c := runStairs(t, test, seed, 100_000, true)
	s, buckets := c.Status(), c.Found().Buckets()
	if len(buckets) != 1 || !strings.Contains(buckets[0].Smallest[0].Message, "at the top of the stairs") {
		t.Fatalf("%d worlds, %d of them variations, found %d buckets; want the top", s.Seeds, s.Varied, len(buckets))
	}
	t.Logf("found in %d worlds, %d of them variations", s.Seeds, s.Varied)
	plain := runStairs(t, test, seed, s.Seeds, false).Status()
	if plain.Failures+plain.Varied > 0 || plain.Seeds != s.Seeds {
		t.Errorf("without guidance: %+v; want %d new seeds that pass", plain, s.Seeds)
	}
	if c.config.First {
		return
	}

	// The failure file replays in a binary without coverage.
	built, _ := stairs()
	program := worker.Program{Binary: built[0].Binary, Dir: built[0].Dir}
	file := buckets[0].Smallest[0].File
	if !filepath.IsAbs(file) {
		file = filepath.Join(c.config.Out, file)
	}
	a, err := program.Ask(t.Context(), test, worker.Request{Replay: &worker.Replay{File: file, Brief: true}}, nil)
	if err != nil || a.Verdict != worker.Same {
		t.Errorf("the replay: %v, %+v; want the same failure", err, a)
	}
}

func TestGuidanceKeepsToTheFaultsThatATestAllows(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs hundreds of guided worlds")
	}
	for _, test := range []string{"TestLimits", "TestScripted"} {
		c := runStairs(t, test, 1, 400, true)
		for _, b := range c.Found().Buckets() {
			t.Errorf("%s fails: %s", test, b.Smallest[0].Message)
		}
		if s := c.Status(); s.Varied < 40 {
			t.Errorf("%s had %d variations in %d worlds; want 40 at least", test, s.Varied, s.Seeds)
		}
	}
}

func TestGuidanceReportsADeadlyVariationWithItsPlan(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it searches until a variation kills its worker")
	}
	buckets := runStairs(t, "TestDies", 1, 100_000, true).Found().Buckets()
	if len(buckets) != 1 {
		t.Fatalf("%d buckets; want 1", len(buckets))
	}
	f := buckets[0].Smallest[0]
	if f.Property != "the process lives" || !strings.Contains(f.Message, `"faults":["stop a`) {
		t.Errorf("found %q: %s; want a dead process and its plan", f.Property, f.Message)
	}
}
