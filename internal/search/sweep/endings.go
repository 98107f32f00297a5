package sweep

import (
	"slices"

	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/pool"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// A world may leave out its ending if an equal world has passed that. It is told only of the worlds of earlier batches,
// so that neither the number of cores nor their speed decides which worlds do.

// endings is what a plan knows about that.
type endings struct {
	// passed has the keys of the endings, by the openings of their worlds; see results.Serial.
	passed map[string][]uint64
	// taken counts the worlds of each kind that have been put into a batch.
	taken map[worldKind]int
}

// A worldKind has worlds that may well be equal.
type worldKind struct {
	scenario *results.Scenario
	fault    string
}

// endingsFor returns what the world of an injection is told, or nil if it has to run to its end.
func (r *requestPlan) endingsFor(in *injection) *worker.Endings {
	if !r.quiet {
		return nil
	}
	e := &worker.Endings{Passed: slices.Clip(r.passed[in.scenario.Opening])}
	if survey := r.surveys[in.scenario.Opening]; survey != nil {
		e.Routine = survey.Routine
	}
	return e
}

// noteEnding notes the ending of a world if nothing at all has gone wrong in that world.
func (r *requestPlan) noteEnding(in *injection, o *pool.Outcome) {
	s, opening := o.Serial, in.scenario.Opening
	if s == nil || s.Ending == 0 || slices.Contains(r.passed[opening], s.Ending) {
		return
	}
	hasAccepted := slices.ContainsFunc(o.Accepted, func(a results.Accepted) bool { return a.Occurred })
	if o.Passed() && o.Skipped == "" && s.Known == nil && !s.Late && !hasAccepted {
		r.passed[opening] = append(r.passed[opening], s.Ending)
	}
}

// nextWave keeps back those worlds of a batch that have a good chance to be like one of the others. The more worlds of
// a kind have run, the fewer are kept back.
func (r *requestPlan) nextWave(batch []*injection) []*injection {
	if !r.quiet {
		return batch
	}
	room := make(map[worldKind]int)
	return slices.DeleteFunc(batch, func(in *injection) bool {
		kind := worldKind{in.scenario, in.fault.Kind}
		if _, isKnown := room[kind]; !isKnown {
			room[kind] = 1 + r.taken[kind]/2
		}
		if room[kind] == 0 {
			return true
		}
		room[kind]--
		r.taken[kind]++
		return false
	})
}
