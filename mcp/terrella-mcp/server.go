package main

import (
	"context"
	"errors"
	"runtime/debug"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// instructions tell an agent what the tools are for, and in which order to use them.
const instructions = `Terrella runs Go tests in simulated worlds. A seed decides every delay, crash, lost packet and goroutine
switch, so a failure can be run again exactly. Tests with worlds call sim.Test.

1. test runs Go tests. fuzz searches many more worlds, for a given time. Both name a failure file for each failure.
2. explain says what went wrong in a failure, and which line is probably to blame. events and state show more of that run.
3. verify says whether a fix holds. That a test passes says little: a failure may need one schedule in thousands.

Keep a failure file until verify says that the fix holds.`

func newServer(command string) *mcp.Server {
	version := "(devel)"
	if info, ok := debug.ReadBuildInfo(); ok {
		version = info.Main.Version
	}
	s := mcp.NewServer(&mcp.Implementation{Name: "terrella", Version: version}, &mcp.ServerOptions{
		Instructions: instructions, Capabilities: &mcp.ServerCapabilities{},
	})
	add(s, command, "test", "Run Go tests, also those with simulated worlds. Says what failed, and names failure files.", runTests)
	add(s, command, "fuzz", "Search many worlds of all tests that have some, for a given time. Finds rare bugs.", fuzz)
	add(s, command, "explain", "Run a failure again. Says what went wrong, which line is to blame, and what led to it.", explain)
	add(s, command, "events", "List what a failure's run recorded: messages, disk operations, crashes, faults, logs.", events)
	add(s, command, "state", "Show each node and goroutine of a failure's run at a time, or before a step.", state)
	add(s, command, "verify", "Say whether a fix holds. Runs the failure as it was found, and in many variations.", verify)
	return s
}

func add[In located, Out result[Out]](
	s *mcp.Server, command, name, about string, f func(context.Context, *terrella, In) (Out, error),
) {
	call := func(ctx context.Context, q *mcp.CallToolRequest, in In) (*mcp.CallToolResult, Out, error) {
		t := &terrella{command: command, dir: in.folder()}
		if token := q.Params.GetProgressToken(); token != nil {
			t.progress = &progress{notify: func(number int, line string) {
				_ = q.Session.NotifyProgress(ctx, &mcp.ProgressNotificationParams{
					ProgressToken: token, Progress: float64(number), Message: line,
				}) // nobody depends on it
			}}
		}
		out, err := f(ctx, t, in)
		if err != nil {
			return nil, out, errors.New(clip(err.Error(), longest))
		}
		return nil, fit(out), nil
	}
	mcp.AddTool(s, &mcp.Tool{Name: name, Description: about}, call)
}

type located interface{ folder() string }

// A place is where a tool runs the command.
type place struct {
	Folder string `json:"folder,omitempty" jsonschema:"folder to run in, by default that of the server"`
}

func (p place) folder() string { return p.Folder }
