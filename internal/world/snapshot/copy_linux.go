//go:build amd64 || arm64

package snapshot

import (
	"os"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/memfile"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// self describes this process, if it is a copy.
var self struct {
	socket    *os.File // nil in the test's own process
	output    *memfile.File
	decoys    []decoy
	maxMemory uint64
	isBase    bool
	lifeline  int // a pipe whose closing tells the parent of this process's end
}

// InCopy reports whether this process belongs to a stack.
func InCopy() bool { return self.socket != nil }

// cleanExit is the exit code of a branch that has cleaned up. A test is unlikely to pass it to os.Exit.
const cleanExit = 0xb7

// abort ends the whole stack.
func abort() { syscall.Exit(1) }

func must(err error) {
	if err != nil {
		abort()
	}
}

func becomeBase(socket int, maxMemory uint64) {
	const _PR_SET_CHILD_SUBREAPER = 36
	must(syscall.Setpgid(0, 0)) // it has to outlive a Ctrl-C, in order to clean up
	syscall.RawSyscall(syscall.SYS_PRCTL, _PR_SET_CHILD_SUBREAPER, 1, 0)
	stub.Disown()
	memfile.Disown()
	must(unshareDescriptors(socket))
	output, err := captureOutput()
	must(err)
	self.output = output
	self.socket = os.NewFile(uintptr(socket), "test")
	self.maxMemory = maxMemory
	self.isBase = true
}

// Serve is called by the base. For each request it calls prepare, and then returns that request in a new branch.
func Serve(prepare func(request []byte)) []byte {
	fit := func(request []byte) Fit {
		prepare(request)
		return Here
	}
	first := nextRequest()
	prepare(first)
	request, err := Take(first, fit)
	must(err)
	return request
}

func nextRequest() []byte {
	_, data, err := receive(self.socket)
	must(err)
	return data
}

// Take makes a snapshot of this branch, which is serving a request. It is called within kernel.Pause. Like fork, it
// returns many times: in a new branch for that request, and for each later one that fits [Here]. It returns in the
// snapshot itself for a request that fits [Later], or with an error if no snapshot can be taken now.
func Take(request []byte, fit func(request []byte) Fit) ([]byte, error) {
	s, err := freeze()
	if err != nil {
		return nil, err
	}
	defer memory.ExpireTrackers()
	for {
		if inBranch := s.branch(); inBranch {
			return request, nil
		}
		request = nextRequest()
		switch fit(request) {
		case TooLate:
			s.thaw()
			leave(tooLate, nil)
		case Later:
			s.thaw()
			return request, nil
		}
	}
}

// frozen has the parts of a snapshot that fork does not copy.
type frozen struct {
	programs stub.Snapshot
	offsets  offsets
}

func freeze() (s frozen, err error) {
	if err := checkMappings(); err != nil {
		return s, err
	}
	if s.offsets, err = readOffsets(int(self.socket.Fd()), self.lifeline); err != nil {
		return s, err
	}
	if s.programs, err = stub.Freeze(); err != nil {
		return s, err
	}
	if err := memfile.Save(); err != nil {
		s.programs.Thaw()
		return s, err
	}
	trimHeap()
	return s, nil
}

func (s frozen) thaw() {
	s.programs.Thaw()
	memfile.Discard()
}

// branch forks. The parent returns when the branch has ended.
func (s frozen) branch() (inBranch bool) {
	must(s.programs.Copy())
	var pipe [2]int
	must(syscall.Pipe2(pipe[:], syscall.O_CLOEXEC))
	defer syscall.Close(pipe[0])
	pid, err := kernel.Fork()
	must(err)
	if pid == 0 {
		becomeBranch(pipe[1])
		must(s.programs.UseCopies())
		return true
	}
	syscall.Close(pipe[1])
	supervise(pid, pipe[0])
	s.programs.TakeBack()
	s.offsets.restore()
	return false
}

func becomeBranch(lifeline int) {
	syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_PDEATHSIG, uintptr(syscall.SIGKILL), 0)
	if self.isBase {
		must(syscall.Setpgid(0, 0)) // so that the base can kill all copies, and the programs that they start
	} else {
		syscall.Close(self.lifeline)
	}
	self.isBase = false
	self.lifeline = lifeline
	memfile.Inherit()
}

// WokeOthers reports whether this branch or a snapshot below it has woken one of the test's goroutines, whose work is
// then lost with the copy.
func WokeOthers() bool { return kernel.OthersWoke() }

// Alive tells the test that this copy begins some long work.
func Alive() { must(send(self.socket, alive, nil)) }

// Call returns what the test responds to some data, or nil if that is empty.
func Call(data []byte) []byte {
	must(send(self.socket, call, data))
	if response := nextRequest(); len(response) > 0 {
		return response
	}
	return nil
}

// Reply ends this branch with the reply to its request.
func Reply(data []byte) { leave(reply, data) }

func leave(k kind, data []byte) {
	must(stub.EndBranch())
	must(memfile.Restore())
	must(send(self.socket, k, data))
	syscall.Exit(cleanExit)
}
