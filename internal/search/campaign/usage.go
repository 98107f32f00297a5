package campaign

import (
	"cmp"
	"slices"
	"time"
)

// A Usage says what the workers' time was used for.
type Usage struct {
	Worlds    time.Duration // running worlds, and starting processes for them
	Searching time.Duration // finding out which tests have worlds
	Checking  time.Duration // running failures again
	Shrinking time.Duration // making failures smaller
	Waiting   time.Duration // with nothing to do
	Targets   []TargetUsage // in the order of their names
}

// A TargetUsage is the part of a target.
type TargetUsage struct {
	Target
	Worlds, Failed uint64
	Time           time.Duration
}

func (u *Usage) looking() time.Duration { return u.Checking + u.Shrinking }

// Investigating returns the part of the time that was spent on failures, from 0 to 1.
func (u *Usage) Investigating() float64 { return float64(u.looking()) / float64(max(u.all(), 1)) }

func (u *Usage) all() time.Duration { return u.Worlds + u.Searching + u.looking() + u.Waiting }

func (c *Campaign) use(part *time.Duration, began time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	*part += time.Since(began)
}

// Usage returns what the workers' time was used for.
func (c *Campaign) Usage() Usage {
	c.mu.Lock()
	defer c.mu.Unlock()
	u := c.used
	for _, t := range c.targets {
		u.Targets = append(u.Targets, TargetUsage{t.Target, t.counted, t.failed, t.job.had})
	}
	slices.SortFunc(u.Targets, func(a, b TargetUsage) int { return cmp.Compare(a.String(), b.String()) })
	return u
}
