//go:build amd64 || arm64

package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Stack is the test's side of some copies. One goroutine at a time may use it.
type Stack struct {
	base    int // the id of that process
	socket  *os.File
	closing sync.Once
}

// stacks has the open ones as its keys.
var stacks sync.Map

// Start forks the base of a new stack, while no world runs. The base calls main, which has to call [Serve] and then
// [Reply]. A copy may have up to maxMemory bytes, unless that is 0.
func Start(maxMemory uint64, main func()) (*Stack, error) {
	if traced() {
		return nil, errors.New("a debugger is attached")
	}
	if err := cmp.Or(checkMappings(), checkDecoys()); err != nil {
		return nil, err
	}
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("socketpair", err)
	}
	defer syscall.Close(pair[1])
	s := new(Stack)
	forked := make(chan error)
	go func() { // the base must not return to the caller, whose deferred functions belong to the test
		pid, err := kernel.ForkAlone()
		if err == nil && pid == 0 {
			defer abort()
			becomeBase(pair[1], maxMemory)
			main()
			return
		}
		s.base = pid
		forked <- err
	}()
	if err := <-forked; err != nil {
		syscall.Close(pair[0])
		return nil, err
	}
	syscall.SetNonblock(pair[0], true)
	s.socket = os.NewFile(uintptr(pair[0]), "snapshots")
	stacks.Store(s, nil)
	return s, nil
}

// traced reports whether a debugger is attached. A copy would have its breakpoints, but not the debugger.
func traced() bool {
	status, _ := os.ReadFile("/proc/self/status")
	_, rest, found := strings.Cut(string(status), "TracerPid:\t")
	return found && !strings.HasPrefix(rest, "0")
}

// Ask returns the reply to a request. It fails if the context ends, or if the copies are silent for longer than
// timeout. After an error, the stack can only be closed.
func (s *Stack) Ask(ctx context.Context, data []byte, timeout time.Duration, respond Responder) ([]byte, error) {
	defer context.AfterFunc(ctx, func() { s.socket.Close() })()
	s.socket.SetDeadline(time.Now().Add(timeout))
	err := send(s.socket, request, data)
	for err == nil {
		var k kind
		var response []byte
		k, response, err = receive(s.socket)
		switch {
		case err != nil:
		case k == reply:
			return response, ctx.Err()
		case k == tooLate:
			err = send(s.socket, request, data)
		case k == call:
			response = respond(response)
			s.socket.SetDeadline(time.Now().Add(timeout))
			err = send(s.socket, reply, response)
		case k == alive:
			err = s.socket.SetDeadline(time.Now().Add(timeout))
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, fmt.Errorf("a branch has been silent for %v", timeout.Round(time.Second))
	}
	return nil, ErrEnded
}

// Close ends all processes of the stack, and waits until they are gone.
func (s *Stack) Close() { s.closing.Do(s.close) }

// CloseAll closes all stacks, even the stacks in use, because the process is about to end.
func CloseAll() {
	for s := range stacks.Range {
		s.(*Stack).Close()
	}
}

func (s *Stack) close() {
	defer stacks.Delete(s)
	const grace = 10 * time.Second // the base needs milliseconds, unless it waits for a lock that it was forked with
	s.socket.Close()
	kill := time.AfterFunc(grace, func() { syscall.Kill(s.base, syscall.SIGKILL) })
	defer kill.Stop()
	wait(s.base)
}

// wait waits for the end of a child, or of any child if pid is -1.
func wait(pid int) (status syscall.WaitStatus, err error) {
	for err = syscall.EINTR; err == syscall.EINTR; {
		_, err = syscall.Wait4(pid, &status, 0, nil)
	}
	return status, err
}
