//go:build linux

package sim_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/machine/hostfs"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
	"github.com/terrella-go/terrella/sim"
)

// outcomes runs each world of a test twice, and returns what came of them. The runs must be the same.
func outcomes(t *testing.T, c sim.Config, fn func(*sim.World)) (all []*pool.Outcome) {
	t.Helper()
	seeds, run := sim.Worlds(t, c, fn)
	for _, seed := range seeds {
		o, _ := run(plan.Case{Seed: seed}, worker.Options{})
		if again, _ := run(plan.Case{Seed: seed}, worker.Options{}); again.Schedule != o.Schedule || again.Events != o.Events {
			t.Errorf("two runs of seed %#x differ", seed)
		}
		all = append(all, o)
	}
	return all
}

// passes is Config.Test, and compares two runs of each world.
func passes(t *testing.T, runs int, fn func(*sim.World)) {
	t.Helper()
	for _, o := range outcomes(t, sim.Config{Runs: runs}, fn) {
		if o.Failure != nil {
			t.Fatalf("seed %#x: %s\n%s", o.Case.Seed, o.Failure.Title(), strings.Join(o.Detail().Log, "\n"))
		}
	}
}

// failureOf returns the message and the log of a world that must fail.
func failureOf(t *testing.T, c sim.Config, fn func(*sim.World)) (*pool.Outcome, string) {
	t.Helper()
	c.Runs = 1
	seeds, run := sim.Worlds(t, c, fn)
	o, _ := run(plan.Case{Seed: seeds[0]}, worker.Options{})
	if o.Failure == nil {
		t.Fatal("the world passes")
	}
	return o, o.Failure.Property + ": " + o.Failure.Message + "\n" + strings.Join(o.Detail().Log, "\n")
}

// script runs a shell script on a new node until it ends.
func script(w *sim.World, text string) *sim.Node {
	n := w.Exec("a", "sh", "-ec", text)
	for n.Running() {
		time.Sleep(time.Second)
	}
	return n
}

func contentsOf(n *sim.Node, name string) string {
	text, _ := disk.ReadFile(n.Disk(), name) // none is empty
	return string(text)
}

func wantFile(w *sim.World, n *sim.Node, name, want string) {
	if got := contentsOf(n, name); got != want {
		w.Errorf("%s has %q, want %q", name, got, want)
	}
}

func TestExecHasTheWorldsMachine(t *testing.T) {
	passes(t, 1, func(w *sim.World) {
		n := script(w, `exec >/out; uname -n; id -u; sleep 3600; date +%FT%H; echo b a | tr ' ' '\n' | sort`)
		wantFile(w, n, "out", "a\n1000\n2027-01-01T01\na\nb\n")
	})
}

// MariaDB does not sync its log if that has the device of /dev/shm.
func TestSharedMemoryIsNotOnTheDisk(t *testing.T) {
	passes(t, 1, func(w *sim.World) {
		script(w, `[ $(stat -c %d /dev/shm) != $(stat -c %d /tmp) ]`)
	})
}

func TestExecFollowsTheSeed(t *testing.T) {
	orders, numbers := make(map[string]bool), make(map[string]bool)
	passes(t, 8, func(w *sim.World) {
		n := script(w, `for i in 1 2 3 4; do (: </dev/null; echo $i >>/order) & done; wait
			head -c8 /dev/urandom >/number`)
		orders[contentsOf(n, "order")], numbers[contentsOf(n, "number")] = true, true
	})
	if len(orders) < 2 || len(numbers) != 8 {
		t.Errorf("8 seeds give %d orders of processes, and %d random numbers", len(orders), len(numbers))
	}
}

// A program that differs only in what it writes has the same schedule and the same events.
func TestExecHashesData(t *testing.T) {
	hash := func(text string) plan.Number {
		return outcomes(t, sim.Config{Runs: 1}, func(w *sim.World) { script(w, "echo "+text+" >/dev/null") })[0].Events
	}
	if hash("a") == hash("b") {
		t.Error("the hash does not depend on the data of system calls")
	}
}

// Minimizing has a budget of counted work. A real program makes many calls in one step.
func TestRealProgramsCountAsWork(t *testing.T) {
	cost := func(text string) int64 {
		return pool.Test{}.Cost(outcomes(t, sim.Config{Runs: 1}, func(w *sim.World) { script(w, text) })[0])
	}
	idle, calls, starts := cost(":"), cost("for i in $(seq 300); do echo; done >/dev/null"), cost("env; env; env; env")
	if calls < idle+int64(20*time.Millisecond) || starts < 4*idle {
		t.Errorf("nothing costs %d, 300 calls %d, and 4 programs %d", idle, calls, starts)
	}
}

func TestExecStartsWithTheTestsFiles(t *testing.T) {
	passes(t, 4, func(w *sim.World) {
		a, b := w.Exec("a", "/start"), w.Exec("b", "/start")
		for _, n := range []*sim.Node{a, b} {
			disk.WriteFile(n.Disk(), "start", []byte("#!/bin/sh\ncat /word >>/out; sync; exec sleep 1000\n"), 0o755)
			disk.WriteFile(n.Disk(), "word", []byte("x"), 0o644)
		}
		time.Sleep(2 * time.Second)
		b.Crash()
		b.Restart()
		time.Sleep(2 * time.Second)
		wantFile(w, a, "out", "x")
		wantFile(w, b, "out", "xx")
	})
}

// counter counts seconds in a file, and syncs the first three.
const counter = `trap 'echo stopped >/end; exit' TERM
for i in 1 2 3; do echo $i >>/count; done; sync; while sleep 1; do date +%s >>/count; done`

func TestFaultsStrikeRealPrograms(t *testing.T) {
	lines := func(n *sim.Node) int { return strings.Count(contentsOf(n, "count"), "\n") }
	for name, fault := range map[string]func(*sim.World, *sim.Node){
		"power failure": func(w *sim.World, n *sim.Node) {
			if n.Crash(); !strings.HasPrefix(contentsOf(n, "count"), "1\n2\n3\n") {
				w.Error("what was synced is lost")
			}
		},
		"kill": func(w *sim.World, n *sim.Node) {
			before := contentsOf(n, "count")
			n.Kill()
			time.Sleep(5 * time.Second)
			wantFile(w, n, "count", before)
		},
		"stop": func(w *sim.World, n *sim.Node) {
			n.Stop()
			wantFile(w, n, "end", "stopped\n")
		},
		"pause": func(w *sim.World, n *sim.Node) {
			n.Pause()
			time.Sleep(time.Second) // a write may be under way
			before := lines(n)
			time.Sleep(time.Minute)
			during := lines(n)
			n.Resume()
			if time.Sleep(3 * time.Second); during != before || lines(n) == before {
				w.Errorf("%d lines before the pause, %d at its end, %d afterwards", before, during, lines(n))
			}
		},
		"clock": func(w *sim.World, n *sim.Node) {
			n.Clock().Jump(time.Unix(2e9, 0).Sub(n.Clock().Now()))
			if time.Sleep(3 * time.Second); !strings.Contains(contentsOf(n, "count"), "\n200000000") {
				w.Error("the program does not see the jump")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 1, func(w *sim.World) {
				n := w.Exec("a", "sh", "-c", counter)
				time.Sleep(3 * time.Second)
				fault(w, n)
			})
		})
	}
}

func TestPowerFailureLosesWhatARealProgramHasNotSynced(t *testing.T) {
	sim.Config{Planted: true, Expect: `^out has ".*", want "text`}.Test(t, func(w *sim.World) {
		n := script(w, "echo text >/out")
		n.Crash()
		wantFile(w, n, "out", "text\n")
	})
}

// A program may give up when its disk fails, and is started again.
func TestExecGivesUpForItsDisk(t *testing.T) {
	for _, fault := range []string{"disk-full", "fsync-error"} {
		passes(t, 1, func(w *sim.World) {
			n := w.Exec("a", "sh", "-ec",
				"sleep 1; head -c 10000 /dev/zero >>/data; sync /data; echo ok >/out; sleep 1000")
			w.Inject(sim.Plan{fault + " a at 500ms for 5s"})
			if time.Sleep(4 * time.Second); contentsOf(n, "out") != "" {
				w.Error("the program has not noticed: ", fault)
			}
			time.Sleep(10 * time.Second)
			wantFile(w, n, "out", "ok\n")
		})
	}
}

func TestExecKeepsADaemonRunning(t *testing.T) {
	passes(t, 2, func(w *sim.World) {
		n := script(w, "(sleep 60; echo late >/out) &")
		wantFile(w, n, "out", "late\n")
	})
}

func TestExecLetsAProgramEndItsChildren(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs many shells")
	}
	const helper = `sh -c 'trap "exit 1" TERM; while :; do sleep 0.1; done' & `
	for name, text := range map[string]string{
		"terminated":       "sleep 500 & sleep 1; kill $!",
		"killed":           "sleep 500 & sleep 1; kill -KILL $!",
		"any signal":       "sleep 500 & sleep 1; kill -USR2 $!",
		"by a sibling":     "sleep 500 & p=$!; (sleep 5; kill $p) &",
		"handles it":       helper + "sleep 1; kill $!",
		"nobody reads":     "mkfifo p; (sleep 2; exec echo late) >p & exec 3<p",
		"never waited for": "false & exec sleep 1",
	} {
		t.Run(name, func(t *testing.T) { passes(t, 4, func(w *sim.World) { script(w, text) }) })
	}
}

func TestExecFailsWithItsDaemon(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"exit code":       {"(sleep 5; exit 3) &", "exit code 3"},
		"own signal":      {"sh -c 'sleep 5; kill $$' &", `the signal "terminated"`},
		"crash":           {"sh -c 'sleep 5; kill -SEGV $$' &", "segmentation fault"},
		"after a reload":  {`sh -c 'trap : HUP; sleep 2; exit 3' & sleep 1; kill -HUP $!`, "exit code 3"},
		"ignores the end": {`sh -c 'trap "" TERM; sleep 60; exit 3' & sleep 1; kill $!`, "exit code 3"},
		"ends its child":  {"(sleep 500 & sleep 5; kill $!; exit 3) &", "exit code 3"},
		"broken pipe":     {"sh -c 'sleep 5; kill -PIPE $$' &", "broken pipe"},
		"outlived":        {"(sleep 50 & sleep 5; exit 3) &", "exit code 3"},
	} {
		t.Run(name, func(t *testing.T) {
			_, text := failureOf(t, sim.Config{}, func(w *sim.World) { script(w, c.text) })
			wantAll(t, text, c.want)
		})
	}
}

func TestExecSaysWhyAProgramFails(t *testing.T) {
	for _, c := range []struct {
		name    string
		command []string
		want    []string
	}{
		{"exit code", []string{"sh", "-c", "echo first; printf last >&2; exit 3"},
			[]string{"node a: sh ended with exit code 3; its last line is: last", "a: first"}},
		{"crash", []string{"sh", "-c", "kill -SEGV $$"},
			[]string{`sh ended by the signal "segmentation fault" at `, "+0x"}},
		{"crash of a child", []string{"sh", "-c", "sh -c 'kill -ABRT $$'; exit 1"},
			[]string{`: sh ended by the signal "aborted" at `}},
		{"no program", []string{"/tmp"}, []string{"cannot start /tmp: permission denied"}},
		{"file of the test", []string{"cat", "exec_test.go"}, []string{"The node has no file exec_test.go"}},
		{"missing call", []string{"unshare", "--mount", "true"},
			[]string{
				fmt.Sprintf("system call unshare (number %d on ", syscall.SYS_UNSHARE), ") is not possible",
				"; asked for by unshare, at ",
			}},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, text := failureOf(t, sim.Config{}, func(w *sim.World) {
				w.Exec("a", c.command[0], c.command[1:]...)
				time.Sleep(time.Second)
			})
			wantAll(t, text, c.want...)
		})
	}
}

func TestExecReportsAThreadThatSpins(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it waits until a thread counts as spinning")
	}
	spin := func(w *sim.World) {
		w.Exec("a", "sh", "-c", "while :; do i=$((i+1)); done")
		time.Sleep(250 * time.Millisecond)
	}
	o, text := failureOf(t, sim.Config{Watchdog: 200 * time.Millisecond, ExactTime: true}, spin)
	wantAll(t, text, "no yield: node a: a thread of sh ran for 200ms of real time without a system call")
	wantAll(t, o.Detail().Stack, "the thread was stopped at ", "+0x")
	if strings.Contains(o.Failure.Message, "+0x") {
		t.Error("the message, which is part of the hash of events, holds a place that differs from run to run")
	}
	if !o.Failure.Machine {
		t.Error("the failure is taken for one that repeats exactly")
	}
	if stub.CanStep && o.Failure.Refused() {
		t.Error("the thread has nobody to wait for, so its loop is the program's fault")
	} else if !stub.CanStep && !o.Failure.Refused() {
		t.Error("the program is blamed for a loop that may be waiting for a signal")
	}
	sim.Config{Runs: 1, Watchdog: 200 * time.Millisecond, Preempt: true}.Test(t, spin)
}

func TestExecRefusesAWaitThatCountsItsRounds(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it waits until a thread counts as spinning")
	}
	if _, err := exec.LookPath("cc"); err != nil {
		t.Skip("it needs a C compiler")
	}
	program := filepath.Join(t.TempDir(), "counting")
	if out, err := exec.Command("cc", "-pthread", "-o", program, "testdata/counting.c").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	wait := func(w *sim.World) {
		n := w.Exec("a", program)
		if time.Sleep(time.Minute); n.Running() {
			w.Error("the program has not ended")
		}
	}
	o, text := failureOf(t, sim.Config{Watchdog: 200 * time.Millisecond}, wait)
	if !o.Failure.Refused() {
		t.Errorf("a correct program is blamed:\n%s", text)
	}
	sim.Config{Runs: 1, Watchdog: 200 * time.Millisecond, Preempt: true}.Test(t, wait)
}

// A loop that changes nothing gives way. If nothing ends it, it fails the world even after the test has returned.
func TestExecReportsALoopThatNothingEnds(t *testing.T) {
	if !stub.CanStep {
		t.Skip("only amd64 can step through a loop; TestExecReportsAThreadThatSpins covers what happens here")
	}
	if testing.Short() {
		t.Skip("long: steps through the loop many times, which is slow in a virtual machine")
	}
	_, text := failureOf(t, sim.Config{}, func(w *sim.World) {
		w.Exec("a", "sh", "-c", "while :; do :; done")
		time.Sleep(250 * time.Millisecond)
	})
	wantAll(t, text, "no yield: node a: a thread of sh has waited for 1m0s in a loop without a system call")
}

// A program outside of the system's directories has a path on the node that is the same in each run.
func TestExecRunsAProgramOfTheTest(t *testing.T) {
	program := filepath.Join(t.TempDir(), "where")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho $0 >/out\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	passes(t, 1, func(w *sim.World) {
		n := w.Exec("a", program)
		time.Sleep(time.Second)
		wantFile(w, n, "out", "/usr/local/bin/where\n")
	})
}

// Go programs find an empty file of their node's name in /usr/bin.
func TestNodeMayHaveTheNameOfItsProgram(t *testing.T) {
	passes(t, 1, func(w *sim.World) {
		n := w.Exec("touch", "touch", "/out")
		time.Sleep(time.Second)
		if _, err := n.Disk().Stat("out"); err != nil {
			w.Error(err)
		}
	})
}

// runOnNode runs f as the program of a node, and waits for it.
func runOnNode(w *sim.World, f func(ctx context.Context) error) {
	n := w.Node("a", func(ctx context.Context, _ *sim.Node) error { return f(ctx) })
	for n.Running() {
		time.Sleep(time.Second)
	}
}

func TestGoProgramsStartChildren(t *testing.T) {
	same := func(what string, got any, want string) error {
		if fmt.Sprint(got) != want {
			return fmt.Errorf("%s: %q, want %q", what, got, want)
		}
		return nil
	}
	for name, f := range map[string]func(context.Context) error{
		"pipes, directory and environment": func(context.Context) error {
			os.WriteFile("/tmp/file", []byte("of the node\n"), 0o644)
			cmd := exec.Command("sh", "-c", `cat file -; echo $X $PPID >&2`)
			cmd.Dir, cmd.Env, cmd.Stdin = "/tmp", append(os.Environ(), "X=y"), strings.NewReader("input\n")
			out, err := cmd.CombinedOutput()
			return errors.Join(err, same("output", string(out), fmt.Sprintf("of the node\ninput\ny %d\n", os.Getpid())))
		},
		"more than a pipe holds": func(context.Context) error {
			cmd := exec.Command("cat")
			cmd.Stdin = strings.NewReader(strings.Repeat("x", 1<<20))
			out, err := cmd.Output()
			return errors.Join(err, same("bytes", len(out), "1048576"))
		},
		"exit code": func(context.Context) error {
			return same("error", exec.Command("/bin/sh", "-c", "exit 7").Run(), "exit status 7")
		},
		"time-out": func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			return same("error", exec.CommandContext(ctx, "sleep", "1000").Run(), "signal: killed")
		},
		"signal to a group": func(context.Context) error {
			cmd := exec.Command("sh", "-c", "sleep 1000 & sleep 1000; echo late")
			cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			out, _ := cmd.StdoutPipe()
			if err := cmd.Start(); err != nil {
				return err
			}
			time.Sleep(time.Second)
			syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM)
			said, _ := io.ReadAll(out)
			return errors.Join(same("output", string(said), ""), same("error", cmd.Wait(), "signal: terminated"))
		},
		"a lock of the parent": func(context.Context) error {
			f, _ := os.Create("/lock")
			defer f.Close()
			syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
			return same("error", exec.Command("flock", "-n", "/lock", "true").Run(), "exit status 1")
		},
		"no such program": func(context.Context) error {
			err := exec.Command("no-such-program").Run()
			return errors.Join(same("not found", errors.Is(err, exec.ErrNotFound), "true"),
				same("by path", exec.Command("/bin/no-such").Run(), "fork/exec /bin/no-such: no such file or directory"))
		},
		"privileges": func(context.Context) error {
			cmd := exec.Command("true")
			cmd.SysProcAttr = &syscall.SysProcAttr{Chroot: "/tmp"}
			return same("refused", errors.Is(cmd.Run(), syscall.ENOSYS), "true")
		},
	} {
		t.Run(name, func(t *testing.T) { passes(t, 3, func(w *sim.World) { runOnNode(w, f) }) })
	}
}

func TestChildrenEndWithTheirNode(t *testing.T) {
	passes(t, 3, func(w *sim.World) {
		n := w.Program("a", func() {
			exec.Command("sh", "-c", "sleep 5; echo late >/out").Start()
			time.Sleep(time.Second)
		})
		time.Sleep(time.Minute)
		wantFile(w, n, "out", "")
	})
}

// Servers that Terrella has no code for answer on the world's network, also after a crash.
func TestExecRunsServers(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it starts and crashes several real servers")
	}
	for _, c := range []struct {
		command []string
		file    string
	}{
		{[]string{"nginx", "-e", "stderr", "-c", "/server"}, `daemon off; worker_processes 2; pid /tmp/pid; events {}
			http { access_log off; server { listen 8080; location / { return 200 "hello $request_id"; } } }`},
		{[]string{"python3", "/server"}, `import http.server, random
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"hello %f" % random.random())
http.server.ThreadingHTTPServer(("", 8080), Handler).serve_forever()`},
		{[]string{"node", "/server"},
			`require("http").createServer((_, r) => r.end("hello " + Math.random())).listen(8080)`},
	} {
		t.Run(c.command[0], func(t *testing.T) {
			if hostfs.Find(c.command[0]) == "" {
				t.Skip("it is not installed")
			}
			runs := 10
			if testing.Short() {
				runs = 1
			}
			passes(t, runs, func(w *sim.World) {
				n := w.Exec("web", c.command[0], c.command[1:]...)
				disk.WriteFile(n.Disk(), "server", []byte(c.file), 0o644)
				get := func() error {
					r, err := (&http.Client{Timeout: time.Second}).Get("http://web:8080/")
					if err != nil {
						return err
					}
					defer r.Body.Close()
					body, err := io.ReadAll(r.Body)
					if w.Log(string(body)); err == nil && !strings.HasPrefix(string(body), "hello ") {
						w.Errorf("the answer is %q", body)
					}
					return err
				}
				w.Eventually(time.Minute, "it answers", get)
				n.Crash()
				n.Restart()
				w.Eventually(time.Minute, "it answers again", get)
			})
		})
	}
}
