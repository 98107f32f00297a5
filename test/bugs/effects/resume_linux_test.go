package effects

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// TestShopWithSettings is what the next test runs. Its settings make no difference to a world without faults.
func TestShopWithSettings(t *testing.T) {
	if os.Getenv("SETTINGS") == "" {
		t.Skip("TestInterruptedUpdateContinues runs this one in processes of its own")
	}
	file, err := os.ReadFile("settings")
	if err != nil {
		t.Fatal(err)
	}
	onError := passOn
	if strings.Contains(string(file)+os.Getenv("SETTINGS"), "drop errors") {
		onError = func(error) error { return nil }
	}
	inSteps(onError, audit).test(t, "")
}

// An update runs in a directory of its own.
type update struct {
	*testing.T
	dir, hashes string
	flags       []string
}

func newUpdate(t *testing.T) update {
	u := update{T: t, dir: t.TempDir(), hashes: filepath.Join(t.TempDir(), "hashes")}
	u.flags = []string{"-test.v", "-sim.baseline=update", "-sim.hashes=" + u.hashes}
	u.write("keep errors")
	return u
}

func (u update) must(err error) {
	u.Helper()
	if err != nil {
		u.Fatal(err)
	}
}

func (u update) write(settings string) {
	u.must(os.WriteFile(filepath.Join(u.dir, "settings"), []byte(settings), 0o666))
}

// killAfter kills the update after some worlds. It can't get further, because it writes their hashes to a pipe.
func (u update) killAfter(worlds int) {
	u.must(syscall.Mkfifo(u.hashes, 0o600))
	defer os.Remove(u.hashes)
	cmd := commandIn(u.dir, "TestShopWithSettings", "SETTINGS=none", u.flags...)
	u.must(cmd.Start())
	defer cmd.Wait()
	defer cmd.Process.Kill()
	for worlds > 0 {
		lines, err := exec.CommandContext(u.Context(), "timeout", "300", "cat", u.hashes).Output()
		u.must(err)
		worlds -= strings.Count(string(lines), "\n")
	}
}

// finish returns the baseline and the hashes of all worlds, and what the update has printed.
func (u update) finish(variable string) (result, printed string) {
	out, passed := runIn(u.dir, "TestShopWithSettings", "SETTINGS="+variable, u.flags...)
	if !passed {
		u.Fatal(out)
	}
	for _, name := range []string{filepath.Join(u.dir, "testdata/sim/TestShopWithSettings.baseline"), u.hashes} {
		text, err := os.ReadFile(name)
		u.must(err)
		u.must(os.Remove(name))
		result += string(text)
	}
	return result, out
}

func hasContinued(printed string) bool {
	return strings.Contains(printed, "the update continues after")
}

func TestInterruptedUpdateContinues(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	u := newUpdate(t)
	whole, printed := u.finish("none")
	if !strings.Contains(printed, "has a new finding: partial effect") {
		t.Errorf("the update has not told of its finding:\n%s", printed)
	}
	if !strings.Contains(whole, "client error") {
		t.Fatalf("the baseline lacks the planted bug:\n%s", whole)
	}
	for _, worlds := range []int{1, 7, 20} {
		u.killAfter(worlds)
	}
	u.write("keep errors") // as a new checkout does
	if got, printed := u.finish("none"); got != whole || !hasContinued(printed) {
		t.Errorf("the update has printed\n%s\nand has left\n%s\nwant\n%s", printed, got, whole)
	}

	for _, c := range []struct{ file, variable string }{{"drop errors", "none"}, {"keep errors", "drop errors"}} {
		u.write("keep errors")
		u.killAfter(20)
		u.write(c.file)
		if got, printed := u.finish(c.variable); hasContinued(printed) || !strings.Contains(got, "client accepted") {
			t.Errorf("with the settings %q, the update has printed\n%s\nand has left\n%s", c, printed, got)
		}
	}
}
