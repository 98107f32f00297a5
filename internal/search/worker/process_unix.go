//go:build unix

package worker

import (
	"os"
	"os/exec"
	"syscall"
)

// pass gives a file to the process that cmd starts, and returns its number there. The process gets
// a group of its own, which signals from a terminal do not reach.
func pass(cmd *exec.Cmd, f *os.File) uintptr {
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.ExtraFiles = []*os.File{f}
	return 3 // after standard input, output and error
}

// keep keeps a file from processes that the tests start.
func keep(fd uintptr) { syscall.CloseOnExec(int(fd)) }

// inherit returns a number by which the binary that this process becomes finds a file.
func inherit(f *os.File) uintptr {
	fd, _ := syscall.Dup(int(f.Fd())) // that binary says so if it can't answer
	return uintptr(fd)
}

func killGroup(p *os.Process) {
	_ = syscall.Kill(-p.Pid, syscall.SIGKILL) // fails only if all have ended
}
