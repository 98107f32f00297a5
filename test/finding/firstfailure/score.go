package firstfailure

import (
	"fmt"
	"io"
	"math"
	"time"
)

// A result is that of one go test, or one campaign.
type result struct {
	Found bool          // a failure had the bug's symptom; in a fixed version, any failure counts
	Other bool          // a failure had another symptom
	CPU   time.Duration // until the bug was found, or the search ended
}

func (r result) mark() string {
	if r.Other {
		return "!"
	}
	return ""
}

// cost returns the CPU seconds that a campaign counts for. A miss counts as the limit.
func (r result) cost(limit time.Duration) float64 {
	if !r.Found {
		return limit.Seconds()
	}
	return min(max(r.CPU, time.Millisecond), limit).Seconds()
}

func (o *Score) verdict(r result) string {
	switch {
	case o.fixed && r.Found:
		return "ALARM"
	case o.fixed:
		return "clean"
	case r.Found:
		return "found"
	}
	return "miss"
}

func (o *Score) summarize(w io.Writer, sides []*side) {
	what := "found the bug"
	if o.fixed {
		what = "had a false alarm"
	}
	fmt.Fprintln(w)
	for _, s := range sides {
		fmt.Fprintf(w, "%s: go test %s in %s, and a campaign in %s\n", s.name, what, tally(s.tests), tally(s.campaigns))
	}
	if o.fixed || o.campaigns == 0 {
		return
	}
	fmt.Fprintf(w, "\nGeometric means of the CPU time to the first failure, where a miss counts as %v:\n", o.limit)
	for _, s := range sides {
		var costs []float64
		for _, r := range s.campaigns {
			costs = append(costs, r.cost(o.limit))
		}
		fmt.Fprintf(w, "%s    %.3f s\n", s.name, geometricMean(costs))
	}
	if len(sides) == 1 {
		return
	}
	var all, bothFound []float64
	for i, a := range sides[0].campaigns {
		b := sides[1].campaigns[i]
		ratio := a.cost(o.limit) / b.cost(o.limit)
		all = append(all, ratio)
		if a.Found && b.Found {
			bothFound = append(bothFound, ratio)
		}
	}
	fmt.Fprintf(w, "A/B  %.3f over all %d pairs; two misses have the ratio 1\n", geometricMean(all), len(all))
	if len(bothFound) > 0 {
		fmt.Fprintf(w, "A/B  %.3f over the %d pairs without a miss\n", geometricMean(bothFound), len(bothFound))
	}
}

func tally(results []result) string {
	var found int
	var cpu time.Duration
	for _, r := range results {
		cpu += r.CPU
		if r.Found {
			found++
		}
	}
	return fmt.Sprintf("%d of %d runs (%.0f s of CPU)", found, len(results), cpu.Seconds())
}

func geometricMean(values []float64) float64 {
	var sum float64
	for _, v := range values {
		sum += math.Log(v)
	}
	return math.Exp(sum / float64(len(values)))
}
