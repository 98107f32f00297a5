package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"
)

// A terrella runs the command for one call of a tool.
type terrella struct {
	command, dir string
	progress     *progress
}

// patience is how long the command may take to end when its call was cancelled.
const patience = 10 * time.Second

// run runs a verb with --json and decodes its reply. An error says why the verb could not do its work; that a
// test fails is none.
func (t *terrella) run(ctx context.Context, reply any, args ...string) error {
	var stdout bytes.Buffer
	said, err := t.output(ctx, &stdout, append(args, "--json")...)
	out := stdout.Bytes()
	var head struct {
		Exit  int
		Error string
	}
	if json.Unmarshal(out, &head) != nil {
		return fmt.Errorf("terrella %s: %w\n%s", args[0], err, said)
	}
	if head.Error != "" {
		return errors.New(head.Error)
	}
	return json.Unmarshal(out, reply)
}

// output runs the command, and returns what it prints to its standard error.
func (t *terrella) output(ctx context.Context, stdout io.Writer, args ...string) (said string, err error) {
	cmd := exec.CommandContext(ctx, t.command, args...)
	cmd.Dir, cmd.WaitDelay = t.dir, patience
	cmd.Cancel = func() error {
		if err := cmd.Process.Signal(os.Interrupt); err != nil { // some systems have none
			return cmd.Process.Kill()
		}
		return nil
	}
	defer t.progress.beat("terrella " + args[0])()
	read, write := io.Pipe()
	cmd.Stdout, cmd.Stderr = stdout, write
	done := make(chan string)
	go func() {
		var all strings.Builder
		for lines := bufio.NewScanner(read); lines.Scan(); {
			if line, ok := strings.CutPrefix(lines.Text(), "terrella: "); ok {
				t.progress.tell(line)
			}
			fmt.Fprintln(&all, lines.Text())
		}
		_, _ = io.Copy(io.Discard, read) // after a line that is too long
		done <- strings.TrimSpace(all.String())
	}()
	err = cmd.Run()
	write.Close()
	return <-done, err
}
