// Package delve runs a program under the debugger Delve. It speaks version 2 of Delve's JSON-RPC API, so the
// command need not link Delve, and works with whichever release of it fits the user's Go.
package delve

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/rpc"
	"net/rpc/jsonrpc"
	"os/exec"
	"slices"
	"time"
)

// Find returns the path of Delve's command.
func Find() (string, error) {
	dlv, err := exec.LookPath("dlv")
	if err != nil {
		return "", errors.New("there is no dlv on the path: install it with\n" +
			"  go install github.com/go-delve/delve/cmd/dlv@latest\n" +
			"and put the directory bin of $(go env GOPATH) on the path")
	}
	return dlv, nil
}

// A Session is a program that stands still under Delve, except during Continue.
type Session struct {
	client *rpc.Client
	cmd    *exec.Cmd
	said   bytes.Buffer // by Delve and by the program
	ended  chan struct{}
}

// Start runs a command "dlv exec …" as a server. It listens at a Unix socket, whose directory has to be private,
// since a client can run any code.
func Start(ctx context.Context, cmd *exec.Cmd, socket string) (*Session, error) {
	s := &Session{cmd: cmd, ended: make(chan struct{})}
	cmd.Args = slices.Insert(cmd.Args, 2, "--headless", "--api-version=2", "--listen=unix:"+socket)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = &s.said, &s.said, time.Second
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		cmd.Wait() // what it has said tells more than its exit code
		close(s.ended)
	}()
	for {
		if conn, err := net.Dial("unix", socket); err == nil {
			s.client = jsonrpc.NewClient(conn)
			return s, nil
		}
		select {
		case <-s.ended:
			return nil, fmt.Errorf("dlv has ended: %s", bytes.TrimSpace(s.said.Bytes()))
		case <-ctx.Done():
			cmd.Process.Kill()
			return nil, ctx.Err()
		case <-time.After(20 * time.Millisecond):
		}
	}
}

// Close ends the program and Delve, and returns what they have printed.
func (s *Session) Close() string {
	s.client.Go("RPCServer.Command", command{"halt"}, new(struct{}), nil)
	detached := s.client.Go("RPCServer.Detach", struct{ Kill bool }{true}, new(struct{}), nil)
	patience := time.AfterFunc(10*time.Second, func() { s.cmd.Process.Kill() })
	defer patience.Stop()
	<-detached.Done
	s.client.Close()
	<-s.ended
	return string(bytes.TrimSpace(s.said.Bytes()))
}

func (s *Session) call(ctx context.Context, method string, in, out any) error {
	select {
	case call := <-s.client.Go("RPCServer."+method, in, out, nil).Done:
		return call.Error
	case <-ctx.Done():
		return ctx.Err()
	}
}

// A Breakpoint is at a line, or at the beginning of a function. Variables are expressions, which Delve
// evaluates at each stop there.
type Breakpoint struct {
	ID           int      `json:"id"`
	File         string   `json:"file"`
	Line         int      `json:"line"`
	FunctionName string   `json:"functionName"`
	Variables    []string `json:"variables"`
	Goroutine    bool     `json:"goroutine"` // a stop has the goroutine's labels
}

// Break sets a breakpoint, and returns its ID.
func (s *Session) Break(ctx context.Context, b Breakpoint) (int, error) {
	var out struct{ Breakpoint Breakpoint }
	if err := s.call(ctx, "CreateBreakpoint", struct{ Breakpoint Breakpoint }{b}, &out); err != nil {
		return 0, err
	}
	return out.Breakpoint.ID, nil
}

// A Stop is a goroutine that has come to a breakpoint.
type Stop struct {
	ID        int
	Values    []Value // of the breakpoint's Variables
	Labels    map[string]string
	goroutine int64
}

type command struct {
	Name string `json:"name"`
}

// ErrExited is the error of Continue once the program has ended.
var ErrExited = errors.New("the program has ended")

// Continue lets the program run until some threads have come to breakpoints.
func (s *Session) Continue(ctx context.Context) (stops []Stop, err error) {
	var out struct {
		State struct {
			Exited  bool
			Threads []struct {
				GoroutineID    int64
				BreakPoint     *Breakpoint
				BreakPointInfo struct {
					Goroutine struct{ Labels map[string]string }
					Variables []Value
				}
			}
		}
	}
	if err := s.call(ctx, "Command", command{"continue"}, &out); err != nil {
		return nil, err
	}
	if out.State.Exited {
		return nil, ErrExited
	}
	for _, t := range out.State.Threads {
		if t.BreakPoint != nil {
			info := t.BreakPointInfo
			stops = append(stops, Stop{t.BreakPoint.ID, info.Variables, info.Goroutine.Labels, t.GoroutineID})
		}
	}
	return stops, nil
}

// Eval evaluates an expression at a stop, and loads more levels of its value than a breakpoint does.
func (s *Session) Eval(ctx context.Context, at Stop, expression string) (Value, error) {
	in := map[string]any{
		"Scope": map[string]any{"GoroutineID": at.goroutine}, "Expr": expression,
		"Cfg": map[string]any{
			"FollowPointers": true, "MaxVariableRecurse": 5, "MaxStringLen": 200, "MaxArrayValues": 16, "MaxStructFields": -1,
		},
	}
	var out struct{ Variable Value }
	err := s.call(ctx, "Eval", in, &out)
	return out.Variable, err
}
