package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
)

type execInput struct {
	failure
	Node    string `json:"node" jsonschema:"name of the node; state lists them"`
	Command string `json:"command" jsonschema:"line for the node's shell, such as: psql -c 'select * from orders'. psql and redis-cli need no address or password"`
	At      string `json:"at,omitempty" jsonschema:"virtual time, such as 13.7s; by default the moment of the failure"`
	Step    uint64 `json:"step,omitempty" jsonschema:"number of a step, instead of a time"`
}

type executed struct {
	At       string   `json:"at" jsonschema:"virtual time at which the command ran"`
	Faults   []string `json:"faults,omitempty" jsonschema:"faults that were in force on the node"`
	Stdout   string   `json:"stdout"`
	Stderr   string   `json:"stderr,omitempty"`
	ExitCode int      `json:"exit_code"`
}

// execute runs a command on a node as it stands at some moment.
func execute(ctx context.Context, t *terrella, in execInput) (out executed, err error) {
	args, err := in.arguments()
	switch {
	case err != nil:
		return out, err
	case in.Node == "" || strings.TrimSpace(in.Command) == "":
		return out, errors.New("give a node and a command")
	case in.At != "":
		args = append(args, "--at="+in.At)
	case in.Step > 0:
		args = append(args, "--step", fmt.Sprint(in.Step))
	}
	var r struct {
		Exec struct {
			executed
			At time.Duration `json:"at"` // in place of the text
		}
	}
	err = t.run(ctx, &r, append([]string{"replay", "--exec=" + in.Node + ": " + in.Command}, args...)...)
	out = r.Exec.executed
	out.At = r.Exec.At.String()
	return out, err
}

type printInput struct {
	failure
	Lines []string `json:"lines" jsonschema:"each is a line and a Go expression without calls, such as: pool.go:393 len(p.ch)"`
}

type prints struct {
	Printed []string `json:"printed" jsonschema:"time, node, goroutine, line and value, for each time that a line is about to run"`
	Before  int      `json:"before,omitempty" jsonschema:"how many come before these"`
	Warning string   `json:"warning,omitempty"`
}

// printAt evaluates expressions at lines of the program, in the run of a failure.
func printAt(ctx context.Context, t *terrella, in printInput) (out prints, err error) {
	args, err := in.arguments()
	if err != nil {
		return out, err
	}
	if len(in.Lines) == 0 {
		return out, errors.New("give a line and an expression, such as: pool.go:393 len(p.ch)")
	}
	for _, line := range in.Lines {
		args = append(args, "--print="+line)
	}
	var r struct {
		Difference string
		Printed    []struct {
			At                                    time.Duration
			Goroutine                             uint64
			Node, Place, Expression, Value, Error string
		}
	}
	err = t.run(ctx, &r, append([]string{"replay"}, args...)...)
	out = prints{Printed: []string{}, Warning: r.Difference}
	for _, p := range r.Printed {
		line := fmt.Sprintf("%v %s, goroutine %d, %s", p.At, cmp.Or(p.Node, "test"), p.Goroutine, p.Place)
		if p.Expression != "" {
			line += fmt.Sprintf(": %s = %s", p.Expression, cmp.Or(p.Value, "("+p.Error+")"))
		}
		out.Printed = append(out.Printed, line)
	}
	return out, err
}

type followInput struct {
	failure
	Value string `json:"value" jsonschema:"a value that the run has handled, such as order-18"`
}

type followed struct {
	Summary string           `json:"summary" jsonschema:"how the value's path differs from those of similar values"`
	Steps   []map[string]any `json:"steps,omitempty" jsonschema:"messages, rows, files and log lines that carried the value, in order"`
	Rows    []map[string]any `json:"rows,omitempty" jsonschema:"the history of each row or key that held the value, from the log of its database"`
	Omitted int              `json:"omitted,omitempty" jsonschema:"how many steps are left out"`
}

// follow shows where a value went.
func follow(ctx context.Context, t *terrella, in followInput) (out followed, err error) {
	args, err := in.arguments()
	if err != nil {
		return out, err
	}
	if in.Value == "" {
		return out, errors.New("give a value to follow, such as the id of what went missing")
	}
	var r struct{ Followed followed }
	if err := t.run(ctx, &r, append([]string{"replay", "--follow=" + in.Value}, args...)...); err != nil {
		return out, err
	}
	for _, step := range r.Followed.Steps {
		spellTimes(step)
	}
	for _, row := range r.Followed.Rows {
		changes, _ := row["changes"].([]any)
		for _, c := range changes {
			change, _ := c.(map[string]any)
			spellTimes(change)
		}
	}
	return r.Followed, nil
}

// spellTimes writes the times of a step as the other tools take them.
func spellTimes(step map[string]any) {
	for _, key := range []string{"at", "until", "committed"} {
		if at, ok := step[key].(float64); ok {
			step[key] = time.Duration(at).String()
		}
	}
}
