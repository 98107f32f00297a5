package main

import (
	"context"
	"errors"
	"runtime/debug"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// instructions tell an agent what the tools are for, and in which order to use them.
const instructions = `Terrella is a framework for deterministic simulation testing in Go. Tests that call sim.Test run
in simulated worlds. One seed decides every delay, crash, lost packet and goroutine switch of a world, so any failure
can be replayed exactly.

1. Use test to run Go tests, and fuzz to search many more worlds. Both return a failure file for each failure.
2. Use explain to see what went wrong in a failure and how it differs from a run that passes. Use events and state to look closer,
   follow to see where a value went, and exec to query a database or read files as they were at any moment.
3. After a fix, use verify. One passing test proves little, because a failure may need one schedule in thousands.

Keep a failure file until verify says that the fix holds. If the repository has no such test yet, begin with plan,
run the command that it gives, and use requests until the test checks the writes that matter. If plan finds API tests,
it also gives a command that searches all their routes for races. Its failure files work with the tools above.`

func newServer(command string) *mcp.Server {
	version := "(devel)"
	if info, ok := debug.ReadBuildInfo(); ok {
		version = info.Main.Version
	}
	s := mcp.NewServer(&mcp.Implementation{Name: "terrella", Version: version}, &mcp.ServerOptions{
		Instructions: instructions, Capabilities: &mcp.ServerCapabilities{},
	})
	add(s, command, "plan", "Show how a first test would start the services of a repository, and what is open. "+
		"It compiles and changes nothing. Answer by calling it again.", plan)
	add(s, command, "requests", "Show what each HTTP route writes or why it is refused, once a first test is written. "+
		"Answers are added to that test. A call can take over a minute, most of all the first.", tryRequests)
	add(s, command, "test",
		"Run Go tests, including simulation tests. Returns the failed tests and their failure files.", runTests)
	add(s, command, "fuzz",
		"Search for rare bugs by running the simulation tests with new seeds for a given time.", fuzz)
	add(s, command, "explain",
		"Replay a failure. Returns what went wrong, and a timeline of how the run differs from one that passes.", explain)
	add(s, command, "events",
		"List the events of a failing run: messages, disk operations, crashes, faults and logs.", events)
	add(s, command, "state", "Show every node and goroutine of a failing run at a given time or step.", state)
	add(s, command, "follow",
		"List the messages, rows, files and log lines that carried a value, and say where its path is unusual.", follow)
	add(s, command, "exec",
		"Run a command such as psql, redis-cli or cat on a simulated node, as it stands at a given time or at the failure.", execute)
	add(s, command, "print",
		"Print expressions each time that given lines run in a failing run, without editing the program. It needs Delve.", printAt)
	add(s, command, "verify", "Check whether a fix holds, by replaying the failure and many variations of it.", verify)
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
	mcp.AddTool(s, &mcp.Tool{Name: name, Description: about, Annotations: annotationsOf(name)}, call)
}

// annotationsOf tells clients which tools need no approval. A tool without annotations counts as destructive, which is
// right for those that write files, or run tests and commands of the agent's choice.
func annotationsOf(tool string) *mcp.ToolAnnotations {
	switch tool {
	case "plan", "explain", "events", "state", "follow", "print":
		return &mcp.ToolAnnotations{ReadOnlyHint: true}
	}
	return nil
}

type located interface{ folder() string }

// A place is where a tool runs the command.
type place struct {
	Folder string `json:"folder,omitempty" jsonschema:"directory to run in; by default the one in which the server was started"`
}

func (p place) folder() string { return p.Folder }
