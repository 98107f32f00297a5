package report

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
)

func TestReportSaysWhenTheRealProcessorShows(t *testing.T) {
	for processor, want := range map[string]bool{"": false, "simulated": false, "830f10-1-2-3-4": true} {
		o := new(pool.Outcome)
		o.Failure, o.Installation = &results.Failure{Step: 1}, &plan.Installation{Processor: processor}
		if text := where(o); strings.Contains(text, "may not replay on another") != want {
			t.Errorf("with the processor %q the report says%s", processor, text)
		}
		if o.Installation.OtherProcessor(&plan.Installation{Processor: "simulated"}) != want {
			t.Errorf("the processor %q is compared wrongly with the simulated one", processor)
		}
	}
}
