package worker

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/internal/base/orphans"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/failure/plan"
)

// A Program is a test binary that workers are started from.
type Program struct {
	Binary string // built on the patched runtime
	Dir    string // of the package, where its tests run
	// Args are more arguments, such as flags of the package's own.
	Args []string
	// Env is the environment. If it is nil it is that of this process, without the variables that
	// set flags of package sim.
	Env []string
	// Memory is how many bytes a worker may have before it is ended. 0 means no limit.
	Memory uint64
	// Cores is how many cores a worker uses at a time. A world runs on one; the garbage collector
	// uses more. 0 means all.
	Cores int
	// Confined, if it is not empty, is a folder: workers can write nowhere else, and have their temporary
	// files there. Where that can't be seen to, Start fails.
	Confined string
	// Integration is nil unless the binary has existing tests, and these get servers.
	Integration *Integration
	// Output, unless it is nil, gets the lines in which a verbose worker tells of slow worlds.
	Output io.Writer
	// OnStart, unless it is nil, is told the number of each process.
	OnStart func(pid int)
	// Config is told to each worker; Answers, Memory and Scratch are filled in.
	Config Config
}

// variable is the environment variable that makes a test binary a worker. It holds a [Config].
const variable = "TERRELLA_WORKER"

// ErrStart is why no worker could be started. It says nothing about any world.
var ErrStart = errors.New("cannot start a worker")

// A Refusal is the error of a request that makes no sense for a test: a step that its world does not
// reach, say.
type Refusal string

func (r Refusal) Error() string { return string(r) }

// A Process is a worker that runs.
type Process struct {
	cmd     *exec.Cmd
	scratch string // see Config.Scratch
	orders  io.WriteCloser
	answers chan Answer // closed when there are no more
	said    clip
	ended   chan struct{} // closed when the process has ended, and how is known
	killed  atomic.Pointer[string]
	asked   int           // for worlds
	queued  time.Duration // how long it had waited for a processor, at noted
	noted   time.Time
	begun   atomic.Int64 // of these requests
	worlds  atomic.Int64 // that it has run
	busy    atomic.Bool  // it has said so since its patience last ran out
	forks   atomic.Bool  // it has said so
	filled  atomic.Bool  // by earlier worlds: it was ended for its memory, and had run some
}

// Start starts a worker for the tests that a pattern of -test.run matches.
func (p *Program) Start(pattern string) (*Process, error) {
	read, write, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrStart, err)
	}
	defer write.Close()
	args := []string{"-test.run=" + pattern, "-test.timeout=0", "-test.count=1"}
	cmd := exec.Command(p.Binary, append(args, p.Args...)...)
	config := p.Config
	config.Answers = pass(cmd, write)
	config.Memory = p.Memory
	config.Scratch = filepath.Join(cmp.Or(p.Confined, os.TempDir()), "terrella-worker-"+rand.Text())
	text, err := json.Marshal(config)
	if err != nil {
		return nil, err
	}
	w := &Process{cmd: cmd, scratch: config.Scratch, answers: make(chan Answer), ended: make(chan struct{})}
	cmd.Dir = p.Dir
	cmd.Env = append(p.environment(), variable+"="+string(text))
	cmd.Stdout, cmd.Stderr = &w.said, &w.said
	cmd.WaitDelay = lingering
	start := cmd.Start
	if p.Confined != "" {
		cmd.Env = append(cmd.Env, "TMPDIR="+p.Confined)
		start = func() error { return confined(p.Confined, cmd.Start) }
	}
	if w.orders, err = cmd.StdinPipe(); err == nil {
		err = start()
	}
	if err != nil {
		read.Close()
		return nil, fmt.Errorf("%w: %w", ErrStart, err)
	}
	go w.listen(read, cmp.Or(p.Output, io.Discard))
	if p.Memory > 0 {
		go w.watchMemory(p.Memory)
	}
	if p.OnStart != nil {
		p.OnStart(w.ID())
	}
	return w, nil
}

// Command returns a command that runs the binary as a test, and not as a worker. It gets an interrupt when ctx ends.
func (p *Program) Command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, p.Binary, args...)
	cmd.Dir, cmd.Env = p.Dir, p.environment()
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

// lingering is how long output of processes that a worker leaves behind is waited for.
const lingering = time.Second

// passedOn are the variables of Terrella that set no flag of package sim, and that a worker needs.
var passedOn = []string{"TERRELLA_CACHE_SIZE", "TERRELLA_PULL", orphans.Variable}

func (p *Program) environment() []string {
	env := p.Env
	if env == nil {
		for _, v := range os.Environ() {
			name, _, _ := strings.Cut(v, "=")
			if !strings.HasPrefix(name, "TERRELLA_") || slices.Contains(passedOn, name) {
				env = append(env, v)
			}
		}
	}
	env = env[:len(env):len(env)]
	if p.Integration != nil {
		env = append(env, p.Integration.variable())
	}
	if p.Memory > 0 {
		// Below the limit, so that the collector works harder before a worker is lost.
		env = append(env, fmt.Sprint("GOMEMLIMIT=", p.Memory/4*3))
	}
	if p.Cores > 0 {
		env = append(env, fmt.Sprint("GOMAXPROCS=", p.Cores))
	}
	return env
}

// listen hands on answers until there are no more, and then notes how the process has ended.
func (p *Process) listen(from *os.File, output io.Writer) {
	lines := json.NewDecoder(from)
	for {
		var a Answer
		if lines.Decode(&a) != nil {
			break
		}
		if a.Slow != "" {
			fmt.Fprintln(output, a.Slow)
			continue
		}
		if a.Warning != "" {
			fmt.Fprintln(os.Stderr, outside.Lines(a.Warning))
			continue
		}
		if a.Forks {
			p.forks.Store(true)
			continue
		}
		if a.Busy {
			p.busy.Store(true)
			continue
		}
		if a.Begun {
			p.begun.Add(1)
			continue
		}
		if a.Hello == nil {
			p.worlds.Add(1)
		}
		p.answers <- a
	}
	close(p.answers)
	from.Close()
	if p.Killed() {
		killGroup(p.cmd.Process) // it may have ended by itself first
	}
	_ = p.cmd.Wait() // how it ended is in ProcessState
	os.RemoveAll(p.scratch)
	close(p.ended)
}

// Send makes a request. That a process has ended shows in its answers.
func (p *Process) Send(q Request) {
	line, err := json.Marshal(q)
	if err != nil {
		panic(err) // it is ours
	}
	if q.Run != nil {
		p.asked++
	}
	_, _ = p.orders.Write(append(line, '\n'))
}

// Receive returns the next answer. It returns false if there is none: the worker has ended, or is
// ended because the context is done or because it was silent for longer than patience, which is no
// limit if it is 0. Time in which the worker waited for a processor doesn't count: a busy machine changes
// no verdict.
func (p *Process) Receive(ctx context.Context, patience time.Duration) (*Answer, bool) {
	var late <-chan time.Time
	var t *time.Timer
	if patience > 0 {
		t = time.NewTimer(patience)
		defer t.Stop()
		late = t.C
		if time.Since(p.noted) > patience/10 { // to ask takes longer than many a world
			p.queued, p.noted = processes.Unserved(p.cmd.Process.Pid), time.Now()
		}
	}
	for {
		select {
		case a, ok := <-p.answers:
			return &a, ok
		case <-ctx.Done():
			p.Kill("it is not needed any more")
			return nil, false
		case <-late:
			if p.busy.Swap(false) {
				t.Reset(max(patience, 2*time.Second))
				continue
			}
			now := processes.Unserved(p.cmd.Process.Pid)
			if more := now - p.queued; more > patience/10 {
				p.queued, p.noted = now, time.Now()
				t.Reset(more)
				continue
			}
			p.Kill(fmt.Sprintf("it has said nothing for %v", patience))
			return nil, false
		}
	}
}

// Kill ends the process and all that it has started, and waits. The first reason counts.
func (p *Process) Kill(why string) {
	if p.forks.Load() && !p.Ended() {
		// It ends when its input does, once it has reaped its snapshots. Nobody else may, in a container.
		p.killed.CompareAndSwap(nil, &why)
		defer time.AfterFunc(lingering, func() { p.end(why) }).Stop()
	} else {
		p.end(why)
	}
	p.Wait()
}

func (p *Process) end(why string) {
	select {
	case <-p.ended: // another process may have its number
	default:
		p.killed.CompareAndSwap(nil, &why)
		killGroup(p.cmd.Process)
	}
}

// Wait closes the worker's input, which ends it unless its tests are over, and waits for its end.
func (p *Process) Wait() {
	p.orders.Close()
	for range p.answers {
	}
	<-p.ended
}

// Finish has the tests end in order, and waits.
func (p *Process) Finish() {
	p.Send(Request{End: true})
	for range p.answers {
	}
	<-p.ended
	p.orders.Close()
}

// Ended reports whether the process has ended, and all of its answers were received.
func (p *Process) Ended() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// What follows is for a process that has ended.

// Died reports whether the process has ended because of the world that it ran, as far as is known.
// It returns false if there was none yet, and if the process had too much memory after other
// worlds, which may have left it there.
func (p *Process) Died() bool { return int(p.begun.Load()) == p.asked && !p.filled.Load() }

// Killed reports whether Kill or a limit has ended the process.
func (p *Process) Killed() bool { return p.killed.Load() != nil }

// Exited reports whether the process has ended by itself, and not by a signal.
func (p *Process) Exited() bool { return p.cmd.ProcessState.Exited() }

// Passed reports whether its exit code is 0.
func (p *Process) Passed() bool { return p.cmd.ProcessState.Success() }

// How says how the process has ended.
func (p *Process) How() string {
	if why := p.killed.Load(); why != nil {
		return *why
	}
	return p.cmd.ProcessState.String()
}

// Said returns what the process has printed: the beginning and the end, if that was much.
func (p *Process) Said() string { return p.said.String() }

// ID returns the number of the process.
func (p *Process) ID() int { return p.cmd.Process.Pid }

const memoryTick = 100 * time.Millisecond

// watchMemory ends the process when it has more memory than it may have.
func (p *Process) watchMemory(limit uint64) {
	tick := time.NewTicker(memoryTick)
	defer tick.Stop()
	for {
		select {
		case <-p.ended:
			return
		case <-tick.C:
			if size := processes.Resident(p.cmd.Process.Pid); size > limit {
				p.filled.Store(p.worlds.Load() > 0)
				p.end(fmt.Sprintf("it had %d MiB of memory, more than the %d MiB that a worker may have",
					size>>20, limit>>20))
			}
		}
	}
}

// Ask starts a worker for one test, has it answer a request there, and ends it. The test may have
// several calls of sim.Config.Test: a failure file is replayed at each of them until one fails; any
// other request is for the first. Progress is told of what the worker says on the way; it may be
// nil.
//
// An error says why there is no answer: the tests do not start, or have no such test with worlds.
func (p *Program) Ask(ctx context.Context, test string, q Request, progress func(Progress)) (*Answer, error) {
	w, err := p.Start(shell.RunPattern(test))
	if err != nil {
		return nil, err
	}
	defer w.Kill("it has answered")
	var passed *Answer
	asked := false // and there is no answer yet
	for {
		a, ok := w.Receive(ctx, 0)
		switch {
		case !ok && ctx.Err() == nil && passed != nil && !asked:
			return passed, nil
		case !ok:
			w.Wait()
			return nil, w.unanswered(ctx, test)
		case a.Hello != nil:
			asked = true
			w.Send(q)
		case a.Progress != nil:
			if progress != nil {
				progress(*a.Progress)
			}
		case a.Refused != "":
			return nil, Refusal(a.Refused)
		case a.Verdict == Passes && q.Replay != nil && q.Replay.File != "":
			passed, asked = cmp.Or(passed, a), false
			w.Send(Request{Leave: true})
		case a.Verified != nil && !a.Verified.Failed():
			if passed == nil || passed.Verified.OtherCall {
				passed = a
			}
			asked = false
			w.Send(Request{Leave: true})
		default:
			return a, nil
		}
	}
}

// unanswered says why a worker has ended without an answer.
func (p *Process) unanswered(ctx context.Context, test string) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case p.Passed():
		return fmt.Errorf("there is no test %s that runs worlds", test)
	}
	return fmt.Errorf("the tests ended before the world was run: %s\n%s", p.How(), strings.TrimSpace(p.Said()))
}

// SeedCase returns the plan of a seed alone.
func SeedCase(seed uint64) *plan.Plan { return &plan.Plan{Seed: plan.Number(seed)} }

// A clip keeps the beginning and the end of what is written to it.
type clip struct {
	mu         sync.Mutex
	head, tail []byte
	left       int // bytes between them
}

const clipAt = 1 << 15 // bytes, of each

func (c *clip) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := min(len(b), clipAt-len(c.head))
	c.head = append(c.head, b[:n]...)
	c.tail = append(c.tail, b[n:]...)
	if over := len(c.tail) - clipAt; over > 0 {
		c.left += over
		c.tail = append(c.tail[:0], c.tail[over:]...)
	}
	return len(b), nil
}

func (c *clip) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left == 0 {
		return string(c.head) + string(c.tail)
	}
	return fmt.Sprintf("%s\n(%d bytes are left out)\n%s", c.head, c.left, c.tail)
}
