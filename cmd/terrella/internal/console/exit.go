// Package console is what all verbs share at the terminal: exit codes, progress lines, signals, and
// the reply of --json.
package console

import (
	"fmt"
	"slices"
)

// The exit codes.
const (
	ExitClean            = 0
	ExitFailed           = 1 // a test or a property failed
	ExitUsage            = 2
	ExitEnvironment      = 3
	ExitNondeterministic = 4
	ExitSignal           = 128 // and the signal's number
)

// An ExitError ends the command with a code, and with a message if err is not nil.
type ExitError struct {
	Code int
	Err  error
	Next string // a command with which to go on, or empty
}

func (e *ExitError) Error() string {
	if e.Err == nil {
		return fmt.Sprintf("exit code %d", e.Code)
	}
	return e.Err.Error()
}

func (e *ExitError) Unwrap() error { return e.Err }

// Usage returns the error of a command that was used wrongly.
func Usage(format string, args ...any) *ExitError {
	return &ExitError{Code: ExitUsage, Err: fmt.Errorf(format, args...)}
}

// Environment returns the error of a command that lacks something of the machine.
func Environment(err error) *ExitError { return &ExitError{Code: ExitEnvironment, Err: err} }

// OutputError makes an environment error of one that came up in printing.
func OutputError(err error) error {
	if err == nil {
		return nil
	}
	return Environment(err)
}

// Weight orders exit codes: of several runs, the heaviest counts. What kept tests from being
// run weighs more than what they found.
func Weight(code int) int {
	if code > ExitSignal {
		return ExitSignal
	}
	return slices.Index([]int{ExitClean, ExitFailed, ExitNondeterministic, ExitEnvironment, ExitUsage}, code)
}
