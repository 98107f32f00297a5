package serial

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// Much work is done long after its request, by a job that runs each hour or each night, or on a date that the request
// has stored. One reference skips ahead from stop to stop. At each stop, all timers fire that have become due. Wherever
// that changes the data, a scenario takes the same skips, and the sweep gives faults to the calls after the last one.

const day = 24 * time.Hour

// stops are the times after a request at which an exploring reference reads the data in any case. Each is beyond a
// usual period of jobs, counted from the stop before.
var stops = []time.Duration{5 * time.Minute, 66 * time.Minute, 26 * time.Hour, 33 * day}

const (
	// maxJobs limits the job steps of one write.
	maxJobs = 4
	// maxSkips limits an exploring reference, since a job may always store the date of its next run.
	maxSkips = 10
)

// NextSkip returns how far an exploring reference skips next, or 0 if it is done. The reference has begun to explore at
// some time, and has made some changes by now.
func (s Script) NextSkip(explored []Explored, changes state.Changes, began, now time.Time) time.Duration {
	if len(s.Later) > len(explored) {
		return s.Later[len(explored)].Skip
	}
	if len(s.Later) > 0 {
		return 0
	}
	// afterDate leaves a job that polls the time to see that a date has come.
	const afterDate = time.Minute
	var candidates []time.Time
	for _, stop := range stops {
		candidates = append(candidates, began.Add(stop))
	}
	if len(explored) < maxSkips-len(stops) {
		for _, date := range datesIn(changes, began) {
			candidates = append(candidates, date.Add(afterDate))
		}
	}
	candidates = slices.DeleteFunc(candidates, func(t time.Time) bool {
		return t.Sub(now) < 2*afterDate || t.Sub(began) > plan.MaxSkipped-day
	})
	if len(candidates) == 0 {
		return 0
	}
	next := slices.MinFunc(candidates, time.Time.Compare)
	return next.Sub(now).Truncate(time.Minute) + time.Minute
}

// datesIn returns the times in the stored rows that a run has written.
func datesIn(changes state.Changes, start time.Time) (dates []time.Time) {
	for _, d := range changes.Only(state.Stored) {
		for _, c := range slices.Concat(d.Written()...) {
			dates = append(dates, compare.Times(c.Value, start)...)
		}
	}
	return dates
}

// A job is scheduled work that a trial has met.
type job struct {
	skips []Step
	// isOwn says that it works for the trial's write, and not only on data that is there anyway.
	isOwn bool
	// places are the places that the job changes.
	places []place
	// period is how long its next round takes to come, if that is longer than its skips. Otherwise it is 0.
	period time.Duration
}

// updatesWith reports whether a job and a write update the same table, so that one could overwrite the other.
func (found job) updatesWith(t *trial) bool {
	return slices.ContainsFunc(places(t.effects), func(written place) bool {
		updatesTable := func(own place) bool { return own.table == written.table && own.column != "" }
		return written.column != "" && slices.ContainsFunc(found.places, updatesTable)
	})
}

// findJobs notes for each trial the skips after which the data changes. Work that is done without the write too, such
// as a cleanup of sample data, counts only for the first trial that meets it.
func (s *Spec) findJobs(p *profile) {
	var common []place
	for _, t := range p.allTrials() {
		if t.response.Outcome != Accepted {
			continue
		}
		e := s.explore(p, t)
		for i := range e.skips {
			work := e.model.Diff(e.with[i], e.with[i+1])
			if work == nil {
				continue
			}
			found := job{skips: e.skips[: i+1 : i+1], isOwn: e.isOwn(i, work), places: places(work)}
			switch {
			case !found.isOwn && !hasMore(found.places, common):
				continue
			case len(t.jobs) == maxJobs || !s.canRead(t, found.skips):
				t.unswept = cmp.Or(t.unswept, Skipped(found.skips))
				continue
			case found.isOwn:
				t.effects = append(t.effects, effectsOf(e.model, e.with[i+1], e.without()[i+1])...)
				found.period = s.periodOf(t, found, e.model)
			default:
				common = append(common, found.places...)
			}
			t.jobs = append(t.jobs, found)
		}
		if reached := Skipped(e.skips); reached < stops[len(stops)-1]-time.Hour {
			t.unswept = cmp.Or(t.unswept, max(reached, t.settle))
		}
	}
}

// periodOf returns job.period. A job at a fixed time of the day may have been only an hour away. So a reference sends
// the write again after that round, and skips further and further until the job has done its work once more.
func (s *Spec) periodOf(t *trial, found job, model *compare.Model) time.Duration {
	_, script := t.scripts()
	script.Steps = slices.Concat(script.Steps, found.skips, []Step{{Input: Input{t.action, Second}}})
	script.Ending = Exploring
	first := Skipped(found.skips)
	for _, stop := range slices.Concat([]time.Duration{first}, stops) {
		if script.Later != nil && stop <= first {
			continue
		}
		script.Later = append(slices.Clip(script.Later), Step{Skip: stop})
		r := s.reference(script)
		if len(r.Explored) < len(script.Later) || r.Responses[1].Outcome != Accepted {
			return 0
		}
		work := model.Diff(preferStored(r.Changes[AfterSteps]), preferStored(r.Explored[len(r.Explored)-1].Changes))
		switch {
		case hasMore(found.places, places(work)):
		case stop == first:
			return 0
		default:
			return Skipped(script.Later)
		}
	}
	return 0 // it works only once
}

// An exploration has the readings of a trial before its first skip, and after each.
type exploration struct {
	skips []Step
	with  []state.Changes
	// without returns the readings of a run that takes the same skips without the write.
	without func() []state.Changes
	model   *compare.Model
}

func (s *Spec) explore(p *profile, t *trial) *exploration {
	without, with := t.scripts()
	without.Ending, with.Ending = Exploring, Exploring
	e := &exploration{model: s.learn(p.scripts, AfterHours)}
	for _, stop := range s.reference(with).Explored {
		e.skips = append(e.skips, Step{Skip: stop.Skip})
	}
	without.Later = e.skips
	readings := func(script Script) []state.Changes {
		r := s.reference(script)
		all := make([]state.Changes, len(e.skips)+1)
		all[0] = preferStored(r.Changes[AfterSteps])
		for i, stop := range r.Explored {
			all[i+1] = preferStored(stop.Changes)
		}
		return all
	}
	e.with = readings(with)
	e.without = func() []state.Changes { return readings(without) }
	return e
}

// preferStored leaves out the results of GET requests if there is stored data, since they also change when a cache expires.
func preferStored(changes state.Changes) state.Changes {
	if stored := changes.Only(state.Stored); len(stored) > 0 {
		return stored
	}
	return changes
}

// isOwn reports whether the work after the skip with some index is more than the work of a run without the write.
func (e *exploration) isOwn(i int, work []compare.Difference) bool {
	without := e.without()
	idle := e.model.Diff(without[i], without[i+1])
	return len(work) != len(idle) || hasMore(places(work), places(idle))
}

// canRead reports whether the data can be read until the end of a run with a job.
func (s *Spec) canRead(t *trial, skips []Step) bool {
	_, with := t.scripts()
	with.Steps = append(with.Steps, skips...)
	return !s.reference(with).Unreadable
}

// jobName returns the name of a trial's job. It says nothing of the job's period, which may differ by a few minutes.
func (s *Spec) jobName(t *trial, found job) string {
	if found.isOwn {
		return "the job after " + s.Actions[t.action].Name
	}
	return periodicJob
}

const periodicJob = "a periodic job"

// jobOf returns the name and job.period of the job to which a scenario skips ahead. The name is empty if it skips no
// time.
func (s *Spec) jobOf(p *profile, sc *Scenario) (name string, period time.Duration) {
	skips := idleScript(sc).Steps
	if len(skips) == 0 {
		return "", 0
	}
	actions := slices.Clone(sc.Setup)
	if !sc.Steps[0].IsSkip() {
		actions = []int{sc.Steps[0].Action}
	}
	for _, action := range slices.Backward(actions) {
		for _, t := range p.trials[action] {
			if i := slices.IndexFunc(t.jobs, func(found job) bool { return slices.Equal(found.skips, skips) }); i >= 0 {
				return s.jobName(t, t.jobs[i]), t.jobs[i].period
			}
		}
	}
	return periodicJob, 0
}

// idleScript returns the script that skips as a scenario does, but sends no request after its setup.
func idleScript(sc *Scenario) Script {
	skips := slices.DeleteFunc(slices.Clone(sc.Steps), func(step Step) bool { return !step.IsSkip() })
	return Script{Setup: sc.Setup, Steps: skips, Settle: sc.Settle, Period: sc.Period, Ending: Extended}
}
