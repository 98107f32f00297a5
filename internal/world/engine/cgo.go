package engine

import (
	"reflect"

	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func init() {
	link.OnStub = func() {
		if w, ok := kernel.Value().(*World); ok {
			w.containers.StubCalled()
		}
	}
}

// A choiceOfC has the programs that the world of a case runs with C. A second run of that world begins with them,
// since its steps are compared with those of the first.
type choiceOfC struct {
	input    plan.Case
	programs []control.Program
}

func (known choiceOfC) of(c plan.Case) []control.Program {
	if known.programs == nil || !reflect.DeepEqual(known.input, c) {
		return nil
	}
	return known.programs
}

// warnOfC tells which programs of a world have run as real ones.
func (p *program) warnOfC(w *World) {
	for _, path := range w.containers.Builds().RanWithC {
		text := path + " needs C, so it runs as a real program. Races between its goroutines are not searched for, " +
			"the panics from which it recovers are not seen, and reports don't quote its code; see docs/programs.md"
		p.warnOnce("C in "+path, text)
	}
}
