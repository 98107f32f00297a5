package runner

import (
	"fmt"
	"strings"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/races"
)

// raceFailure turns reports of the race detector into a failure, whose place is the same whichever of the two
// sides comes first. Addresses and numbers of goroutines are left out: they differ from run to run.
func raceFailure(reports string) *results.Failure {
	f := &results.Failure{Property: pool.DataRace, Message: "see what the race detector has printed", Machine: true}
	both := races.First(reports)
	if len(both) != 2 {
		return f
	}
	var text strings.Builder
	for _, a := range both {
		if at := a.Place(); f.Site.Func == "" || at.Func < f.Site.Func || at.Func == f.Site.Func && at.Line < f.Site.Line {
			f.Site = plan.Site{Func: at.Func, File: at.File, Line: at.Line}
		}
		fmt.Fprintf(&text, "\n%s\n", a.How)
		for _, c := range a.Stack {
			fmt.Fprintf(&text, "    %s:%d  %s\n", c.File, c.Line, c.Func)
		}
	}
	one, other := both[0].Place(), both[1].Place()
	f.Message = fmt.Sprintf("the %s at %s:%d is not synchronized with the %s at %s:%d\n%s",
		both[0].How, one.File, one.Line, both[1].How, other.File, other.Line, strings.TrimSpace(text.String()))
	return f
}
