//go:build linux

package sim_test

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// descendants returns the real processes below one, parents first. Those that have ended count until they
// are reaped.
func descendants(pid int) (all []int) {
	kernel.Unmarked(0, func() {
		lists, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
		children := make(map[int][]int)
		for _, name := range lists {
			text, _ := os.ReadFile(name) // a process that is gone has no fields
			if fields := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:])); len(fields) > 1 {
				parent, _ := strconv.Atoi(fields[1])
				child, _ := strconv.Atoi(filepath.Base(filepath.Dir(name)))
				children[parent] = append(children[parent], child)
			}
		}
		all = append(all, children[pid]...)
		for i := 0; i < len(all); i++ {
			all = append(all, children[all[i]]...)
		}
	})
	return all
}

const family = "sleep 1000 & (sleep 1000 & sleep 1000) & setsid sleep 1000 & wait"

func TestNoWriteReachesTheRealMachine(t *testing.T) {
	prefix := t.TempDir()
	program := filepath.Join(prefix, "bin", "writer")
	const text = `#!/bin/sh
cd "${0%/*}/.."
exec 2>/errors
cat lib/data >/seen
echo x >lib/data; echo x >>lib/data; echo x >lib/new; rm -f lib/data; mv lib/data lib/moved; chmod 600 lib/data
touch lib/data; mkdir lib/dir; ln lib/data /link && echo x >/link; truncate -s0 lib/data; echo x >/dev/shm/written
exec 3<lib/data; (echo x >/proc/self/fd/3); exit 0
`
	data := filepath.Join(prefix, "lib", "data")
	for name, contents := range map[string]string{program: text, data: "real"} {
		os.MkdirAll(filepath.Dir(name), 0o755)
		if err := os.WriteFile(name, []byte(contents), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	before, _ := os.Stat(data)
	passes(t, 1, func(w *sim.World) {
		n := w.Exec("a", program)
		time.Sleep(5 * time.Second)
		wantFile(w, n, "seen", "real")
		if errors := contentsOf(n, "errors"); strings.Count(errors, "\n") != 11 {
			w.Errorf("not each write has failed:\n%s", errors)
		}
	})
	after, _ := os.Stat(data)
	got, _ := os.ReadFile(data)
	others, _ := os.ReadDir(filepath.Dir(data))
	if string(got) != "real" || len(others) != 1 || after.Mode() != before.Mode() ||
		!after.ModTime().Equal(before.ModTime()) {
		t.Errorf("the file has %q and the mode %v, and its directory has %v", got, after.Mode(), others)
	}
}

func TestNoPacketReachesTheRealMachine(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	passes(t, 1, func(w *sim.World) {
		n := w.Exec("a", "bash", "-c",
			fmt.Sprintf("{ : >/dev/tcp/127.0.0.1/%d; } 2>/out; true", l.Addr().(*net.TCPAddr).Port))
		if time.Sleep(5 * time.Second); !strings.Contains(contentsOf(n, "out"), "Connection refused") {
			w.Errorf("the program says %q", contentsOf(n, "out"))
		}
	})
	own, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close()
	if first, err := l.Accept(); err != nil || first.RemoteAddr().String() != own.LocalAddr().String() {
		t.Errorf("the first connection is not the test's own: %v", err)
	}
}

// realPid is the id of this process, which the function of a world is not told.
var realPid = os.Getpid()

func TestNothingOutlivesAWorld(t *testing.T) {
	held := func() (all []string) {
		files, _ := os.ReadDir("/proc/self/fd")
		for _, f := range files {
			if to, err := os.Readlink("/proc/self/fd/" + f.Name()); err == nil {
				all = append(all, "descriptor "+f.Name()+" "+to)
			}
		}
		mapped, _ := os.ReadFile("/proc/self/maps")
		for line := range strings.Lines(string(mapped)) {
			if strings.Contains(line, "memfd:") {
				all = append(all, line)
			}
		}
		for _, pid := range descendants(realPid) {
			all = append(all, fmt.Sprint("process ", pid))
		}
		return all
	}
	before, most := held(), 0
	for _, end := range []func(*sim.World){func(*sim.World) {}, func(w *sim.World) { w.Fatal("it ends here") }} {
		outcomes(t, sim.Config{Runs: 1}, func(w *sim.World) {
			n := w.Exec("a", "sh", "-c", family)
			time.Sleep(time.Second)
			n.Restart()
			time.Sleep(time.Second)
			most = max(most, len(descendants(realPid)))
			end(w)
		})
	}
	// The collector may close files of earlier tests meanwhile, so only what is new counts.
	left := slices.DeleteFunc(held(), func(s string) bool { return slices.Contains(before, s) })
	if len(left) > 0 || most < 6 {
		t.Errorf("left over: %q; %d processes in a world", left, most)
	}
}

// again returns a command that runs the present test in another process, in which role is set.
func again(t *testing.T, role string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], append([]string{"-test.run=^" + t.Name() + "$"}, args...)...)
	cmd.Env = append(os.Environ(), "TERRELLA_ROLE="+role)
	return cmd
}

// A process that spins makes no call that could fail.
func TestNoProcessOutlivesAKilledTest(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1, Watchdog: -1}.Test(t, func(w *sim.World) {
			w.Exec("a", "sh", "-c", "(sleep 2; while :; do :; done) & "+family)
			time.Sleep(time.Second)
			os.Stdout.WriteString("started\n")
			time.Sleep(time.Hour)
		})
	}
	cmd := again(t, "killed")
	out, _ := cmd.StdoutPipe()
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(out).ReadString('\n')
	all := descendants(cmd.Process.Pid)
	cmd.Process.Kill()
	cmd.Wait()
	if line != "started\n" || len(all) < 7 {
		t.Fatalf("the test says %q, and has the processes %v", line, all)
	}
	for _, pid := range all { // if one stays, this test times out
		for !hasEnded(pid) {
			time.Sleep(10 * time.Millisecond)
		}
	}
}

func hasEnded(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	return err != nil || strings.Contains(string(stat), ") Z ")
}

func TestProcessThatIsKilledFromOutsideIsReported(t *testing.T) {
	for name, victim := range map[string]int{"the keeper": 0, "the program": 1} {
		t.Run(name, func(t *testing.T) {
			o, text := failureOf(t, sim.Config{}, func(w *sim.World) {
				w.Exec("a", "sleep", "10")
				time.Sleep(time.Second)
				all := descendants(realPid)
				syscall.Kill(all[victim], syscall.SIGKILL)
				for !hasEnded(all[victim]) { // a signal takes real time, in which the program could finish its work
				}
				time.Sleep(time.Minute)
			})
			wantAll(t, text, "lost process: node a: something outside of the world has killed the real process of sleep")
			if !o.Failure.Machine {
				t.Error("the failure is taken for one that repeats exactly")
			}
		})
	}
}

func TestReplayTellsOfAnotherInstallation(t *testing.T) {
	if program := os.Getenv("TERRELLA_ROLE"); program != "" {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			w.Exec("a", program)
			time.Sleep(time.Minute)
		})
		return
	}
	dir := t.TempDir()
	program := filepath.Join(dir, "server")
	run := func(text string, args ...string) string {
		if err := os.WriteFile(program, []byte("#!/bin/sh\n"+text), 0o755); err != nil {
			t.Fatal(err)
		}
		out, _ := again(t, program, append(args, "-test.v", "-sim.shrinktime=0")...).CombinedOutput() // most runs fail
		return string(out)
	}
	out := run("exit 1", "-sim.dir="+dir)
	files, _ := filepath.Glob(filepath.Join(dir, t.Name(), "*.json"))
	if len(files) != 1 {
		t.Fatalf("the failure files are %v:\n%s", files, out)
	}
	i := readFile(t, files[0]).Installation
	if i == nil || len(i.Programs["server"]) != 64 || len(i.Programs["sh"]) != 64 {
		t.Fatalf("the file has the installation %+v", i)
	}
	replay := func(text string) string { return run(text, "-sim.replay="+files[0]) }
	const changed = "the installation has changed (another build of server) since it was found"
	wantAll(t, replay("exit 1"), "the run is the same as when it was found: schedule and events")
	wantAll(t, replay("sleep 1; exit 1"), changed+", and fails still")
	// Each of these fails in half of the schedules. So one of them passes in the file's own.
	const draw = "[ $(head -c1 /dev/urandom | od -An -tu1) "
	found := replay(draw+"-lt 128 ]") + replay(draw+"-ge 128 ]")
	if strings.Count(found, changed+", and fails still") != 2 || !strings.Contains(found, "in another schedule") {
		t.Errorf("the failure is not searched for nearby:\n%s", found)
	}
}
