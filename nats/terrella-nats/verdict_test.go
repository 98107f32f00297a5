package main

import (
	"os/exec"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/campaign/remote"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// buildWorlds builds the tests that package campaign has in its testdata.
func buildWorlds(t *testing.T) *campaign.Package {
	t.Helper()
	const dir = "../../internal/search/campaign"
	tc, err := toolchain.In(dir)
	if err != nil {
		t.Fatal(err)
	}
	goCommand := func(args ...string) *exec.Cmd { return tc.Go(dir, args...) }
	all, err := campaign.Discover(goCommand, nil, []string{"./testdata/worlds"}, func(string) bool { return true })
	if err != nil || len(all) != 1 {
		t.Fatalf("%d packages, %v; want one", len(all), err)
	}
	run := func(args ...string) ([]byte, error) { return goCommand(args...).CombinedOutput() }
	if err := all[0].Build(run, nil, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	return all[0]
}

// The last machine of a fleet judges by the worlds of all. It runs real worlds, in which time never runs backwards.
// The test plays the other machine.
func TestVerdictOfFleet(t *testing.T) {
	t.Setenv("GOWORK", "off") // the worlds belong to the main module
	pkg := buildWorlds(t)
	pkg.Tests = []string{"TestSometimes"}
	target := campaign.Target{Package: pkg.Path, Test: "TestSometimes", Call: 1}
	const backwards = "time runs backwards"
	for _, test := range []struct {
		name  string
		other *campaign.Observation // nil if the other machine is still running, or is of an older release
		want  []string
	}{
		{"never true anywhere", &campaign.Observation{Name: backwards, Target: target}, []string{backwards}},
		{"true only elsewhere", &campaign.Observation{Name: backwards, Target: target, Exempt: true}, nil},
		{"reached only elsewhere", &campaign.Observation{Name: "rare", Target: target}, []string{"rare", backwards}},
		{"the other machine has not reported", nil, nil},
		{"the other report is malformed", &campaign.Observation{Name: "has no test"}, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			other, hello, err := remote.Start(program("queue", "--server", "embedded", "--store", t.TempDir(),
				"--campaign", "night", "--runs", "32"))
			if err != nil {
				t.Fatal(err)
			}
			defer other.Close()
			chunk, err := other.Lease(t.Context(), target, 1)
			if err != nil || chunk == nil {
				t.Fatalf("leased %+v, %v", chunk, err)
			}
			if _, err := other.Settle(t.Context(), chunk, make([]worker.Answer, chunk.Count), false); err != nil {
				t.Fatal(err)
			}
			if test.other != nil {
				if _, err := other.Exchange(t.Context(), []campaign.Observation{*test.other}); err != nil {
					t.Fatal(err)
				}
			}
			if got := objections(t, hello.Server, pkg); !slices.Equal(got, test.want) {
				t.Errorf("the last machine objects to %q; want %q", got, test.want)
			}
		})
	}
}

// objections finishes the campaign "night", and returns the properties of its findings.
func objections(t *testing.T, server string, pkg *campaign.Package) (names []string) {
	t.Helper()
	queue, _, err := remote.Start(program("queue", "--server", server, "--campaign", "night"))
	if err != nil {
		t.Fatal(err)
	}
	defer queue.Close()
	c, err := campaign.New(campaign.Config{Packages: []*campaign.Package{pkg}, Queue: queue, Objects: true})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Run(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, b := range c.Found().Buckets() {
		names = append(names, b.Smallest[0].Property)
	}
	slices.Sort(names)
	return names
}
