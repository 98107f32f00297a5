package machine

import (
	"strings"
	"syscall"
)

// A guest is a Go program or function that a real program starts, as a start script starts its service. Guests are
// linked into the test, so a file on the node's disk only stands for one, and holds its name.

const guestMark = "\x7fThis file stands for the Go program "

// GuestFile returns the contents of the file that stands for a guest.
func GuestFile(name string) []byte { return []byte(guestMark + name + "\n") }

// GuestIn returns the name of the guest that a file stands for, and "" for any other file.
func GuestIn(file []byte) string {
	if name, ok := strings.CutPrefix(string(file), guestMark); ok {
		return strings.TrimSuffix(name, "\n")
	}
	return ""
}

// An Exec is a real program's call of exec for the file of a guest.
type Exec struct {
	Guest     string
	Path, Dir string // absolute
	Args, Env []string
	// Signals has those that are sent to the process from then on.
	Signals <-chan syscall.Signal
	// Caller is the process that has made the call, as package goproc knows it.
	Caller any
}

// An Exit is how a process has ended.
type Exit struct {
	Code   int
	Signal syscall.Signal // 0 unless one has ended it
}

// Status returns the number that a shell gives for the exit.
func (e Exit) Status() int {
	if e.Signal != 0 {
		return 128 + int(e.Signal)
	}
	return e.Code
}
