package goproc

// An EndError says that a real program has failed.
type EndError struct {
	BySignal bool
	Text     string
	Status   int // the exit code, or the number of the signal
}

// ExitCode returns the code as a shell would.
func (e *EndError) ExitCode() int {
	if e.BySignal {
		return 128 + e.Status
	}
	return e.Status
}

func (e *EndError) Error() string { return e.Text }
