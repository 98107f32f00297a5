package faults

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/prng"
)

// A Storm says what random faults to draw. See sim.Storm, which has the same fields.
type Storm struct {
	Nodes                    []string
	Tolerate, Damage         *Limit // nil allows all, or none
	Aim                      []string
	Versions, Kinds, Without []string
	Every, Length, Duration  time.Duration
	MaxDrift                 int64
}

// uses reports whether the storm has a kind of fault that does not begin at times: models of disks,
// and fault points.
func (s *Storm) uses(kind string) bool {
	return (s.Kinds == nil || slices.Contains(s.Kinds, kind)) && !slices.Contains(s.Without, kind)
}

func (in *Injector) validate(s *Storm) error {
	if s.Every < 0 || s.Length < 0 || s.Duration < 0 || s.MaxDrift < 0 {
		return errors.New("a storm has a negative time or drift")
	}
	if s.MaxDrift >= 1_000_000 {
		return fmt.Errorf("Storm.MaxDrift is %d parts per million; want less than a million", s.MaxDrift)
	}
	for _, name := range slices.Concat(s.Kinds, s.Without) {
		if _, err := KindNamed(name); err != nil {
			return fmt.Errorf("Storm.Kinds or Without: %w", err)
		}
	}
	for _, v := range s.Versions {
		if in.cluster.Version(v) == nil {
			return fmt.Errorf("Storm.Versions: %w", unknownVersion(v))
		}
	}
	return nil
}

// window is how far ahead of time faults are drawn.
const window = 10 * time.Second

// Begin begins a storm, which lasts until all is healed or its time is over. It belongs to a call
// of Inject.
func (in *Injector) Begin(s Storm, call int) error {
	if err := in.validate(&s); err != nil {
		return err
	}
	g := in.generator(s, call)
	if s.uses(fire) {
		in.points.begin()
	}
	if len(g.kinds) == 0 && !s.uses(model) && !s.uses(fire) {
		return errors.New("a storm has no kind of fault left; take out Without or Kinds, or set Damage")
	}
	if len(g.names) == 0 {
		return errors.New("a storm has no nodes to strike; call Inject after Node")
	}
	g.drawModels()
	if len(g.kinds) == 0 {
		return nil
	}
	healed := in.healed
	if g.theme.relay {
		in.cluster.Go(g.key.Name("relay"), func() { g.relay(healed) })
		return nil
	}
	more, err := g.window()
	if err != nil || !more {
		return err
	}
	in.cluster.Go(g.key.Name("windows"), func() {
		for more && Wait(g.until-window/2-in.now(), healed) {
			var err error
			if more, err = g.window(); err != nil {
				g.fail(err)
			}
		}
	})
	return nil
}

// A generator draws the faults of a storm, in the order of their times.
type generator struct {
	in     *Injector
	storm  Storm
	key    prng.Key
	call   int
	names  []string // whom it may strike
	kinds  []weighted
	every  float64 // mean seconds between faults
	length float64 // mean seconds of a fault
	budget budget
	theme  theme // zero if it has none

	n     uint64        // of the next fault
	next  time.Duration // when it begins
	until time.Duration // up to where faults were drawn
	end   time.Duration // of the storm, 0 if only healing ends it
}

// weighted is a kind of fault, and how often it strikes compared to others.
type weighted struct {
	kind   *Kind
	weight int
}

// generator returns a generator for a storm that begins now. The storms of one call of Inject draw
// different faults.
func (in *Injector) generator(s Storm, call int) *generator {
	key := in.key.Name("storm").Num(uint64(call))
	if n := in.storms[call]; n > 0 {
		key = key.Num(uint64(n))
	}
	in.storms[call]++
	g := &generator{in: in, storm: s, key: key, call: call, names: s.Nodes}
	g.budget = budget{tolerate: s.Tolerate, damage: s.Damage, all: s.Nodes}
	r := g.key.Name("swarm").Stream()
	g.kinds = s.swarm(r)
	g.every, g.length = logUniform(r, 0.1, 5), logUniform(r, 0.05, 8)
	g.drawTheme()
	if s.Every > 0 {
		g.every = s.Every.Seconds()
	}
	if s.Length > 0 {
		g.length = s.Length.Seconds()
	}
	g.until, g.next = in.now(), in.now()
	if s.Duration > 0 {
		g.end = in.now() + s.Duration
	}
	g.next += g.gap()
	return g
}

// fail ends the world because a fault was refused after Begin had returned.
func (g *generator) fail(err error) {
	g.in.cluster.Fail(fmt.Errorf("a storm drew an invalid fault: %w", err))
}

// swarm draws which kinds of faults there are in this world, and how often each strikes.
func (s *Storm) swarm(r *prng.Stream) []weighted {
	var possible, on []weighted
	for _, k := range kinds {
		if k.Setting {
			continue
		}
		// They are drawn for all kinds, so that another kind moves no other.
		heads, weight := r.Chance(1, 2), 1<<r.IntN(4)
		if !s.has(k) {
			continue
		}
		possible = append(possible, weighted{k, weight})
		if heads {
			on = append(on, weighted{k, weight})
		}
	}
	if len(on) == 0 && len(possible) > 0 {
		on = append(on, possible[r.IntN(len(possible))])
	}
	return on
}

// has reports whether faults of a kind can be drawn.
func (s *Storm) has(k *Kind) bool {
	switch {
	case s.Kinds == nil && k.Storm.OnRequest, s.Kinds != nil && !slices.Contains(s.Kinds, k.Name),
		slices.Contains(s.Without, k.Name), k.Layer == Point, len(s.Nodes) < k.Storm.Machines,
		k.Harm == Damages && s.Damage == nil, k.Amount.Unit == Version && len(s.Versions) == 0:
		return false
	}
	return true
}

// logUniform draws a number whose logarithm is uniform.
func logUniform(r *prng.Stream, low, high float64) float64 {
	return low * math.Pow(high/low, r.Float64())
}

func (g *generator) gap() time.Duration {
	return round(g.every * min(g.key.Name("gap").Num(g.n).Stream().ExpFloat64(), 8))
}

// round makes a time short to write: a tenth of a millisecond is finer than anybody notices.
func round(seconds float64) time.Duration {
	return max(time.Duration(seconds*1e4), 1) * 100 * time.Microsecond
}

// window draws and schedules the faults of the next window. It reports whether there are more to
// come.
func (g *generator) window() (more bool, err error) {
	g.until += window
	for g.next < g.until {
		if g.end > 0 && g.next >= g.end {
			return false, nil
		}
		if f, ok := g.draw(); ok {
			if err := g.in.Add(f); err != nil {
				return false, err
			}
		}
	}
	return true, nil
}

// Outside returns the faults that one of the storms of a call of Inject could not have drawn, because they
// exceed its time or its budget.
func (in *Injector) Outside(list []Fault, storms []Storm, call int) (outside []Fault) {
	list = slices.Clone(list)
	slices.SortStableFunc(list, func(a, b Fault) int { return cmp.Compare(a.When.At, b.When.At) })
	for _, s := range storms {
		g := in.generator(s, call)
		for _, f := range list {
			if !g.admits(&f) {
				outside = append(outside, f)
			}
		}
	}
	return outside
}

// admits reports whether the storm could have drawn a fault, and counts it if so.
func (g *generator) admits(f *Fault) bool {
	if f.Spec().Setting {
		return g.storm.uses(model)
	}
	end, ends := f.End()
	switch {
	case f.When.At < g.until, // when it began, because it has drawn nothing
		g.end > 0 && (f.When.At >= g.end || ends && end > g.end):
		return false
	}
	return g.budget.admit(f)
}
