package snapshots

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/sweep"
	"github.com/terrella-go/terrella/internal/search/worker"
)

var branchCount = flag.Int("branches", 60, "how many branches TestUseStaysLevel runs")

// startWorker returns a worker of a subject, as a campaign has one.
func startWorker(t testing.TB, flags ...string) *pool.Worker {
	adoptOrphans(t)
	p := worker.Program{Binary: executable(t), Args: flags, Env: os.Environ()}
	w := pool.NewWorker(t.Context(), pool.Test{Name: "TestSubject", Call: 1, Program: func() worker.Program { return p }}, nil)
	t.Cleanup(w.Kill)
	return w
}

// newWorker is like startWorker, but also returns the worlds of the subject's sweep.
func newWorker(t testing.TB, flags ...string) (w *pool.Worker, tasks []pool.Task) {
	w = startWorker(t, flags...)
	collect := func(task pool.Task) *pool.Outcome {
		if !task.SharesBeginning {
			return w.Run(t.Context(), task)
		}
		tasks = append(tasks, task)
		return &pool.Outcome{Case: task.Case}
	}
	for range (&sweep.Sweep{Seed: 1, Faults: 1}).Worlds(pool.Serial(collect)) {
	}
	return w, tasks
}

func TestMishapsOfBranchesLeaveNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it waits for branches that hang or run out of memory")
	}
	if err := lacksC(); err != nil {
		t.Skip(err)
	}
	program := compiled(t)
	for _, subject := range []string{"exits", "panics", "killed", "orphaned", "spins", "grows"} {
		t.Run(subject, func(t *testing.T) {
			w, tasks := newWorker(t, "-subject="+subject, program)
			task := tasks[0] // it crashes the real program, so the branch starts a keeper of its own
			got := w.Run(t.Context(), task)
			task.SharesBeginning = false
			want := w.Run(t.Context(), task)
			if got.Failure != nil || pool.Compare(got, want) != pool.Identical {
				t.Errorf("the mishap has changed the outcome: %+v", got.Failure)
			}
			if _, err := os.Stat(mishapFile(strings.TrimPrefix(program, "-program="), subject)); err != nil {
				t.Errorf("no branch has had the mishap: %v", err)
			}
			w.Kill()
			wantNoProcesses(t)
		})
	}
}

func TestSignalsEndAllCopies(t *testing.T) {
	if err := lacksC(); err != nil {
		t.Skip(err)
	}
	if signal.Ignored(syscall.SIGINT) {
		t.Skip("this process ignores SIGINT, as a shell's background jobs do, and so would its children")
	}
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		program := compiled(t)
		r := start(t, "hangs", program)
		for err := os.ErrNotExist; err != nil; time.Sleep(10 * time.Millisecond) {
			_, err = os.Stat(mishapFile(strings.TrimPrefix(program, "-program="), "hangs"))
		}
		must(t, syscall.Kill(-r.Process.Pid, sig)) // as a terminal does
		if r.Wait() == nil {
			t.Errorf("the test has passed in spite of %v", sig)
		}
		reapAll() // the branch would hang for an hour
	}
}

// A use is what all processes below this one hold.
type use struct{ processes, descriptors, mebibytes int }

func currentUse() (u use) {
	for _, pid := range descendants(os.Getpid()) {
		open, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
		u.processes++
		u.descriptors += len(open)
		u.mebibytes += int(processes.Resident(pid) >> 20)
	}
	return u
}

func TestUseStaysLevel(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs many branches with a real program")
	}
	if err := lacksC(); err != nil {
		t.Skip(err)
	}
	w, tasks := newWorker(t, "-subject=real", compiled(t))
	const parts = 5
	first, uses := make([]*pool.Outcome, len(tasks)), make([]use, parts)
	var base int
	for part := range parts {
		for n := part * *branchCount / parts; n < (part+1)**branchCount/parts; n++ {
			i := n % len(tasks)
			o := w.Run(t.Context(), tasks[i])
			first[i] = cmp.Or(first[i], o)
			if o.Failure != nil || pool.Compare(o, first[i]) != pool.Identical {
				t.Fatalf("branch %d differs from branch %d, with the faults %v: %+v", n, i, o.Case.Faults, o.Failure)
			}
		}
		w.Run(t.Context(), tasks[0])                       // it leaves the same snapshots each time,
		w.Run(t.Context(), pool.Task{Case: tasks[0].Case}) // and its branch has time to exit
		uses[part] = currentUse()
		t.Logf("after %d branches: %+v", (part+1)**branchCount/parts, uses[part])
		all := descendants(os.Getpid())
		if len(all) < 2 || base != 0 && all[1] != base {
			t.Fatal("the worker has lost its snapshots")
		}
		base = all[1]
	}
	early, late := uses[1], uses[parts-1]
	const branchDescriptors, heapRoom = 20, 256 // one branch may still be exiting, and each heap may fill up once
	if late.processes > early.processes+1 || late.descriptors > early.descriptors+branchDescriptors ||
		late.mebibytes > early.mebibytes+heapRoom {
		t.Errorf("the use grows: %+v", uses)
	}
	w.Kill()
	wantNoProcesses(t)
}
