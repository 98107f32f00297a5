//go:build linux && amd64

package system

import (
	"fmt"
	"io"
	"testing"

	"golang.org/x/sys/unix"
)

// Package unix makes some system calls by instructions of its own.
func rawExit(out io.Writer) {
	fmt.Fprintln(out, unix.Getuid())
	unix.Exit(3)
	fmt.Fprintln(out, "after")
}

// TestRawExit has a program end itself, and not the test.
func TestRawExit(t *testing.T) {
	if got, want := watchedOnNode(t, rawExit)[0], "1000\n--- end\nexit status 3\n"; got != want {
		t.Errorf("%s\nwant\n%s", got, want)
	}
}
