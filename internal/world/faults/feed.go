package faults

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A feed hands the faults of one call of Inject to the injector, shortly before their time.
//
// It makes a drawn storm and the plan that is kept of it the same run. Faults wait in one list,
// whether a storm draws them or a file gives them. The feed wakes at times that follow from the
// seed and the test's storms alone, and schedules the faults that begin before its horizon. By then
// the storms have drawn all of these, so a plan holds the same ones. Only the drawing differs, and
// kernel.Unmarked keeps that out of the schedule.
type feed struct {
	in     *Injector
	call   int
	began  time.Duration
	healed chan struct{}
	storms []Storm
	// scripted tells that the test names faults of this call itself.
	scripted bool
	before   map[eventClass]int // events that had happened when it began; see Injector.Meet

	live    []*generator // of the storms that draw faults in time
	drawing []*generator // the main one of each storm, unless a plan is given
	pending []Fault

	calledOff time.Duration // when healed was closed; 0 until then
}

// Inject begins storms and schedules faults. If a plan is given, its faults for this call take the
// place of the lines and of what the storms would draw. The caller is inside kernel.Unmarked.
func (in *Injector) Inject(lines []Fault, storms []Storm) error {
	in.mu.Lock()
	fd := &feed{in: in, call: len(in.feeds), began: in.now(), healed: in.healed, storms: storms}
	fd.scripted, fd.before = len(lines) > 0, in.history.snapshot()
	in.feeds, in.calm = append(in.feeds, fd), 0
	in.mu.Unlock()
	for i := range lines {
		f := &lines[i]
		if err := in.check(f, false); err != nil {
			return err
		}
		f.Inject = fd.call
		switch f.Kind {
		case fire:
			in.points.know(f.Groups[0][0])
		case Hold:
			f.Inject++
		}
	}
	if in.Surveyor.survey != nil {
		in.Surveyor.survey.scripted = append(in.Surveyor.survey.scripted, lines...)
	}
	for i := range storms {
		if err := fd.begin(i); err != nil {
			return err
		}
	}
	holds := lines
	if in.Given {
		lines, holds = fd.given(), in.Plan
		if f := fd.outside(lines); in.Within && f != nil {
			return fmt.Errorf("no storm of this test could draw %s", f)
		}
	}
	in.giveHolds(holds, fd.call+1)
	for _, f := range lines {
		fd.add(f)
	}
	slices.SortStableFunc(fd.pending, byTime)
	if next, more := fd.advance(); more {
		in.cluster.Go(in.key.Name("feed").Num(uint64(fd.call)), func() {
			for more && Wait(next-in.now(), fd.healed) {
				kernel.Unmarked(0, func() { next, more = fd.advance() })
			}
		})
	}
	return nil
}

// given returns the faults that the plan has for this call.
func (fd *feed) given() (list []Fault) {
	for _, f := range fd.in.Plan {
		if f.Inject == fd.call && f.Kind != Hold && fd.in.admits(f) {
			list = append(list, f)
		}
	}
	return list
}

// admits reports whether a fault of the plan makes sense, and notes why if it does not.
func (in *Injector) admits(f Fault) bool {
	err := in.check(&f, true)
	if err != nil {
		in.mu.Lock()
		defer in.mu.Unlock()
		in.misfits = append(in.misfits, err)
	}
	return err == nil
}

// add enters a fault into the plan of the world.
func (fd *feed) add(f Fault) {
	in, k := fd.in, f.Spec()
	f, isLeft := f.Without(in.Withheld)
	if f.Kind == Hold || !isLeft {
		return
	}
	in.mu.Lock()
	if f.Kind == load {
		in.load = &f
	}
	if f.Kind != model || in.models.add(f, in.Given) {
		in.planned = append(in.planned, f)
	}
	in.mu.Unlock()
	switch {
	case k.Layer == Point:
		in.points.give(&f)
	case f.isCheckup():
		in.mu.Lock()
		in.checkups = append(in.checkups, f)
		in.mu.Unlock()
	case f.When.Edge != 0:
		in.sites.give(f)
	case !k.Setting:
		fd.pending = append(fd.pending, f)
	}
}

// advance lets the storms catch up with the time, and schedules the faults before the horizon. It
// returns when it has to be called next.
func (fd *feed) advance() (next time.Duration, more bool) {
	now, waiting := fd.in.now(), len(fd.pending)
	next, horizon := time.Duration(math.MaxInt64), time.Duration(math.MaxInt64)
	for _, g := range fd.live {
		for !g.over() && g.wake() <= now {
			for _, f := range g.step(!fd.in.Given) {
				fd.add(f)
			}
		}
		if !g.over() {
			next, horizon, more = min(next, g.wake()), min(horizon, g.horizon()), true
		}
	}
	if len(fd.pending) > waiting {
		slices.SortStableFunc(fd.pending, byTime)
	}
	for len(fd.pending) > 0 && fd.pending[0].When.At < horizon {
		fd.in.schedule(fd.pending[0], fd.healed)
		fd.pending = fd.pending[1:]
	}
	return next, more
}

func byTime(a, b Fault) int { return cmp.Compare(a.When.At, b.When.At) }

// outside returns the first fault that exceeds the time or the budget of one of the call's storms,
// nil if there is none. A call with faults of the test's own has no limits.
func (fd *feed) outside(list []Fault) *Fault {
	if fd.scripted {
		return nil
	}
	list = slices.Clone(list)
	slices.SortStableFunc(list, byTime)
	for i := range fd.storms {
		g := fd.generator(i)
		for k := range list {
			if !g.admits(&list[k]) {
				return &list[k]
			}
		}
	}
	return nil
}

// Exceeded reports whether the faults of a world that has ended were more than its storms allow. A
// fault that waited for an event counts from when that came.
func (in *Injector) Exceeded() bool {
	byCall := make([][]Fault, len(in.feeds))
	for _, a := range in.begun {
		if k := a.Fault.Spec(); k.Setting || k.Layer == Point {
			continue
		}
		f := a.Fault
		if !f.isCheckup() {
			f.When = When{At: max(a.due, in.feeds[f.Inject].began)}
		}
		byCall[f.Inject] = append(byCall[f.Inject], f)
	}
	return slices.ContainsFunc(in.feeds, func(fd *feed) bool { return fd.outside(byCall[fd.call]) != nil })
}

// Scripted reports whether the test of a world that has ended names faults itself.
func (in *Injector) Scripted() bool {
	return slices.ContainsFunc(in.feeds, func(fd *feed) bool { return fd.scripted })
}

// Calls returns how often Inject was called in a world that has ended.
func (in *Injector) Calls() int { return len(in.feeds) }

// Misfits returns, for a world that has ended, why faults of the given plan were left out.
func (in *Injector) Misfits() []error { return in.misfits }
