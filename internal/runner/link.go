package runner

import (
	"github.com/terrella-go/terrella/internal/reexec"
	"github.com/terrella-go/terrella/internal/reexec/link"
)

// StartAgainWith builds the test binary with more programs, and turns this process into it. The tests then
// begin anew. It returns only in failure.
func StartAgainWith(programs []link.Program) error {
	done := func() {}
	if served != nil {
		done = served.Busy()
	}
	binary, err := reexec.Link(programs, served != nil)
	if done(); err != nil {
		return err
	}
	if served == nil {
		return reexec.StartAgain(binary)
	}
	handOver, err := served.HandOver()
	if err != nil {
		return err
	}
	return reexec.StartAgain(binary, handOver)
}
