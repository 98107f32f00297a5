package worker

import (
	"context"
	"errors"
	"time"

	"github.com/terrella-go/terrella/internal/base/shell"
)

// Exec asks for a command to be run on a node of a replayed world. It runs before Replay.Step, or else at the time At.
// If both are 0, it runs at the moment of the failure.
type Exec struct {
	Node string `json:"node"`
	// Command is a line for the shell. If it is empty, the client of the node's server runs, or else a shell.
	Command string        `json:"command,omitempty"`
	At      time.Duration `json:"at,omitempty"`
}

// Executed is news of the command of an Exec. The last news has Ended set.
type Executed struct {
	// Began is set in the first news.
	Began *ExecBegan `json:"began,omitempty"`
	// Output is what the command has printed since the last news, without secrets.
	Output []Printed `json:"output,omitempty"`
	// Reads says that the command waits for its standard input. The client answers with Request.Input.
	Reads bool `json:"reads,omitempty"`
	// Ended says that the command has ended with ExitCode or, if Trouble is set, that it could not run to its end.
	Ended    bool   `json:"ended,omitempty"`
	ExitCode int    `json:"exit_code,omitempty"`
	Trouble  string `json:"trouble,omitempty"`
}

// ExecBegan says what runs, and in which circumstances.
type ExecBegan struct {
	Command string        `json:"command"`
	At      time.Duration `json:"at"`
	Faults  []string      `json:"faults,omitempty"` // that are in force on the node
}

// Printed is a piece of a command's standard output, or of its standard error.
type Printed struct {
	Data    []byte `json:"data"`
	IsError bool   `json:"is_error,omitempty"`
}

// Input is a piece of a command's standard input. An empty one is its end.
type Input struct {
	Data []byte `json:"data,omitempty"`
}

// A Terminal is given each news of a command. If the command reads, it returns the next piece of input.
type Terminal func(*Executed) []byte

// Terminal passes news of a command on to the client.
func (s *Server) Terminal(news *Executed) []byte {
	s.Answer(&Answer{Executed: news})
	if !news.Reads {
		return nil
	}
	if q := <-s.Requests; q.Input != nil {
		return q.Input.Data
	}
	return nil
}

// Exec has a new worker carry out a Replay that has an Exec. It returns when the terminal has had the last news.
func (p *Program) Exec(ctx context.Context, test string, q *Replay, terminal Terminal) error {
	w, err := p.Start(shell.RunPattern(test))
	if err != nil {
		return err
	}
	defer w.Kill("it has answered")
	for {
		a, ok := w.Receive(ctx, 0)
		switch {
		case !ok:
			w.Wait()
			return w.unanswered(ctx, test)
		case a.Hello != nil:
			w.Send(Request{Replay: q})
		case a.Progress != nil:
		case a.Refused != "":
			return Refusal(a.Refused)
		case a.Executed == nil:
			return errors.New("the tests use a version of Terrella that can't run commands on nodes; upgrade it in go.mod")
		case a.Executed.Reads:
			w.Send(Request{Input: &Input{terminal(a.Executed)}})
		default:
			if terminal(a.Executed); a.Executed.Ended {
				return nil
			}
		}
	}
}
