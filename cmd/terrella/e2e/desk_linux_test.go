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

// A desk is a copy of a service with PostgreSQL, usually the one in testdata/desk.txtar.
type desk struct {
	testing.TB
	dir, command string
	env          []string
}

// A version is a checkout of Terrella, with its command.
type version struct{ checkout, command string }

func ownVersion() version {
	return version{checkout: host.checkout, command: filepath.Join(host.bin, "terrella")}
}

// copyOf returns the service in an archive.
func (v version) copyOf(tb testing.TB, name string) *desk {
	if _, err := os.Stat("/usr/lib/postgresql"); err != nil {
		tb.Skip("it needs Debian's PostgreSQL")
	}
	d := &desk{TB: tb, dir: tb.TempDir(), command: v.command, env: os.Environ()}
	archive, err := txtar.ParseFile(name)
	d.must(err)
	d.must(txtar.Write(archive, d.dir))
	return d
}

func (v version) newDesk(tb testing.TB) *desk {
	d := v.copyOf(tb, "testdata/desk.txtar")
	d.run("go", "mod", "edit", "-require="+packagePath+"@v0.0.0", "-replace="+packagePath+"="+v.checkout)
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

// try returns what a command has printed, and its CPU time.
func (d *desk) try(program string, args ...string) (string, time.Duration, error) {
	cmd := d.start(program, args...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return "", 0, err
	}
	return string(out), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime(), err
}

// run is like try for a command that has to succeed.
func (d *desk) run(program string, args ...string) (string, time.Duration) {
	d.Helper()
	printed, cpu, err := d.try(program, args...)
	if err != nil {
		d.Fatalf("%s %q: %v\n%s", program, args, err, printed)
	}
	return printed, cpu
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
