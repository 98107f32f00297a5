package pipeline

import (
	"reflect"
	"sync"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/runner/options"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// MostRecordedSteps is the length of the longest run that is recorded for a report.
const MostRecordedSteps = 5_000_000

// A recording is a run that was recorded for another reason than its report.
type recording struct {
	of  plan.Case
	run *trace.Run
}

// Remember keeps the latest recorded run, because a report may need just that one.
func (p *Pipeline) Remember(c plan.Case, run *trace.Run) { p.latest = recording{c, run} }

// Record runs a world with all its events kept, unless that has just been done. The world is that of a
// failure file, if one is named.
func (p *Pipeline) Record(c plan.Case, file string) *trace.Run {
	run := p.latest.run
	if run != nil && reflect.DeepEqual(p.latest.of, c) {
		p.latest = recording{} // a timeline changes its run
	} else {
		p.Observer.Step("recording the events")
		run = p.Trace(p.Host.Run(pool.Task{Case: c, Options: worker.Options{Record: true}}))
	}
	run.Again = p.Command(c.Seed, file)
	return run
}

// RecordBoth returns the smallest run of a failure, and the first if that is another.
func (p *Pipeline) RecordBoth(r *Result, file string) []*trace.Run {
	run, c := r.Explanation.Run, r.Smallest().Case
	if run == nil {
		run = p.Record(c, file)
	}
	run.Again = p.Command(c.Seed, file)
	if r.Explanation.Story != nil {
		s := *r.Explanation.Story
		s.Again = run.Again
		s.Keep(run)
	}
	if r.Smallest() == r.First {
		return []*trace.Run{run}
	}
	return []*trace.Run{run, p.Record(r.First.Case, "")}
}

// Trace returns the events of a recorded world, with its messages decoded.
func (p *Pipeline) Trace(o *pool.Outcome) *trace.Run {
	seed := o.Case.Seed
	return decoded(o.Trace(trace.Meta{
		Test: p.Test.Name, Package: source.TestPackage(), Seed: options.FormatSeed(seed), Again: p.Command(seed, ""),
	}))
}

// decoded reads the messages of a run, and returns it.
func decoded(run *trace.Run) *trace.Run {
	traffic.Decode(run, func(string) (string, error) { return decoder() })
	return run
}

// decoder is built once in a process, since even a build that fails may take long.
var decoder = sync.OnceValues(func() (string, error) { return reexec.Tool(traffic.Decoder) })
