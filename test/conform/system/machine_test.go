//go:build linux

package system

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// programVariable has a process of the test binary run one program, on the machine itself.
const programVariable = "SYSTEM_PROGRAM"

// A result is what a program printed, or why it could not run.
type result struct {
	text string
	err  error
}

// onMachine runs a program in a process and an empty folder of its own.
func onMachine(ctx context.Context, p program, dir string) result {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	binary, err := os.Executable()
	if err != nil {
		return result{err: err}
	}
	r, w, err := os.Pipe()
	if err != nil {
		return result{err: err}
	}
	defer r.Close()
	var printed bytes.Buffer
	cmd := exec.CommandContext(ctx, binary)
	cmd.Dir = dir
	cmd.Env = []string{programVariable + "=" + p.String(), "PATH=" + os.Getenv("PATH"), "HOME=/root"}
	cmd.ExtraFiles = []*os.File{w}
	cmd.Stdout, cmd.Stderr = &printed, &printed
	err = startUnblocked(cmd)
	w.Close()
	if err != nil {
		return result{err: err}
	}
	output, err := io.ReadAll(r)
	if err != nil {
		return result{err: err}
	}
	var exit *exec.ExitError
	if err := cmd.Wait(); err != nil && !errors.As(err, &exit) || ctx.Err() != nil || bytes.Contains(output, []byte(panicked)) {
		return result{err: fmt.Errorf("on the machine: %v\n%s%s", err, output, printed.Bytes())}
	}
	return result{text: life{output, printed.Bytes(), cmd.ProcessState.String()}.String()}
}

// startUnblocked starts a command with no signal blocked, whatever the tests have inherited. A child gets the mask of
// the thread that starts it.
func startUnblocked(cmd *exec.Cmd) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var none, before unix.Sigset_t
	if err := unix.PthreadSigmask(unix.SIG_SETMASK, &none, &before); err != nil {
		return err
	}
	defer unix.PthreadSigmask(unix.SIG_SETMASK, &before, nil)
	return cmd.Start()
}
