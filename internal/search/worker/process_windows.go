package worker

import (
	"os"
	"os/exec"
	"syscall"
)

// pass gives a file to the process that cmd starts, and returns its handle there.
func pass(cmd *exec.Cmd, f *os.File) uintptr {
	h := syscall.Handle(f.Fd())
	_ = syscall.SetHandleInformation(h, syscall.HANDLE_FLAG_INHERIT, syscall.HANDLE_FLAG_INHERIT)
	cmd.SysProcAttr = &syscall.SysProcAttr{AdditionalInheritedHandles: []syscall.Handle{h}}
	return f.Fd()
}

// keep keeps a file from processes that the tests start.
func keep(fd uintptr) {
	_ = syscall.SetHandleInformation(syscall.Handle(fd), syscall.HANDLE_FLAG_INHERIT, 0)
}

// inherit returns the handle of a file.
func inherit(f *os.File) uintptr { return f.Fd() }

func killGroup(p *os.Process) { _ = p.Kill() }
