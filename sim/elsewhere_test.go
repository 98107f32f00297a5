//go:build linux

package sim_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

var elsewhereBinary = sync.OnceValues(func() (string, error) {
	tc, err := toolchain.In(".")
	if err != nil {
		return "", err
	}
	binary := filepath.Join(binaries, "elsewhere.test")
	if out, err := tc.Go("", "test", "-c", "-vet=off", "-o", binary, "./testdata/elsewhere").CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w\n%s", err, out)
	}
	return binary, nil
})

// runElsewhere runs tests of testdata/elsewhere, and returns what they print and whether they pass.
func runElsewhere(t *testing.T, pattern string, args ...string) (string, bool) {
	t.Helper()
	binary, err := elsewhereBinary()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(binary, append(args, "-test.run=^"+pattern+"$")...)
	cmd.Dir, cmd.Env = "testdata/elsewhere", append(os.Environ(), "TERRELLA_DIR=none")
	out, err := cmd.CombinedOutput()
	return string(out), err == nil
}

func TestRealProcessIsHiddenFromTheTestsFunction(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it verifies each world in another process")
	}
	if out, ok := runElsewhere(t, "TestTellsOfItsProcess", "-sim.verify"); !ok {
		t.Error(out)
	}
	if out, ok := runElsewhere(t, "TestUsesItsProcess"); !ok {
		t.Error(out)
	}
}

func TestWorkersGiveNodesTheVariablesThatTheTestSets(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it starts several workers")
	}
	if out, ok := runElsewhere(t, "TestSetsAVariableForItsNodes"); !ok {
		t.Error(out)
	}
}

func TestWorldIsRepeatedInANewProcess(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs three whole tests in other processes")
	}
	const differs = "gives another world in a new process"
	out, ok := runElsewhere(t, "TestReadsItsRealProcess")
	wantAll(t, out, "is not deterministic", differs, "this process: ", "the new one:  ", "my id is", "is at elsewhere_test.go:")
	if ok {
		t.Error("a world that reads its real process passes")
	}

	out, ok = runElsewhere(t, "TestKeyFromOutside")
	wantAll(t, out, differs, "the key is", "made outside of the world")
	if !ok {
		t.Errorf("a key from outside is a reason for a warning, but the test fails:\n%s", out)
	}
	if out, ok = runElsewhere(t, "TestKeyFromOutside", "-sim.verify"); ok || !strings.Contains(out, differs) {
		t.Errorf("with -sim.verify it must fail:\n%s", out)
	}
}

func TestRealProgramThatDiffersIsNamed(t *testing.T) {
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip("it needs a C compiler")
	}
	if info, _ := os.ReadFile("/proc/cpuinfo"); !strings.Contains(string(info), " rdrand") {
		t.Skip("it needs a processor with rdrand")
	}
	program := filepath.Join(t.TempDir(), "counter")
	if out, err := exec.Command("cc", "-o", program, "testdata/fickle.c").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	t.Setenv("FICKLE_PROGRAM", program)
	out, _ := runElsewhere(t, "TestProgramThatDiffers")
	wantAll(t, out, "is not deterministic", "the program counter on node fickle", "counter called write", "with other data")
	if strings.Contains(out, "steady") || strings.Contains(out, "_test.go files") {
		t.Errorf("the report leads elsewhere:\n%s", out)
	}
}

func TestSenderOfOtherDataIsNamed(t *testing.T) {
	out, _ := runElsewhere(t, "TestSendsTheRealTime")
	wantAll(t, out, "is not deterministic", "first in what test sends", "test sent 21 bytes to echo, from sender_test.go:",
		"the same write, with other data", "has read the real machine's clock", "Two new processes differ from each other too")
	if strings.Contains(out, "_test.go files") || strings.Contains(out, "processor") {
		t.Errorf("the report offers a cause without evidence:\n%s", out)
	}
}

func TestDataThatChangesNothingGetsAWarning(t *testing.T) {
	out, ok := runElsewhere(t, "TestSendsASerialNumber", "-test.v")
	wantAll(t, out, "take the same steps, but differ first in what a sends", "sender_test.go:", "with other data")
	if !ok {
		t.Error(out)
	}
}

func TestCostlyWorldsLeaveTheProcessOnlyIfNobodyCanTell(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs costly worlds in several processes")
	}
	t.Setenv("GOMAXPROCS", "2")
	t.Setenv("COSTLY_DIRECTORY", filepath.Join(t.TempDir(), "made"))
	out, ok := runElsewhere(t, "TestCostly.*", "-test.v")
	wantAll(t, out,
		"TestCostlyNotes: the worlds run in this process, because the test can reach the variable toiled of its test files",
		"TestCostlyReads: the worlds run in this process, because they take few steps",
		"TestCostlyMakesADirectory: the worlds run in this process, because a world has changed a real file",
		"TestCostlyAlone: the worlds run in 2 other processes",
		"TestCostlyCounts: the worlds run in this process after all",
		"TestCostlyFindsIt: the worlds run in this process after all",
		"TestCostlyNeedsThat: the worlds run in this process, because TestCostlySetsALimit may have set up something",
		"TestCostlyAfterThat: the worlds run in this process, because its environment")
	if !ok {
		t.Error(out)
	}
}

func TestMachineThatCannotRunAProgramBlamesNoSeed(t *testing.T) {
	const advice = "Run the test on Linux for this machine's own processor"
	for test, want := range map[string]string{
		"TestUnableToFind": `the program "no-such-program" is not installed`,
		"TestUnableToExec": advice, "TestUnableToStartAChild": advice, "TestUnableToServe": advice,
	} {
		dir := t.TempDir()
		out, ok := runElsewhere(t, test, "-sim.dir="+dir)
		if saved, _ := os.ReadDir(dir); ok || strings.Count(out, want) != 1 || strings.Contains(out, "seed") || len(saved) > 0 {
			t.Errorf("%s should fail with one message %q, and save nothing; it saves %v, and prints\n%s", test, want, saved, out)
		}
	}
}
