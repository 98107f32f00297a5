//go:build unix

package console

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// Forwarded are the signals that are handed on to what the command runs.
var Forwarded = withHangup(syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM)

// Detach makes cmd run in a process group of its own.
func Detach(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

// Forward sends a signal to the process group of p.
func Forward(p *os.Process, s os.Signal) {
	_ = syscall.Kill(-p.Pid, s.(syscall.Signal)) // fails only if the group has ended
}

// SignalNumber returns the number of a signal.
func SignalNumber(s os.Signal) int { return int(s.(syscall.Signal)) }

// endings are the signals that end a campaign in order.
var endings = withHangup(syscall.SIGINT, syscall.SIGTERM)

// withHangup adds the signal that comes when the terminal is closed, unless the command was started by
// nohup to go on then.
func withHangup(signals ...os.Signal) []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return signals
	}
	return append(signals, syscall.SIGHUP)
}
