package replay

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"time"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// An executed is what came of the command of --exec.
type executed struct {
	Node     string        `json:"node"`
	Command  string        `json:"command"`
	At       time.Duration `json:"at"`
	Faults   []string      `json:"faults,omitempty"` // that are in force on the node
	Stdout   string        `json:"stdout"`
	Stderr   string        `json:"stderr"`
	ExitCode *int          `json:"exit_code,omitempty"` // nil if the command did not run to its end
}

// parseExec returns the request for a value of --exec.
func parseExec(value string, at time.Duration) (*worker.Exec, error) {
	node, command, _ := strings.Cut(value, ":")
	node = strings.TrimSpace(node)
	switch {
	case node == "" || command == "" && strings.Contains(node, " "):
		return nil, console.Usage(`--exec is %q; want a node, or a node and a command, such as 'db: psql -c "select 1"'`, value)
	case at < 0:
		return nil, console.Usage("--at is %v; want a time after the start of the world", at)
	case runtime.GOOS != "linux":
		return nil, console.Environment(errors.New("--exec runs real programs in a world, which needs Linux. " +
			"Leave it out to see the goroutines.\n" + installed.ToLinux()))
	}
	return &worker.Exec{Node: node, Command: strings.TrimSpace(command), At: at}, nil
}

// notFound is the exit code of a shell that does not find a program.
const notFound = 127

// execute runs the command of --exec, with the standard streams of this process.
func (r *replay) execute(ctx context.Context, w *world, p *campaign.Package, q *worker.Replay) error {
	t := &terminal{
		node: q.Exec.Node, in: bufio.NewReader(os.Stdin), out: r.out, errs: os.Stderr,
		prompts: console.IsTerminal(os.Stdin),
	}
	stop := console.Screen.Watch(func() (string, float64) { return "running the world up to the moment of the command", 0 })
	program := p.Program()
	err := program.Exec(ctx, w.test, q, func(news *worker.Executed) []byte {
		stop()
		stop = func() {}
		return t.show(ctx, news)
	})
	stop()
	if r.result.Exec = t.result; t.result != nil {
		t.result.Stdout, t.result.Stderr = t.stdout.String(), t.stderr.String()
	}
	switch {
	case ctx.Err() != nil:
		return console.Interruption(ctx, "the command had not ended")
	case errors.As(err, new(worker.Refusal)):
		return console.Usage("%w", err)
	case err != nil:
		return console.Environment(fmt.Errorf("%s: %w", p.Path, err))
	case t.last.Trouble != "":
		return console.Environment(errors.New(t.last.Trouble))
	}
	code := t.last.ExitCode
	t.result.ExitCode = &code
	switch {
	case code == 0:
		return nil
	case code == notFound && q.Exec.Command != "":
		return console.Environment(fmt.Errorf("a program of %q is not installed: nodes have the programs of this machine, "+
			"so install it here", t.result.Command))
	}
	fmt.Fprintf(t.errs, "terrella: the command ended with exit code %d\n", code)
	return &console.ExitError{Code: console.ExitFailed}
}

// A terminal connects a command on a node with the user.
type terminal struct {
	node      string
	in        *bufio.Reader
	out, errs io.Writer
	prompts   bool // the command sees only pipes, so it prints no prompt of its own

	result         *executed
	stdout, stderr strings.Builder
	last           *worker.Executed
}

// show prints news of the command. If the command reads, it returns a line of input.
func (t *terminal) show(ctx context.Context, news *worker.Executed) []byte {
	t.last = news
	if b := news.Began; b != nil {
		t.result = &executed{Node: t.node, Command: b.Command, At: b.At, Faults: b.Faults}
		fmt.Fprintln(t.errs, outside.Line(fmt.Sprintf("terrella: on node %s at %v: %s", t.node, b.At, b.Command)))
		for _, f := range b.Faults {
			fmt.Fprintln(t.errs, "terrella: a fault is in force there: "+outside.Line(f))
		}
	}
	for _, p := range news.Output {
		to, kept := t.out, &t.stdout
		if p.IsError {
			to, kept = t.errs, &t.stderr
		}
		kept.Write(p.Data)
		fmt.Fprint(to, outside.Lines(string(p.Data)))
	}
	if !news.Reads {
		return nil
	}
	if t.prompts {
		fmt.Fprint(t.errs, outside.Line(t.node)+"> ")
	}
	read := make(chan []byte, 1)
	go func() {
		line, _ := t.in.ReadBytes('\n') // an error ends the input
		read <- line
	}()
	select {
	case line := <-read:
		if t.prompts && len(line) == 0 {
			fmt.Fprintln(t.errs)
		}
		return line
	case <-ctx.Done():
		return nil
	}
}
