package runner

import (
	"errors"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/snapshot"
)

// Busy tells the client of a worker that it is alive, until the function that it returns is called.
func Busy() (done func()) {
	if snapshot.InCopy() {
		snapshot.Alive()
	}
	if served == nil {
		return func() {}
	}
	return served.Busy()
}

// Refuse tells terrella flaky why no world of an existing test can be set up. Others read that in the test's output.
func Refuse(why string) {
	if served != nil && source.Library() {
		served.Answer(&worker.Answer{Refused: why})
	}
}

// StartAgainWith builds the test binary with more programs, and turns this process into it. The tests then
// begin anew. It returns only in failure.
func StartAgainWith(programs []link.Program) error {
	if snapshot.InCopy() {
		return errors.New("only the test's own process can start again")
	}
	done := Busy()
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

// servePrograms names the programs of a binary that can run a world. Only a run can tell, and if it lacks one, the
// request comes again to the binary that has it.
func (s *server) servePrograms(c plan.Case) *worker.Answer {
	s.host.program.Run(c, worker.Options{})
	a := new(worker.Answer)
	for _, p := range link.Held() {
		a.Programs = append(a.Programs, worker.MainPackage(p))
	}
	return a
}
