//go:build !unix

package console

import (
	"os"
	"os/exec"
)

// Forwarded are the signals that the command outlives. They reach what it runs by themselves.
var Forwarded = []os.Signal{os.Interrupt}

// Detach does nothing: there are no process groups.
func Detach(*exec.Cmd) {}

// Forward does nothing: signals reach the process by themselves.
func Forward(*os.Process, os.Signal) {}

// SignalNumber returns the number of an interrupt on Unix.
func SignalNumber(os.Signal) int { return 2 }

// endings are the signals that end a campaign in order.
var endings = []os.Signal{os.Interrupt}
