package clitest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// A seed is the same world whichever way its test is built: by plain go test, by the toolchain that
// the go command finds by its name, and by terrella test. CI runs this on each supported release.
func TestSameWorldsEachWay(t *testing.T) {
	if testing.Short() {
		t.Skip("long: builds the tests in three ways")
	}
	dir := t.TempDir()
	args := func(name string) []string {
		return []string{"test", "-count=1", "./testdata/worlds", "-run=Steady", "-sim.runs=20",
			"-sim.hashes=" + filepath.Join(dir, name)}
	}
	plain, named := exec.Command("go", args("plain")...), exec.Command("go", args("named")...)
	named.Env = append(named.Environ(), asEnv(variables(t))...)
	for _, cmd := range []*exec.Cmd{plain, named} {
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	call{args: args("command")}.run(t).want(t, 0)
	want, err := os.ReadFile(filepath.Join(dir, "plain"))
	if err != nil || len(want) == 0 {
		t.Fatalf("plain go test has written %q, %v", want, err)
	}
	for _, name := range []string{"named", "command"} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != string(want) {
			t.Errorf("%s: got\n%s%v\nwant\n%s", name, got, err, want)
		}
	}
}
