//go:build linux

package system

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/terrella-go/terrella/sim"
)

const (
	// fileSequencesVariable says how many sequences of file system calls are compared.
	fileSequencesVariable = "TERRELLA_FILE_SEQUENCES"
	// fileChildVariable has the test make that many sequences on the real kernel, and print them.
	fileChildVariable = "SYSTEM_FILE_SEQUENCES"
)

// TestFileSequences makes generated sequences of file system calls on the real kernel and on a node.
// Each call must have the same result.
func TestFileSequences(t *testing.T) {
	if count := os.Getenv(fileChildVariable); count != "" {
		printFileSequences(must(strconv.Atoi(count)))
	}
	count, err := strconv.Atoi(cmp.Or(os.Getenv(fileSequencesVariable), "200"))
	if err != nil {
		t.Fatalf("%s: %v", fileSequencesVariable, err)
	}
	kernel := fileSequencesOnKernel(t, count)
	differ, kinds := 0, map[string]bool{}
	for seed, node := range fileSequencesOnNodes(t, count) {
		at, report := firstDifference(kernel[seed], node)
		if report == "" {
			continue
		}
		differ++
		if !kinds[at] && len(kinds) < 20 {
			kinds[at] = true
			t.Errorf("sequence %d:\n%s", seed, report)
		}
	}
	t.Logf("%d of %d sequences differ", differ, count)
	if all := strings.Join(kernel, ""); count >= 200 {
		for _, errno := range []string{"EMFILE", "ELOOP", "EACCES", "ENOTEMPTY", "EISDIR", "EBADF", "EFBIG"} {
			if !strings.Contains(all, errno) {
				t.Errorf("no call has failed with %s: the sequences are too tame", errno)
			}
		}
	}
}

func TestDifferentSequencesAreFound(t *testing.T) {
	for _, c := range []struct {
		kernel, node string
		differ       bool
	}{
		{"a() = 0\nb() = 1\n", "a() = 0\nb() = 1\n", false},
		{"a() = 0\nb() = 1\n", "a() = 0\nb() = 2\n", true},
		{"a() = 0\nb() = 1\n", "a() = 0\n", true},
		{"a() = 0\n", "a() = ENOTSUP\n", true},
		{"a() = ENOTSUP\nb() = 1\n", "a() = 0\nb() = 2\n", false},
	} {
		if _, report := firstDifference(c.kernel, c.node); (report != "") != c.differ {
			t.Errorf("%q and %q: report %q", c.kernel, c.node, report)
		}
	}
}

// firstDifference returns the name of the first call with different results, and a report. The
// comparison ends at a call that the host's file system does not support.
func firstDifference(kernel, node string) (call, report string) {
	a, b := strings.Split(kernel, "\n"), strings.Split(node, "\n")
	for i := range min(len(a), len(b)) {
		switch {
		case a[i] == b[i]:
		case strings.HasSuffix(a[i], "= "+unix.ErrnoName(unix.EOPNOTSUPP)):
			return "", ""
		default:
			call, _, _ = strings.Cut(a[i], "(")
			return call, fmt.Sprintf("%s\nkernel | %s\nnode   | %s", strings.Join(a[:i], "\n"), a[i], b[i])
		}
	}
	return "", ""
}

func fileSequencesOnKernel(t *testing.T, count int) []string {
	cmd := exec.CommandContext(t.Context(), must(os.Executable()), "-test.run=^TestFileSequences$")
	cmd.Dir = t.TempDir()
	cmd.Env = []string{fileChildVariable + "=" + strconv.Itoa(count)}
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	all := strings.Split(string(out), "\f")
	if err != nil || len(all) != count+1 {
		t.Fatalf("on the machine: %v, after %d sequences\n%s", err, len(all)-1, stderr.Bytes())
	}
	return all
}

// printFileSequences is the process on the real kernel. It does not return.
func printFileSequences(count int) {
	// Without capabilities, permission bits hold for root too. Capabilities belong to a thread.
	runtime.LockOSThread()
	var none [2]unix.CapUserData
	check(unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]))
	// New files would inherit these from the host's temporary directory.
	unix.Removexattr(".", "system.posix_acl_default")
	check(unix.Chmod(".", 0o755))
	syscall.Umask(0o022)
	// The runtime opens the descriptors of its poller now, not in the middle of a sequence.
	r, w := must2(os.Pipe())
	r.Close()
	w.Close()
	for seed := range count {
		var out bytes.Buffer
		runFileSequence(seed, &out)
		os.Stdout.Write(append(out.Bytes(), '\f'))
	}
	syscall.Exit(0)
}

func fileSequencesOnNodes(t *testing.T, count int) []string {
	const perWorld = 100
	all := make([]string, count)
	for first := 0; first < count; first += perWorld {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			done := make(chan struct{})
			w.Node("node", func(context.Context, *sim.Node) error {
				defer close(done)
				for seed := first; seed < min(count, first+perWorld); seed++ {
					check(os.Chdir("/tmp"))
					var out strings.Builder
					program(func(out io.Writer) { runFileSequence(seed, out) }).run(&out)
					all[seed] = out.String()
				}
				return nil
			})
			<-done
		})
	}
	return all
}

// runFileSequence makes the calls of one seed in a new directory. It prints their results and the
// files that are left, and restores the state of the process.
func runFileSequence(seed int, out io.Writer) {
	home := must(unix.Getwd())
	root := home + "/sequence" + strconv.Itoa(seed)
	check(unix.Mkdir(root, 0o755))
	check(unix.Chdir(root))
	s := newFileSequence(seed, root, out)
	for range 60 {
		s.step()
	}
	s.end()
	check(unix.Chdir(home))
	s.printAndRemove(root)
}

// printAndRemove prints a tree and removes it.
func (s *fileSequence) printAndRemove(name string) {
	var st unix.Stat_t
	check(unix.Lstat(name, &st))
	contents := ""
	switch st.Mode & unix.S_IFMT {
	case unix.S_IFLNK:
		contents = must(os.Readlink(name))
	case unix.S_IFREG:
		check(unix.Chmod(name, 0o600))
		contents = digest(must(os.ReadFile(name)))
	case unix.S_IFDIR:
		check(unix.Chmod(name, 0o700))
		for _, e := range must(os.ReadDir(name)) {
			s.printAndRemove(name + "/" + e.Name())
		}
	}
	fmt.Fprintf(s.out, "left(%s) = %s %s\n", strings.TrimPrefix(name, s.root), statText(&st), contents)
	check(os.Remove(name))
}
