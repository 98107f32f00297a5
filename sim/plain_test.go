package sim_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// binaries is a folder for what the tests build. The first build makes it, so a worker that is killed leaves none.
var binaries = filepath.Join(os.TempDir(), "planted-"+rand.Text())

func TestMain(m *testing.M) {
	os.Unsetenv(worker.Journal) // else terrella test takes planted nondeterminism for that of these tests
	code := m.Run()
	os.RemoveAll(binaries)
	os.Exit(code)
}

// goTest runs plain `go test` on the package of planted failures and returns what it printed and
// its exit code.
func goTest(t *testing.T, env []string, args ...string) (string, int) {
	t.Helper()
	cmd := exec.Command("go", append([]string{"test", "-count=1", "-vet=off"}, args...)...)
	if !strings.HasSuffix(args[len(args)-1], ".go") {
		cmd.Args = append(cmd.Args[:4:4], append([]string{"./testdata/planted"}, cmd.Args[4:]...)...)
	}
	// Failure files go where nobody finds them later.
	cmd.Env = append(os.Environ(), "TERRELLA_DIR="+t.TempDir())
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// replayPlanted runs the test binary of planted failures, whose exit code is its own.
func replayPlanted(t *testing.T, env []string, args ...string) (string, int) {
	t.Helper()
	binary, err := plantedBinary()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(binary, append(fewWorlds(), args...)...)
	cmd.Dir = filepath.Join("testdata", "planted")
	cmd.Env = append(os.Environ(), "TERRELLA_DIR=none")
	cmd.Env = append(cmd.Env, env...)
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// quickly returns the flag for a failure that takes long to minimize, in a test that is about
// something else. The quick tier does not minimize it.
func quickly() string {
	if testing.Short() {
		return "-sim.shrinktime=0"
	}
	return "-sim.shrinktime=" + options.ShrinkTime.String()
}

// wantAll fails the test unless text holds all parts, in any order.
func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, p := range parts {
		if !strings.Contains(text, p) {
			t.Errorf("want %q in\n%s", p, text)
		}
	}
}

// runPlanted runs the tests of the package of planted failures in a binary that is built once, with
// the patched runtime.
func runPlanted(t *testing.T, args ...string) (string, int) {
	t.Helper()
	binary, err := plantedBinary()
	if err != nil {
		t.Fatal(err)
	}
	for i, a := range args {
		if !strings.HasPrefix(a, "-sim.") {
			args[i] = "-test." + strings.TrimPrefix(a, "-")
		}
	}
	cmd := exec.Command(binary, append(fewWorlds(), args...)...)
	cmd.Dir, cmd.Env = filepath.Join("testdata", "planted"), append(os.Environ(), "TERRELLA_DIR="+t.TempDir())
	out, err := cmd.CombinedOutput()
	if err != nil && cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

var plantedBinary = sync.OnceValues(func() (string, error) {
	tc, err := toolchain.In(".")
	if err != nil {
		return "", err
	}
	binary := filepath.Join(binaries, "planted.test")
	if out, err := tc.Go("", "test", "-c", "-vet=off", "-o", binary, "./testdata/planted").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return binary, nil
})

// realLimits are the tests that end where the machine says, and those of which nothing is kept. A
// replay injects the faults of its file, and does not look at those of the test.
var realLimits = map[string]bool{"TestBadFault": true, "TestRealTime": true, "TestMemory": true, "TestNeverYields": true, "TestWaitsForOutside": true}

// lineOf returns the line of the planted tests that holds a text.
func lineOf(t *testing.T, text string) string {
	t.Helper()
	source, err := os.ReadFile("testdata/planted/planted_test.go")
	before, _, found := strings.Cut(string(source), text)
	if err != nil || !found {
		t.Fatalf("no line with %q: %v", text, err)
	}
	return fmt.Sprint(strings.Count(before, "\n") + 1)
}

func TestPlantedFailuresAreReported(t *testing.T) {
	tests := []struct {
		name string
		want []string
	}{
		{"TestInvariant", []string{"failed at seed 0x", "stays small: n is 6", "virtual time 5s", "5s -: n becomes 6"}},
		{"TestEventually", []string{"comes true: did not come true within 10s: not yet", "virtual time 10s"}},
		{"TestDeadlock", []string{"deadlock: all goroutines are blocked, and no timer is pending",
			"[sync.Mutex.Lock] (world)", "[select (no cases)] (node a)", "planted_test.go:"}},
		{"TestStepLimit", []string{"step limit: 1000 scheduling decisions",
			"Config.MaxSteps", "time.Sleep"}},
		{"TestTimeLimit", []string{"time limit: virtual time reached 1m0s", "Config.MaxTime"}},
		{"TestNodeError", []string{"node a returned an error: out of luck", "on node a", "virtual time 1s"}},
		{"TestTwoNodesOfOneName", []string{`two nodes are called "a"`}},
		{"TestPanic", []string{"panic in the test's function: oh dear", "planted_test.go:"}},
		{"TestPanicOnNode", []string{"panic in node a: oh dear", "on node a", "planted_test.go:"}},
		{"TestPanicInDeferredCall", []string{"panic in the test's function: oh dear; then, in a deferred call: and this\n", "in a deferred call, after this had panicked:"}},
		{"TestPanicAgain", []string{"panic in the test's function: oh dear\n", "in a deferred call, after this had panicked:", "planted.giveUp"}},
		{"TestExitAfterPanic", []string{"node a: its process ended with exit code 1, after a panic: oh dear", "planted.giveUp"}},
		{"TestPanicElsewhere", []string{"panic in goroutine", "oh dear", "[panicked] (world)", "TestPanicElsewhere.func1.1.1", "planted_test.go:"}},
		{"TestFatalError", []string{"panic in goroutine", "of node a: fatal error: sync: unlock of unlocked mutex", "on node a", "planted_test.go:"}},
		{"TestPanicIsCrash", []string{"comes true: did not come true within 10s: a is down", "panic in node a: oh dear"}},
		{"TestStuck", []string{"a is done: did not come true within 10s: it is not", "waiting goroutines:\n",
			"a: planted_test.go:" + lineOf(t, "nobody answers") + " (planted.TestStuck.func1.1) [chan receive]"}},
		{"TestMistakeOnAFullDisk", []string{"panic in node a: runtime error: invalid memory address", "on node a", "planted_test.go:"}},
		{"TestPartialDeadlock", []string{"deadlock: some goroutines are waiting for each other's locks",
			"waits for a lock of goroutine ", "has locked, at ", "[sync.Mutex.Lock] (node a)", "virtual time 1m1s", "planted_test.go:"}},
		{"TestLeak", []string{"goroutine leak: a goroutine that the test's function started is still there", "[chan receive] (world)", "Config.AllowLeaks", "planted_test.go:"}},
		{"TestLivelock", []string{"livelock: goroutines kept running for at least 1000000 scheduling decisions", "Config.MaxStill", "planted_test.go:"}},
		{"TestShortLivelock", []string{"livelock: goroutines kept running for at least 2000 scheduling decisions",
			"planted_test.go:"}},
		{"TestNeverYields", []string{"no yield: a goroutine ran for 200ms of real time", "Config.Preempt", "[runnable] (node a)", "planted_test.go:"}},
		{"TestMemory", []string{"memory limit: the heap of the process grew beyond 64 MB", "Config.MaxMemory", "planted_test.go:"}},
		{"TestRealTime", []string{"real-time limit: the world took more than 200ms of real time", "Config.MaxReal"}},
		{"TestInsideAWorld", []string{"sim: Test was called inside a world"}},
		{"TestParallelBefore", []string{"TestParallelBefore is parallel; tests with worlds run one after the other", "take out t.Parallel"}},
		{"TestFatalOfT", []string{"failed by the T", "virtual time 1s, in planted/planted_test.go:"}},
		{"TestHelperOfT", []string{"7 is wrong", "on node client1, in planted/planted_test.go:" + lineOf(t, "check(t, 7)"), ": looked at 7"}},
		{"TestPanicInSubtest", []string{"panic in a subtest: oh dear", "TestPanicInSubtest.func1.1", "planted_test.go:"}},
		{"TestLeavesNothing", []string{"stopped in " + os.TempDir()}},
		{"TestFailsAfterwards", []string{"planted/planted_test.go:" + lineOf(t, "found too late") + ": found too late"}},
		{"TestLogsLate", []string{"a goroutine logs after TestLogsLate has completed: ", "it is done"}},
		{"TestWaitsForOutside", []string{"deadlock: all goroutines are blocked, " +
			"some of them on a channel, timer or WaitGroup that was made outside", "[chan receive] (world)"}},
		{"TestChannelOfAnotherWorld", []string{"terrella: send on a channel that was made in another world"}},
		{"TestReadsTwice", []string{"deadlock: all goroutines are blocked",
			"has locked for reading, at planted/planted_test.go:" + lineOf(t, "mu.RLock()"),
			"is about to lock for writing, at planted/planted_test.go:" + lineOf(t, "go mu.Lock()")}},
		{"TestExits", []string{"there is nothing left to do", "unexpected call to os.Exit in a world", "in planted/planted_test.go:" + lineOf(t, "nothing left to do")}},
		{"TestBadFault", []string{`there is no node "nobody"`, "in planted/planted_test.go:" + lineOf(t, "crash nobody")}},
		{"TestBadConfig", []string{"Config.Runs is -1; want the number of worlds"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if testing.Short() && test.name == "TestLivelock" {
				t.Skip("long: each of its worlds takes millions of steps")
			}
			args := []string{"-run=^" + test.name + "$", "-sim.dir=" + t.TempDir()}
			// Minimizing and explaining take most of the time. The node's error needs them for its round time.
			if testing.Short() && test.name != "TestNodeError" {
				args = append(args, "-sim.shrinktime=0")
			}
			out, code := runPlanted(t, args...)
			if code != 1 {
				t.Errorf("exit code %d; want 1", code)
			}
			wantAll(t, out, test.want...)
			if strings.Contains(out, "failed at seed") && !realLimits[test.name] {
				replayFails(t, out)
			}
		})
	}
}

var replayLine = regexp.MustCompile(`go test \S+ -run '(\S+)' (-sim\.replay=\S+\.json)`)
var failedAt = regexp.MustCompile(`at step \d+, virtual time \S+`)

// replayFails runs the line to paste of a report and wants the same failure.
func replayFails(t *testing.T, report string) {
	t.Helper()
	line := replayLine.FindStringSubmatch(report)
	if line == nil {
		t.Errorf("no line to paste in\n%s", report)
		return
	}
	out, code := runPlanted(t, "-run="+line[1], line[2])
	if code != 1 || failedAt.FindString(out) != failedAt.FindString(report) || !strings.Contains(out, "the run is the same as when it was found: schedule and events") {
		t.Errorf("the replay ended with %d and printed\n%s\nwhere the report was\n%s", code, out, report)
	}
}

func TestNondeterminismIsReported(t *testing.T) {
	journal := filepath.Join(t.TempDir(), "journal")
	t.Setenv(worker.Journal, journal)
	out, code := runPlanted(t, "-run=^TestNondeterminism$", "-sim.verify")
	if code != 1 {
		t.Errorf("exit code %d; want 1", code)
	}
	wantAll(t, out, "TestNondeterminism is not deterministic: two runs of seed 0x", "first at step",
		"first run, at ", "second run, at ", "planted_test.go:", "-sim.verify")
	notes, err := worker.ReadJournal(journal)
	if err != nil || len(notes) != 1 {
		t.Fatalf("%d notes, %v; want 1", len(notes), err)
	}
	if n := notes[0]; n.Test != "TestNondeterminism" || !strings.HasSuffix(n.Package, "testdata/planted") || n.Seed == 0 {
		t.Errorf("the note is %+v", n)
	}

	out, _ = runPlanted(t, "-run=^TestEventsDiffer$", "-sim.verify")
	wantAll(t, out, "in their events alone", "this is world 2", "this is world 3")
}

func TestPlainGoTestPassesThrough(t *testing.T) {
	tests := []struct {
		name string
		args []string
		code int
		want []string
		not  []string
	}{
		{"run and v", []string{"-v", "-short", "-run=^TestPass$"}, 0, []string{"=== RUN   TestPass\n", "--- PASS: TestPass",
			"sim: TestPass: 32 seeds, ", "schedule hash 0x", "TestMain: before", "TestMain: after"}, nil},
		{"quiet", []string{"-run=^TestPass$"}, 0, []string{"ok  \t"}, []string{"sim:", "RUN"}},
		{"patched", []string{"-v", "-run=^TestPatched$"}, 0, []string{"--- PASS: TestPatched"}, nil},
		{"race", []string{"-race", "-v", "-short", "-run=^(TestPass|TestPatched|TestManyLocks|TestMapOrders)$"}, 0,
			[]string{"--- PASS: TestPatched", "sim: TestPass: 32 seeds"}, nil},
		{"data race", []string{"-race", "-run=^TestDataRace$"}, 1, []string{"WARNING: DATA RACE",
			"TestDataRace.func1.1()", "TestDataRace failed at seed 0x",
			"data race: the read at planted/planted_test.go:", "-race -run '^TestDataRace$' -sim.replay="}, nil},
		{"data race during a hold", []string{"-race", "-run=^TestDataRaceDuringAHold$"}, 1,
			[]string{"data race: the read at planted/hold_test.go:"}, nil},
		{"tags", []string{"-tags=planted", "-run=^TestTagged$"}, 1, []string{"built with the tag"}, nil},
		{"no tags", []string{"-run=^TestTagged$"}, 0, []string{"ok  \t"}, nil},
		{"timeout", []string{"-timeout=1ns", "-run=^TestPass$"}, 1, []string{"panic: test timed out after 1ns"}, nil},
		{"cover", []string{"-cover", "-coverpkg=github.com/terrella-go/terrella/sim", "-run=^TestPass$"}, 0, []string{"coverage: ", "of statements in github.com/terrella-go/terrella/sim"}, nil},
		{"list", []string{"-list=^TestPass$"}, 0, []string{"TestPass\n"}, []string{"TestPatched"}},
		{"unknown flag", []string{"-sim.foo=1"}, 1, []string{"unknown flag -sim.foo; there are -sim.seed, "}, []string{"test.bench"}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			if testing.Short() && test.name != "run and v" {
				t.Skip("long: it builds the planted tests again, or needs the race detector")
			}
			out, code := goTest(t, nil, test.args...)
			if code != test.code {
				t.Errorf("exit code %d; want %d, of\n%s", code, test.code, out)
			}
			wantAll(t, out, test.want...)
			for _, not := range test.not {
				if strings.Contains(out, not) {
					t.Errorf("do not want %q in\n%s", not, out)
				}
			}
		})
	}
}

// The race detector prints a data race once in a process, but worlds that have one can be run again.
func TestDataRacesAreKept(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it needs the race detector")
	}
	dir := "-sim.dir=" + t.TempDir()
	for _, run := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"-race"}, 1, "TestDataRace failed at seed 0x"},
		{[]string{"-race"}, 1, "TestDataRace failed again, as saved in "},
		{[]string{"-v"}, 0, "it was found with the race detector, without which the run differs"},
	} {
		out, code := goTest(t, nil, append(run.args, "-run=^TestDataRace$", dir)...)
		if code != run.code {
			t.Errorf("with %s: exit code %d; want %d", run.args, code, run.code)
		}
		wantAll(t, out, run.want)
		if strings.Contains(out, "A second run of the seed did not fail") {
			t.Errorf("with %s a second run does not fail:\n%s", run.args, out)
		}
	}
}

func TestFlags(t *testing.T) {
	for _, test := range []struct {
		args []string
		code int
		want []string
	}{
		{[]string{"-v", "-run=^TestPass$", "-sim.runs=3"}, 0, []string{"sim: TestPass: 3 seeds, "}},
		{[]string{"-v", "-run=^TestPass$", "-sim.seed=0x5eed"}, 0, []string{"sim: TestPass: 1 seed, "}},
		{[]string{"-v", "-run=^TestPass$", "-sim.parallel=4"}, 0, []string{"sim: TestPass: 32 seeds, "}},
		{[]string{"-run=^TestPreempt$"}, 0, []string{"PASS"}},
		{[]string{"-run=^TestPreemptOnce$"}, 0, []string{"PASS"}},
		{[]string{"-run=^TestSubtests$"}, 1, []string{"--- FAIL: TestSubtests/bad_(one)", "this one is bad", `-run '^TestSubtests$/^bad_\(one\)$'`}},
		{[]string{"-sim.seed=seven"}, 2, []string{`"seven" is no seed: want a number`}},
		{[]string{"-sim.runs=many"}, 2, []string{"-sim.runs=many"}},
	} {
		t.Run(strings.Join(test.args, " "), func(t *testing.T) {
			if testing.Short() && test.args[0] == "-run=^TestPreempt$" {
				t.Skip("long: some schedules give the turn back to the goroutine that spins, again and again")
			}
			out, code := runPlanted(t, test.args...)
			if code != test.code || strings.Contains(out, "test.bench") {
				t.Errorf("exit code %d; want %d, and no list of flags, of\n%s", code, test.code, out)
			}
			wantAll(t, out, test.want...)
		})
	}
}

// The hashes of a test are the same whether its worlds run one at a time or in several processes.
func TestParallelWorldsAreTheSame(t *testing.T) {
	hashes := regexp.MustCompile(`schedule hash 0x\S+, event hash 0x\S+`)
	var want string
	for _, n := range []string{"1", "2", "7"} {
		out, _ := runPlanted(t, "-v", "-run=^TestSharedLock$", "-sim.runs=200", "-sim.parallel="+n)
		got := hashes.FindString(out)
		if want == "" {
			want = got
		}
		if got == "" || got != want {
			t.Errorf("%s worlds at a time: %q; want %q, in\n%s", n, got, want, out)
		}
	}
}

// A seed is the same world after a hundred others in its process, in another process, and alone.
func TestSeedsAreTheSameAlone(t *testing.T) {
	lines := func(args ...string) []string {
		file := filepath.Join(t.TempDir(), "hashes")
		out, code := runPlanted(t, append(args, "-run=^TestSharedLock$", "-sim.hashes="+file)...)
		data, err := os.ReadFile(file)
		if code != 0 || err != nil {
			t.Fatalf("%v, exit code %d, %s", err, code, out)
		}
		return strings.Split(strings.TrimSpace(string(data)), "\n")
	}
	after := lines("-sim.runs=120")
	beside := lines("-sim.runs=120", "-sim.parallel=2")
	if len(after) != 120 || strings.Join(after, "\n") != strings.Join(beside, "\n") {
		t.Fatalf("%d worlds, one after the other and two at a time, are not the same", len(after))
	}
	seed := regexp.MustCompile(`0x[0-9a-f]+`)
	for _, i := range []int{0, 57, 100, 119} {
		if alone := lines("-sim.seed=" + seed.FindString(after[i])); len(alone) != 1 || alone[0] != after[i] {
			t.Errorf("after %d others\n%s\nalone\n%s", i, after[i], alone)
		}
	}
}

func TestCountRunsEachTestAgain(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the planted tests again")
	}
	out, _ := goTest(t, nil, "-v", "-run=^TestPass$", "-count=3")
	lines := regexp.MustCompile(`sim: TestPass: .*hash 0x\S+, event hash 0x\S+`).FindAllString(out, -1)
	real := regexp.MustCompile(` in real \S+,`)
	if len(lines) != 3 {
		t.Fatalf("%d summary lines; want 3, of\n%s", len(lines), out)
	}
	for _, l := range lines[1:] {
		if real.ReplaceAllString(l, "") != real.ReplaceAllString(lines[0], "") {
			t.Errorf("%s\nand then\n%s", lines[0], l)
		}
	}
}

func TestJSONOutputIsFaithful(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs the go command")
	}
	out, code := goTest(t, nil, "-json", "-short", "-run=^(TestPass|TestSubtests)$")
	if code != 1 {
		t.Errorf("exit code %d; want 1", code)
	}
	verdicts := make(map[string]string)
	for line := range bytes.Lines([]byte(out)) {
		var e struct{ Action, Test string }
		if err := json.Unmarshal(line, &e); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if e.Action == "pass" || e.Action == "fail" {
			verdicts[e.Test] = e.Action
		}
	}
	want := map[string]string{"": "fail", "TestPass": "pass", "TestSubtests": "fail", "TestSubtests/good": "pass", "TestSubtests/bad_(one)": "fail"}
	for name, v := range want {
		if verdicts[name] != v {
			t.Errorf("%q is said to %q; want %q", name, verdicts[name], v)
		}
	}
}

func TestEnvironmentSetsFlags(t *testing.T) {
	t.Setenv("TERRELLA_RUNS", "2")
	out, _ := runPlanted(t, "-v", "-run=^TestPass$")
	wantAll(t, out, "sim: TestPass: 2 seeds, ")
	t.Run("go test", func(t *testing.T) {
		if testing.Short() {
			t.Skip("long: it builds the planted tests again")
		}
		out, _ := goTest(t, nil, "-v", "-run=^TestPass$")
		wantAll(t, out, "sim: TestPass: 2 seeds, ")
	})
	out, _ = runPlanted(t, "-v", "-run=^TestPass$", "-sim.runs=5")
	wantAll(t, out, "sim: TestPass: 5 seeds, ")
	t.Setenv("TERRELLA_SEED", "abc")
	out, code := runPlanted(t, "-v", "-run=^TestPass$")
	wantAll(t, out, `TERRELLA_SEED="abc"`, "is no seed")
	if code != 2 {
		t.Errorf("exit code %d; want 2", code)
	}
}

func TestTroubleWithTheEnvironmentIsSaid(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the planted tests again")
	}
	// The stock binary is built first: what is tried is the rebuilding.
	bin := filepath.Join(t.TempDir(), "planted.test")
	stock, err := toolchain.Find(".") // this test itself may be run by Terrella's toolchain
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOROOT", stock.Root)
	t.Setenv("GOTOOLCHAIN", "local")
	t.Setenv("PATH", filepath.Join(stock.Root, "bin")+string(filepath.ListSeparator)+os.Getenv("PATH"))
	if out, err := exec.Command("go", "test", "-c", "-vet=off", "-o", bin, "./testdata/planted").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	readOnly := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(readOnly, nil, 0o444); err != nil {
		t.Fatal(err)
	}
	elsewhere := t.TempDir()
	tests := []struct {
		name string
		dir  string
		env  []string
		want string
	}{
		{"no go", "testdata/planted", []string{"PATH="}, "no go command on the path"},
		{"cache that can't be written", "testdata/planted", []string{"XDG_CACHE_HOME=" + readOnly, "HOME=" + readOnly}, "make the cache writable, or set XDG_CACHE_HOME"},
		{"no source", elsewhere, []string{"PWD=" + elsewhere}, "can't be built again in "},
		{"told it is patched", "testdata/planted", []string{"TERRELLA_REBUILT=x"}, "does not have it"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			cmd := exec.Command(bin, "-test.run=TestPass")
			cmd.Dir = test.dir
			cmd.Env = append(os.Environ(), test.env...)
			out, _ := cmd.CombinedOutput()
			if code := cmd.ProcessState.ExitCode(); code != 3 {
				t.Errorf("exit code %d; want 3", code)
			}
			wantAll(t, string(out), test.want)
		})
	}
}

// The go command takes a result from its cache if nothing that its notes name has changed. It has to
// run a test again that writes a file.
func TestNotesForTheGoCommand(t *testing.T) {
	notes := filepath.Join(t.TempDir(), "notes")
	run := func(flags ...string) string {
		t.Helper()
		args := append([]string{"-test.run=^TestPass$", "-test.testlogfile=" + notes}, flags...)
		if out, code := replayPlanted(t, nil, args...); code != 0 {
			t.Fatalf("exit code %d; want 0, of\n%s", code, out)
		}
		text, _ := os.ReadFile(notes)
		return string(text)
	}
	wantAll(t, run(), "getenv TERRELLA_RUNS\n", "getenv TERRELLA_VARIABLES\n", "getenv TERRELLA_SHARED\n")
	for _, name := range []string{"trace", "hashes"} {
		if got := run("-sim." + name + "=" + filepath.Join(t.TempDir(), "out")); got != "" {
			t.Errorf("with -sim.%s there are notes:\n%s", name, got)
		}
	}
}

func TestBuildFailureIsShown(t *testing.T) {
	out, code := goTest(t, nil, "testdata/broken/broken_test.go")
	if code != 1 {
		t.Errorf("exit code %d; want 1", code)
	}
	wantAll(t, out, "undefined: nothing", "[build failed]")
}

func TestFilesInsteadOfAPackage(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it builds the planted tests again")
	}
	out, code := goTest(t, nil, "-run=^TestPatched$", "testdata/planted/tag_off.go", "testdata/planted/planted_test.go")
	if code != 0 {
		t.Errorf("exit code %d; want 0, of\n%s", code, out)
	}
}

func TestTraceHoldsAllEvents(t *testing.T) {
	file := filepath.Join(t.TempDir(), "trace.jsonl")
	runPlanted(t, "-run=^TestInvariant$", "-sim.trace="+file)
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for line := range bytes.Lines(data) {
		var e struct {
			Number  int
			Kind    string
			Subject string
		}
		if err := json.Unmarshal(line, &e); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if e.Number != n {
			t.Errorf("line %d holds event %d", n, e.Number)
		}
		n++
	}
	wantAll(t, string(data), `"kind":"log","subject":"n becomes 6"`, `"kind":"property failed","subject":"stays small"`)
}

// fewWorlds returns the flags that save two seconds for each planted test that passes.
func fewWorlds() []string { return []string{"-test.short"} }
