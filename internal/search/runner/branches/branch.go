package branches

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// This file is what runs in the copies of the test's process.

// A Program runs the worlds of a test.
type Program interface {
	// State returns a comparable value, which changes when a world leaves something that later worlds need.
	State() any
	// SharedMemory begins to watch what the test's variables hold.
	SharedMemory() *kernel.SharedMemory
	// Prepare does the work for a task that all later branches of this process can use. It runs no world.
	Prepare(pool.Task)
	// ForgetReferences drops all references, also the files in which copies have shared theirs.
	ForgetReferences()
	// RunBranch runs the world of the branch's task. It returns nil if it had to run references instead, after which
	// a new branch can do the task.
	RunBranch(*Branch) *pool.Outcome
}

// A result is the reply of a branch.
type result struct {
	Outcome   results.Outcome
	Asked     bool          // see pool.Outcome
	Effort    time.Duration // since the latest snapshot
	Output    string
	Reference []byte // see Branch

	// Resumed says that the world has gone on from a snapshot. If not, Refusal may say why none could be taken.
	Resumed bool
	Refusal string
	// Again asks for the task to be sent once more.
	Again bool
	// Unsound, unless it is empty, says why the world has to run in the test's own process.
	Unsound string
}

// A Branch is a copy of the test's process that runs one world.
type Branch struct {
	// Task changes when [Branch.Offer] returns in a branch for a later request.
	Task pool.Task
	// Reference is set by the program if the task is a reference, and has a result.
	Reference []byte

	program Program
	request []byte
	result  result
	// These say how far the world had come at its latest snapshot.
	cost, cpu time.Duration
}

// serve is all that the base of a stack does. The rest of the function runs once in each branch.
func serve(p Program) {
	state, memory, callsOfC := p.State(), p.SharedMemory(), runtime.NumCgoCall()
	b := &Branch{program: p}
	b.setRequest(snapshot.Serve(func(request []byte) { p.Prepare(decode(request)) }))
	o := p.RunBranch(b)

	r := &b.result
	switch written := slices.DeleteFunc(snapshot.Written(), isTestLog); {
	case len(written) > 0:
		r.Unsound = "the worlds write to " + written[0]
	case snapshot.WokeOthers():
		r.Unsound = "the worlds wake a goroutine that runs outside of them"
	case memory.Changed():
		r.Unsound = "the worlds change a variable that outlives them"
	case runtime.NumCgoCall() != callsOfC:
		r.Unsound = "the test's function calls C"
	case p.State() != state:
		r.Unsound = "the worlds keep finding out something that later ones need"
	case o == nil:
		r.Again = true
	case o.Escaped:
		r.Unsound = o.Escape()
	default:
		r.Outcome, r.Asked = o.Outcome, o.Asked
		r.Effort = b.effort(o.Cost())
		r.Output, r.Reference = snapshot.Output(), b.Reference
	}
	snapshot.Reply(encode(r))
}

// isTestLog reports whether a file is the one in which package testing notes for the go command what the test has read.
func isTestLog(name string) bool {
	log := flag.Lookup("test.testlogfile").Value.String()
	dir, err := filepath.EvalSymlinks(filepath.Dir(log))
	return err == nil && filepath.Join(dir, filepath.Base(log)) == strings.TrimSuffix(name, " (deleted)")
}

func (b *Branch) setRequest(request []byte) {
	b.request = request
	b.Task = decode(request)
}

// Begin is called just before a world that may offer snapshots.
func (b *Branch) Begin() { b.cpu = processes.OwnCPU() }

// effort returns the work since the latest snapshot, as pool.Outcome.Effort counts it.
func (b *Branch) effort(cost time.Duration) time.Duration {
	return max(cost-b.cost, processes.OwnCPU()-b.cpu)
}

// Offer is called within kernel.Pause, by a world that is about to use a part of its case, and has had some cost so
// far. If a snapshot pays off here, Offer returns once in each of its branches, and the world has to go on with the
// case of b.Task.
//
// Fit judges the faults, the operations, the scenario and the script of another task. All else has to be equal.
func (b *Branch) Offer(cost time.Duration, fit func(pool.Task) snapshot.Fit) {
	if b.effort(cost) < minSaving {
		return
	}
	fixed, pid := fixedPart(b.Task), os.Getpid()
	request, err := snapshot.Take(b.request, func(request []byte) snapshot.Fit {
		t := decode(request)
		if fixedPart(t) != fixed {
			return snapshot.TooLate
		}
		b.program.Prepare(t)
		return fit(t)
	})
	if err != nil {
		b.result.Refusal = err.Error()
		return
	}
	b.setRequest(request)
	b.result.Resumed = true
	if os.Getpid() != pid { // otherwise the snapshot has given up its place, and has to take the next one
		b.cost, b.cpu = cost, 0
	}
}

// fixedPart returns all of a task that its world needs from the very beginning.
func fixedPart(t pool.Task) string {
	t.Faults, t.Scenario = nil, nil
	t.Reference = nil
	t.Chosen, t.Ops = false, nil
	t.Verify, t.Brief = false, false
	if survey := t.ListCallSites; survey != nil {
		t.ListCallSites = &worker.Survey{Operations: survey.Operations} // its other fields matter only at the end
	}
	if t.Endings != nil {
		t.Endings = new(worker.Endings)
	}
	return string(encodeTask(t))
}

func encodeTask(t pool.Task) []byte { return encode(worker.Run{Case: &t.Case, Options: t.Options}) }

func encode(v any) []byte {
	data, err := json.Marshal(v)
	if err != nil {
		panic(err) // workers get the same types
	}
	return data
}

func decode(request []byte) pool.Task {
	var q worker.Run
	if err := json.Unmarshal(request, &q); err != nil {
		panic(err) // encodeTask has made it
	}
	return pool.Task{Case: *q.Case, Options: q.Options}
}
