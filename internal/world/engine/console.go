package engine

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/stack/container"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
)

// Exec implements [runner.Program]: it halts a world, and runs a user's command on one of its nodes.
func (p *program) Exec(c plan.Case, step uint64, q worker.Exec, terminal worker.Terminal) (*worker.Executed, error) {
	if runtime.GOOS != "linux" {
		refusal := installed.NoRealPrograms(errors.New("they need Linux"))
		return &worker.Executed{Ended: true, Trouble: refusal.Error()}, nil
	}
	h, err := p.findMoment(c, step, q.At)
	if err != nil {
		return nil, err
	}
	s := &session{Exec: q, terminal: terminal, news: new(worker.Executed)}
	came := p.runUntil(c, h, func(w *World) {
		if err = s.open(w); err == nil {
			s.run()
		}
	})
	switch {
	case err != nil:
		return nil, err
	case !came:
		s.news.Trouble = "a second run of the world did not reach that moment; replay it without --exec to see whether it is deterministic"
	case !s.news.Ended:
		s.news.Trouble = "the world ended before the command did, because it has reached a limit"
	}
	s.news.Ended, s.news.Trouble = true, s.secrets.Mask(s.news.Trouble)
	return s.takeNews(), nil
}

// A session is a user's command on a node of a world that has halted.
type session struct {
	worker.Exec
	terminal worker.Terminal
	node     *node.Node
	world    *World
	console  control.Console
	dir      string // "" for the usual one
	secrets  *secrets.Set
	group    kernel.Group // of the command
	ended    chan struct{}

	mu       turn.Lock        // guards what follows
	news     *worker.Executed // that the terminal has not had yet
	printed  int              // bytes in the news
	input    []byte           // that the command has not read yet
	atEnd    bool             // of the input
	deadline time.Time
}

const (
	// commandPatience is how much virtual time a command gets between two pieces of input.
	commandPatience = time.Minute
	// mostPrinted is how many bytes it may print meanwhile.
	mostPrinted = 16 << 20
)

// open finds the node, and tells the terminal what is about to run there.
func (s *session) open(w *World) error {
	at, n := w.halt.at, w.nodes.Named(s.Node)
	if n == nil || n.Process().System == nil {
		return fmt.Errorf("there is no node %q at %v; the nodes are %s", s.Node, at, strings.Join(w.nodes.Names(), ", "))
	}
	var inForce []string
	for _, f := range w.injector.Active() {
		if slices.Contains(f.Victims(), n.Name) {
			inForce = append(inForce, fmt.Sprintf("%s since %v", f.Fault.What(), f.Began))
		}
	}
	if n.State() == node.Crashed {
		why := cmp.Or(strings.Join(inForce, " and "), "a crash or a stop")
		return fmt.Errorf("node %s is down at %v, because of %s; choose a moment at which it runs, with --at or --step", n.Name, at, why)
	}
	s.world, s.node = w, n
	if c := container.Of(n); c != nil {
		s.console, s.dir = c.Console, c.WorkingDir()
	}
	s.Command = cmp.Or(s.Command, s.console.Client, "sh")
	w.masking.addSettings(s.console.Env...)
	s.secrets = w.masking.secrets()
	s.news.Began = &worker.ExecBegan{Command: s.secrets.Mask(s.Command), At: at, Faults: inForce}
	s.tell()
	return nil
}

// run runs the command as a second process of the node, as docker exec does.
func (s *session) run() {
	n, w := s.node, s.world
	s.ended, s.deadline = make(chan struct{}), w.Now().Add(commandPatience)
	n.Wake() // a suspended machine runs no command
	n.Host.Resume()
	stderr := sessionOutput{s, true}
	m := n.Machine
	m.Variables = slices.Concat(n.Process().System.Environ(), s.console.Env)
	m.Print = func(line string) { fmt.Fprintln(stderr, line) } // such as what the machine refuses
	group, system := kernel.NewGroup(), goproc.New(m)
	hooks.OfClock(n.Clock).GovernTime(group)
	group.SetProcess(system, goproc.Hosted)
	n.Adopt(group)
	s.group = group
	w.halt.attach(s)
	group.Go(n.Key.Name("command"), func() {
		program, _, _ := strings.Cut(s.Command, " ")
		system.PutOnPath(program)
		s.end(system.RunShell(s.console.Prelude+s.Command, s.dir, s, sessionOutput{s, false}, stderr))
	})
	for s.timeLeft() > 0 {
		select {
		case <-s.ended:
			return
		case <-time.After(s.timeLeft()):
		}
	}
	s.end(0, fmt.Errorf("the command did not end within %v of virtual time. It may be waiting for another node, "+
		"or for a lock that one holds, and those stand still", commandPatience))
}

func (s *session) timeLeft() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.deadline.Sub(kernel.WorldTime())
}

// called lets the node's own process run again once the command has connected to a socket, and so needs an answer.
func (s *session) called(c machine.RealCall) {
	connected := c.Name == "connect" && (c.Result == 0 || c.Result == -int64(syscall.EINPROGRESS))
	if m, _ := kernel.Now(); connected && m.Group == s.group {
		s.node.Thaw(s.node.Process())
	}
}

// end notes how the command has ended. The first call counts.
func (s *session) end(code int, trouble error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endLocked(code, trouble)
}

func (s *session) endLocked(code int, trouble error) {
	if s.news.Ended {
		return
	}
	if s.news.Ended, s.news.ExitCode = true, code; trouble != nil {
		s.news.Trouble = strings.TrimPrefix(trouble.Error(), "terrella: ")
	}
	close(s.ended)
}

// takeNews returns the news so far. Output is masked only now, since a secret may be written in several pieces.
func (s *session) takeNews() *worker.Executed {
	news := s.news
	s.news, s.printed = new(worker.Executed), 0
	for i, p := range news.Output {
		news.Output[i].Data = []byte(s.secrets.Mask(string(p.Data)))
	}
	return news
}

// tell passes on the news, and returns the terminal's answer. The world stands still meanwhile.
func (s *session) tell() (input []byte) {
	news := s.takeNews()
	kernel.Outside(func() { input = s.terminal(news) })
	return input
}

// Read is the command's standard input.
func (s *session) Read(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.input) == 0 && !s.atEnd && !s.news.Ended {
		s.news.Reads = true
		s.input = s.tell()
		s.atEnd, s.deadline = len(s.input) == 0, kernel.WorldTime().Add(commandPatience)
	}
	if len(s.input) == 0 {
		return 0, io.EOF
	}
	n := copy(b, s.input)
	s.input = s.input[n:]
	return n, nil
}

// A sessionOutput is the standard output or error of a session's command.
type sessionOutput struct {
	s       *session
	isError bool
}

func (o sessionOutput) Write(b []byte) (int, error) {
	s := o.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.printed += len(b); s.printed > mostPrinted {
		s.endLocked(0, fmt.Errorf("the command was ended after %d MB of output; have it print less", mostPrinted>>20))
		return 0, syscall.EPIPE
	}
	if all := s.news.Output; len(all) > 0 && all[len(all)-1].IsError == o.isError {
		all[len(all)-1].Data = append(all[len(all)-1].Data, b...)
	} else {
		s.news.Output = append(all, worker.Printed{Data: bytes.Clone(b), IsError: o.isError})
	}
	return len(b), nil
}
