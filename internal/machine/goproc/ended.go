package goproc

// An EndError says that a real program has failed.
type EndError struct {
	BySignal bool
	Text     string
}

func (e *EndError) Error() string { return e.Text }
