package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"
)

// A desk is a copy of the service in testdata/desk.txtar.
type desk struct {
	testing.TB
	dir, command string
	env          []string
}

func newDesk(tb testing.TB) *desk {
	if _, err := os.Stat("/usr/lib/postgresql"); err != nil {
		tb.Skip("it needs Debian's PostgreSQL")
	}
	return newDeskOf(tb, host.checkout, filepath.Join(host.bin, "terrella"))
}

// newDeskOf returns a service that uses some checkout of Terrella, with its command.
func newDeskOf(tb testing.TB, checkout, command string, env ...string) *desk {
	d := &desk{TB: tb, dir: tb.TempDir(), command: command, env: append(os.Environ(), env...)}
	archive, err := txtar.ParseFile("testdata/desk.txtar")
	d.must(err)
	d.must(txtar.Write(archive, d.dir))
	d.run("go", "mod", "edit", "-require="+packagePath+"@v0.0.0", "-replace="+packagePath+"="+checkout)
	d.run("go", "mod", "tidy")
	return d
}

func (d *desk) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

func (d *desk) read(name string) string {
	text, err := os.ReadFile(filepath.Join(d.dir, name))
	d.must(err)
	return string(text)
}

func (d *desk) write(name, text string) {
	d.must(os.WriteFile(filepath.Join(d.dir, name), []byte(text), 0o666))
}

// replace edits the only place of a file that has some text.
func (d *desk) replace(name, old, new string) {
	d.Helper()
	if count := strings.Count(d.read(name), old); count != 1 {
		d.Fatalf("%s has %q %d times", name, old, count)
	}
	d.write(name, strings.Replace(d.read(name), old, new, 1))
}

// listOnly has the test send a request to each of some paths, and no others.
func (d *desk) listOnly(paths ...string) {
	var list []string
	for _, path := range paths {
		list = append(list, "POST /"+path+"?value=$value")
	}
	d.write("e2e/list_test.go", fmt.Sprintf("package e2e\n\nfunc init() { requests = %#v }\n", list))
}

func (d *desk) start(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = d.dir, d.env
	return cmd
}

// run returns what a command has printed, and its CPU time.
func (d *desk) run(program string, args ...string) (string, time.Duration) {
	d.Helper()
	cmd := d.start(program, args...)
	out, err := cmd.CombinedOutput()
	if err != nil {
		d.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return string(out), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}

const baselineOfDesk = "e2e/testdata/sim/TestDesk.baseline"

var updateOfDesk = []string{"test", "./e2e", "-v", "-timeout=0", "-sim.cover=none", "-sim.baseline=update"}

// sweep runs the complete sweep. It returns the findings as a new baseline has them, and what the test has printed.
func (d *desk) sweep(flags ...string) (findings, printed string) {
	d.Helper()
	d.must(os.RemoveAll(filepath.Join(d.dir, "e2e/testdata")))
	printed, _ = d.run(d.command, append(updateOfDesk, flags...)...)
	return d.read(baselineOfDesk), printed
}
