package clitest

import (
	"encoding/json"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/findings"
)

const selected = "./testdata/selected"

// fuzzSelected runs a short campaign of the tests in testdata/selected.
func fuzzSelected(t *testing.T, run string, more ...string) answer {
	t.Helper()
	args := []string{"fuzz", selected, "--run", run, "--runs=2", "--seed=1", "--workers=1", "--out", t.TempDir()}
	return call{env: withoutCI, args: append(args, more...)}.run(t)
}

// The subtest between the two that are selected ends the process, so it must not run either.
func TestFuzzSelectsAsGoTest(t *testing.T) {
	a := fuzzSelected(t, "TestGroup/first|TestAlone|Group/two words", "--json")
	a.want(t, 0)
	var reply struct{ Ran []findings.Ran }
	if err := json.Unmarshal([]byte(a.stdout), &reply); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, r := range reply.Ran {
		if r.Seeds == 2 {
			got = append(got, r.Test)
		}
	}
	if want := []string{"TestAlone", "TestGroup/first", "TestGroup/two_words"}; !slices.Equal(got, want) {
		t.Errorf("these ran: %+v; want two worlds each of %q", reply.Ran, want)
	}
}

func TestFuzzSaysWhatDidNotRun(t *testing.T) {
	for _, tt := range []struct {
		name, run string
		more      []string
		code      int
		want      []string
	}{
		{"no such test", "Nowhere", nil, 3, []string{"no test in ./testdata/selected has worlds", "!no failures"}},
		{"no such subtest", "Group/nowhere", nil, 3, []string{"no world was run", "!no failures"}},
		{"all is skipped", "Skips", nil, 3, []string{"each world was skipped", "!no failures"}},
		{"some is skipped", "Skips|Alone", []string{"../../../../internal/search/campaign/shard"}, 0, []string{
			"no failures", "2 worlds skipped", "TestSkipsItself, TestSkipsWorlds", "../../../../internal/search/campaign/shard is left out",
		}},
		{"idle shard", "Alone", []string{"--shard=3/4"}, 0, []string{"shard 3/4 has nothing to do", "!no failures"}},
		{"idle shard without worlds", "SkipsItself", []string{"--shard=3/4"}, 3, []string{"!nothing to do"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if tt.name != "all is skipped" && testing.Short() {
				t.Skip("long: builds the tests for each case")
			}
			fuzzSelected(t, tt.run, tt.more...).want(t, tt.code, tt.want...)
		})
	}
}

func TestMutateSaysWhatDidNotRun(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the tests three times")
	}
	mutate := func(run string) answer {
		return call{args: []string{"mutate", selected, "--runs=1", "--weaken=sync", "--run", run}}.run(t)
	}
	mutate("Skips").want(t, 2, "no test was found that runs worlds", "!BROKEN")
	mutate("Alone|ExitsEarly").want(t, 3, "TestExitsEarly had no world", "!BROKEN")
	mutate("Group/two words|SkipsWorlds").want(t, 0, "BROKEN", "were skipped", "TestSkipsWorlds")
}

func TestFlakySelectsAndSaysWhatDidNotRun(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the tests twice for each case")
	}
	if runtime.GOOS != "linux" {
		t.Skip("flaky needs simulated machines")
	}
	dir := tree(t, map[string]string{"go.mod": goMod("example.com/plain"), "plain_test.go": `package plain

import "testing"

func TestGroup(t *testing.T) { t.Run("first", func(*testing.T) {}) }
func TestAlone(t *testing.T) {}
func TestSkips(t *testing.T) { t.Skip("not today") }
`})
	flaky := func(run string) answer {
		return call{dir: dir, args: []string{"flaky", "-v", "--runs=2", "--workers=1", "--out=", "--run", run}}.run(t)
	}
	flaky("Group/first|Alone").want(t, 0, "2 tests: 2 steady", "TestGroup is judged with all its subtests")
	flaky("Skips").want(t, 3, "each test was skipped")
	flaky("Nowhere").want(t, 3, "none that --run matches")
}

// crashFile returns a failure file of TestCrash that is not minimized.
func crashFile(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	args := []string{"test", selected, "-run=Crash", "-sim.seed=1", "-sim.shrinktime=0", "-sim.dir=" + dir}
	call{args: args}.run(t).want(t, 1, "a has started 2 times")
	return onlyFailure(t, dir)
}

func onlyFailure(t *testing.T, dir string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "TestCrash", "*.json"))
	if err != nil || len(files) != 1 {
		t.Fatalf("failure files: %q, %v; want one", files, err)
	}
	return files[0]
}

func TestSkippedWorldIsNoFix(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds a module several times")
	}
	file := crashFile(t)
	run := func(mode string, args ...string) answer {
		return call{env: []string{"CRASH=" + mode}, args: args}.run(t)
	}
	run("fixed", "verify", file, "--runs=2", "--json").want(t, 0, `"holds": true`)
	run("skipped", "verify", file, "--runs=2", "--json").want(t, 3, `"holds": false`, "was skipped", "!no longer fails")
	run("fixed", "verify", file, file, "--runs=2").want(t, 0, "\n\n"+file+":\nTestCrash")
	run("fixed", "verify", file, file, "--json").want(t, 2, "tells of one file")
	run("skipped", "replay", "1", selected, "--test=TestCrash").want(t, 3, "is skipped at seed 0x1", "!passes")
}

func TestVerbsInAnEmptyDirectory(t *testing.T) {
	dir := tree(t, map[string]string{"go.mod": goMod("example.com/empty"), "empty.json": "", "empty.jsonl": ""})
	for args, code := range map[string]int{
		"fuzz ./...": 3, "mutate ./...": 2, "test ./...": 3, "verify .": 2, "verify empty.json": 2,
		"replay .": 2, "replay empty.json": 2, "replay empty.jsonl": 2,
	} {
		t.Run(args, func(t *testing.T) {
			a := call{dir, withoutCI, strings.Fields(args)}.run(t)
			a.want(t, code, "!no failures", "!passes", "!no longer fails")
		})
	}
}

func TestTestSaysThatNoTestRan(t *testing.T) {
	top := tree(t, modules)
	for _, tt := range []struct {
		args string
		code int
		want string
	}{
		{"-run=Nowhere .", 0, "terrella: no test ran"},
		{"-run=Nowhere -json . -sim.replay=failure.json", 3, "terrella: no test ran"},
		{"-run=^$ . -sim.runs=3", 0, "!no test ran"},
		{"-run=One . ./sub/pkg -sim.runs=3", 0, "!no test ran"},
	} {
		t.Run(tt.args, func(t *testing.T) {
			if tt.code == 0 && testing.Short() {
				t.Skip("long: builds the tests for each case")
			}
			call{top, nil, strings.Fields("test " + tt.args)}.run(t).want(t, tt.code, tt.want)
		})
	}
}
