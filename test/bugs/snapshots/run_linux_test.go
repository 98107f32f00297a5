package snapshots

import (
	"cmp"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// A run is one process of TestSubject.
type run struct {
	*exec.Cmd
	dir    string
	output strings.Builder
	hashes []string
}

// start begins the sweep of a subject. This process adopts whatever that leaves behind.
func start(t testing.TB, subject string, flags ...string) *run {
	t.Helper()
	r := prepare(t, subject, flags...)
	must(t, r.Start())
	return r
}

// prepare returns a run that has not started yet.
func prepare(t testing.TB, subject string, flags ...string) *run {
	t.Helper()
	adoptOrphans(t)
	r := &run{dir: t.TempDir()}
	must(t, os.Mkdir(r.path("tmp"), 0o700))
	args := []string{
		"-test.run=^TestSubject$", "-test.v", "-subject=" + subject,
		"-sim.dir=" + r.path("failures"), "-sim.hashes=" + r.path("hashes"), "-sim.sweep=only",
	}
	r.Cmd = exec.CommandContext(t.Context(), executable(t), append(args, flags...)...)
	r.Env = append(os.Environ(), "TMPDIR="+r.path("tmp"))
	r.Stdout, r.Stderr = &r.output, &r.output
	r.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return r
}

func executable(t testing.TB) string {
	name, err := os.Executable()
	must(t, err)
	return name
}

func (r *run) path(name string) string { return filepath.Join(r.dir, name) }

// complete runs a subject to its end, and checks that it has left no process and no temporary file.
func complete(t testing.TB, subject string, flags ...string) *run {
	t.Helper()
	r := start(t, subject, flags...)
	r.Wait()
	text, _ := os.ReadFile(r.path("hashes"))
	r.hashes = slices.Collect(strings.Lines(string(text)))
	wantNoProcesses(t)
	if left, _ := os.ReadDir(r.path("tmp")); len(left) > 0 {
		t.Errorf("%s has left the files %v", subject, left)
	}
	return r
}

// passes is complete for a subject that has to pass.
func passes(t testing.TB, subject string, flags ...string) *run {
	t.Helper()
	r := complete(t, subject, flags...)
	if !r.ProcessState.Success() || len(r.hashes) < 2 {
		t.Fatalf("%s has not passed a sweep:\n%s", subject, &r.output)
	}
	return r
}

func (r *run) says(t testing.TB, text string) {
	t.Helper()
	if !strings.Contains(r.output.String(), text) {
		t.Errorf("the output lacks %q:\n%s", text, &r.output)
	}
}

// number returns the number that a pattern finds in the output, or 0.
func (r *run) number(pattern string) (n int) {
	if m := regexp.MustCompile(pattern).FindStringSubmatch(r.output.String()); m != nil {
		n, _ = strconv.Atoi(m[1])
	}
	return n
}

func (r *run) resumed() int { return r.number(`(\d+) worlds? continued from snapshots`) }

func (r *run) references() int { return r.number(`snapshots also served (\d+) reference`) }

// wantSameWorlds compares the hashes of two runs, world by world.
func wantSameWorlds(t testing.TB, with, without *run) {
	t.Helper()
	if !slices.Equal(with.hashes, without.hashes) {
		t.Errorf("the worlds differ. With snapshots:\n%s\nWithout:\n%s\n%s", with.hashes, without.hashes, &with.output)
	}
}

func adoptOrphans(t testing.TB) {
	const _PR_SET_CHILD_SUBREAPER = 36
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, _PR_SET_CHILD_SUBREAPER, 1, 0); errno != 0 {
		t.Fatal(errno)
	}
}

// descendants returns the ids of all processes below one, zombies included.
func descendants(pid int) (all []int) {
	for _, child := range processes.Children(pid) {
		all = slices.Concat(all, []int{child.ID}, descendants(child.ID))
	}
	return all
}

func wantNoProcesses(t testing.TB) {
	t.Helper()
	if left := descendants(os.Getpid()); left != nil {
		t.Errorf("the processes %v are left", left)
		reapAll()
	}
}

// reapAll returns when this process has no children any more.
func reapAll() {
	for err := error(nil); err != syscall.ECHILD; {
		_, err = syscall.Wait4(-1, nil, 0, nil)
	}
}

var precompiled = flag.String("stateful", "", "the `file` of testdata/stateful.c, for a machine without a compiler")

// compiled returns the flag for the subjects that run testdata/stateful.c.
func compiled(t testing.TB) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "stateful")
	if *precompiled != "" {
		data, err := os.ReadFile(*precompiled)
		must(t, cmp.Or(err, os.WriteFile(name, data, 0o700)))
		return "-program=" + name
	}
	if out, err := exec.Command("cc", "-pthread", "-o", name, "testdata/stateful.c").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return "-program=" + name
}

// lacksC returns why no C program can run in a world here, or nil.
func lacksC() error {
	_, err := exec.LookPath(cmp.Or(*precompiled, "cc"))
	return cmp.Or(err, stub.Probe())
}

// psql returns the flag for the subjects that run PostgreSQL's client, or why they can't run here.
func psql() (string, error) {
	dir, err := installed.Postgres()
	return "-program=" + filepath.Join(dir, "psql"), cmp.Or(err, stub.Probe())
}
