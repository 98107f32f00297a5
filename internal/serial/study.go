package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A study is what is known of the requests when each is sent alone.
type study struct {
	settle  time.Duration
	scripts [][]Script // each in two variations
	// effects has how the state after each request differs from the state without it.
	effects map[int][]compare.Difference
}

// settleTimes are tried in turn as the time that the work of a request takes. The last is enough for
// a job that runs once a minute.
var settleTimes = []time.Duration{2 * time.Second, 8 * time.Second, 32 * time.Second, 128 * time.Second}

func (s *Spec) study() *study {
	if s.studied != nil {
		return s.studied
	}
	st := &study{effects: make(map[int][]compare.Difference)}
	for _, request := range s.writes() {
		st.settle = s.settleTime(request, st.settle)
	}
	for _, request := range s.writes() {
		without, with := s.alone(request, st.settle)
		if !slices.ContainsFunc(st.scripts, func(same []Script) bool { return same[0].Key() == without.Key() }) {
			st.scripts = append(st.scripts, variations(without, 2))
		}
		st.scripts = append(st.scripts, variations(with, 2))
	}
	model := s.learn(st.scripts, AfterHours)
	for _, request := range s.writes() {
		without, with := s.alone(request, st.settle)
		for _, at := range []Stage{AfterMinutes, AfterHours} {
			effects := model.Diff(s.reference(with).States[at], s.reference(without).States[at])
			st.effects[request] = append(st.effects[request], effects...)
		}
	}
	s.studied = st
	return st
}

// writes returns the requests that may change something.
func (s *Spec) writes() (requests []int) {
	for i, r := range s.Requests {
		if !r.Reads {
			requests = append(requests, i)
		}
	}
	return requests
}

// alone returns the scripts that show the effect of a request.
func (s *Spec) alone(request int, settle time.Duration) (without, with Script) {
	without = Script{Setup: s.Requests[request].Needs, Settle: settle, Ending: Patient}
	with = without
	with.Steps = []Step{{request, Main}}
	return without, with
}

// settleTime returns the shortest time, from some time on, after which a request has had its effect. If
// something changes even after the longest time, such as a row that expires, it does not count.
func (s *Spec) settleTime(request int, least time.Duration) (best time.Duration) {
	fewest := -1
	for _, settle := range settleTimes {
		if settle < least || fewest == 0 {
			continue
		}
		without, with := s.alone(request, settle)
		model, pending := s.learn([][]Script{variations(without, 2), variations(with, 2)}, AfterHours), 0
		for _, script := range variations(with, 2) {
			r := s.reference(script)
			pending += size(model.Diff(r.States[AfterSteps], r.States[AfterMinutes]))
		}
		if fewest < 0 || pending < fewest {
			best, fewest = settle, pending
		}
	}
	return best
}

// size says how far apart two states are.
func size(all []compare.Difference) (n int) {
	const wholeRow = 3 // columns
	for _, d := range all {
		if d.Columns == nil {
			n += wholeRow
		}
		n += min(len(d.Columns), wholeRow)
	}
	return n
}

// changes reports whether a request changes a table that has some property.
func (st *study) changes(request int, is func(*state.Table) bool) bool {
	return slices.ContainsFunc(st.effects[request], func(d compare.Difference) bool { return is(d.Table()) })
}
