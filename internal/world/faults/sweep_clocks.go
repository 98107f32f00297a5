package faults

import (
	"cmp"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

const jump = "jump"

// A clockSurvey notes when programs read their wall clocks, so that a sweep can jump each clock
// between two readings.
type clockSurvey struct{ all []*surveyedClock }

type surveyedClock struct {
	node    string
	latest  time.Duration  // reading
	moments []clockMoment  // one before each burst of readings
	readers []*clockReader // in the order of their first readings
	byStack map[*site.Stack]*clockReader
}

// A clockMoment is a time at which a jump can begin.
type clockMoment struct {
	at    time.Duration
	storm *generator
}

// A clockReader is a place in the program that reads the clock.
type clockReader struct {
	bursts int // in which it has done so
	latest int // the number of moments by then
	// moment comes before its second burst if it has one, since it may compare that with the first.
	moment clockMoment
}

const (
	// readingPause separates two bursts of readings. It leaves room for a jump in between.
	readingPause = 100 * time.Microsecond
	// mostReaders is how many readers of a clock get jumps of their own.
	mostReaders = 3
	// longJump is the most that a storm draws. A program may notice that, but overlook shortJump.
	longJump, shortJump = time.Hour, 2 * time.Second
)

// atClock is kernel.Hooks.Clock.
func (sv *Surveyor) atClock(v kernel.Visit) {
	node := sv.in.cluster.Owner(v.Group)
	stack, _ := site.Here("")
	sv.in.sites.mu.Lock()
	defer sv.in.sites.mu.Unlock()
	sv.noteReading(node, stack)
}

func (sv *Surveyor) noteReading(node string, stack *site.Stack) {
	now := sv.in.now()
	g := sv.survey.stormOf(node, now)
	if g == nil || !g.storm.uses(jump) {
		return
	}
	c := sv.clocks.of(node)
	if c == nil {
		c = &surveyedClock{node: node, byStack: make(map[*site.Stack]*clockReader)}
		sv.clocks.all = append(sv.clocks.all, c)
	}
	c.add(stack, now, g)
}

// of returns the clock of a node, or nil if it was not read.
func (s *clockSurvey) of(node string) *surveyedClock {
	for _, c := range s.all {
		if c.node == node {
			return c
		}
	}
	return nil
}

func (c *surveyedClock) add(stack *site.Stack, now time.Duration, g *generator) {
	pause := now - max(c.latest, g.began)
	c.latest = now
	if c.moments == nil || pause >= readingPause && len(c.moments) < maxSurveyed {
		at := now - min(pause/2, time.Millisecond)
		c.moments = append(c.moments, clockMoment{max(at.Truncate(time.Microsecond), g.began), g})
	}
	r := c.byStack[stack]
	if r == nil {
		r = new(clockReader)
		c.byStack[stack], c.readers = r, append(c.readers, r)
	}
	if r.latest == len(c.moments) {
		return
	}
	r.latest = len(c.moments)
	r.bursts++
	if r.bursts <= 2 {
		r.moment = c.moments[r.latest-1]
	}
}

// chosen returns the moment in the middle of all readings, and those of the rarest readers, which a
// jump at any other time would miss. A jump before the very first reading is only another start time.
func (c *surveyedClock) chosen() (middle clockMoment, rare []clockMoment) {
	middle = c.moments[len(c.moments)/2]
	readers := slices.Clone(c.readers)
	slices.SortStableFunc(readers, func(a, b *clockReader) int { return cmp.Compare(a.bursts, b.bursts) })
	for _, r := range readers {
		known := r.moment == middle || slices.Contains(rare, r.moment)
		if !known && r.moment != c.moments[0] && len(rare) < mostReaders {
			rare = append(rare, r.moment)
		}
	}
	return middle, rare
}

// sweepClocks adds a site for each clock to a sweep.
func (pl *Planner) sweepClocks(out *Sweep) {
	for _, c := range pl.clocks.all {
		name := "the wall clock of " + c.node
		at := SweptSite{Site: Site{ID: prng.Seed(0).Name(name).Uint64(), Name: name, Purpose: "for clocks"}}
		middle, rare := c.chosen()
		at.First = pl.jumps(c.node, middle, -longJump, longJump, -shortJump, shortJump)
		for _, m := range rare {
			at.First = append(at.First, pl.jumps(c.node, m, -longJump, longJump)...)
		}
		if at.First != nil {
			out.Sites = append(out.Sites, at)
		}
	}
}

// jumps returns the faults that move a node's clock at some moment, as far as its storm allows them.
func (pl *Planner) jumps(node string, m clockMoment, amounts ...time.Duration) (list []SweptFault) {
	for _, by := range amounts {
		f := Fault{Kind: jump, Inject: m.storm.call, Groups: [][]string{{node}}, Amount: int64(by)}
		f.When.At = m.at
		m.storm.lengthenSwept(&f, 0)
		if m.storm.affords(pl.in.sites.struck, f) {
			list = append(list, SweptFault{Fault: f, At: m.at})
		}
	}
	return list
}

// missed reports whether a fault is a jump after which nobody has read the clock.
func (s *clockSurvey) missed(f *struck) bool {
	return f.Kind == jump && !slices.ContainsFunc(f.victims, func(node string) bool {
		c := s.of(node)
		return c != nil && c.latest >= f.at
	})
}
