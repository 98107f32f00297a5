package simnet

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

// Normal is the normal distribution, cut off at Min below.
//
// Deprecated: Use [LogNormal], or a [Latency] of your own.
type Normal struct {
	Mean, StdDev time.Duration
	Min          time.Duration // what is less counts as this
}

// Quantile returns the p-quantile, or Min where that is more.
func (d Normal) Quantile(p float64) time.Duration {
	return max(d.Min, d.Mean+scale(d.StdDev, standardNormal(p)))
}

func (d Normal) String() string { return fmt.Sprintf("normal %v ± %v", d.Mean, d.StdDev) }

func (d Normal) validate() error {
	return errors.Join(notNegative("Normal.Mean", d.Mean), notNegative("Normal.StdDev", d.StdDev),
		notNegative("Normal.Min", d.Min))
}

// Pareto is a latency with a tail so heavy that its rare worst cases dominate:
// it exceeds x with probability (Min/x)^Alpha, up to Max.
//
// Deprecated: Use [LogNormal], or a [Latency] of your own.
type Pareto struct {
	Min   time.Duration
	Alpha float64       // over 0; 1 to 3 for networks, less means a heavier tail
	Max   time.Duration // what is more counts as this; 0 means 1000 times Min
}

// Quantile returns the p-quantile, or Max where that is less.
func (d Pareto) Quantile(p float64) time.Duration {
	return min(d.most(), scale(d.Min, math.Pow(1-p, -1/d.Alpha)))
}

func (d Pareto) most() time.Duration {
	if d.Max > 0 {
		return d.Max
	}
	if d.Min > math.MaxInt64/1000 {
		return math.MaxInt64
	}
	return 1000 * d.Min
}

func (d Pareto) String() string { return fmt.Sprintf("Pareto from %v, alpha %v", d.Min, d.Alpha) }

func (d Pareto) validate() error {
	if !(d.Alpha > 0) {
		return fmt.Errorf("Pareto.Alpha is %v, which is not over 0", d.Alpha)
	}
	if d.Max != 0 && d.Max < d.Min {
		return fmt.Errorf("Pareto.Max is %v, below Min, which is %v", d.Max, d.Min)
	}
	return notNegative("Pareto.Min", d.Min)
}

// A Table is a measured distribution: points of its quantile function, by
// ascending P, with straight lines between them. Below the first
// point the first value holds, above the last one the last.
//
// Deprecated: Use [LogNormal], or a [Latency] of your own.
type Table []Point

// A Point says that the ratio P of all latencies is at most At.
//
// Deprecated: Use [LogNormal], or a [Latency] of your own.
type Point struct {
	P  float64
	At time.Duration
}

// Quantile returns the p-quantile.
func (t Table) Quantile(p float64) time.Duration {
	i, found := slices.BinarySearchFunc(t, p, func(q Point, p float64) int { return cmp.Compare(q.P, p) })
	switch {
	case found || i == 0:
		return t[i].At
	case i == len(t):
		return t[i-1].At
	}
	a, b := t[i-1], t[i]
	return a.At + scale(b.At-a.At, (p-a.P)/(b.P-a.P))
}

func (t Table) String() string {
	if len(t) == 0 {
		return "table without points"
	}
	return fmt.Sprintf("table of %d points, %v to %v", len(t), t[0].At, t[len(t)-1].At)
}

func (t Table) validate() error {
	if len(t) == 0 {
		return errors.New("the Table has no points")
	}
	for i, q := range t {
		if !(q.P >= 0 && q.P <= 1) || i > 0 && q.P <= t[i-1].P {
			return fmt.Errorf("Table[%d].P is %v: points must ascend from 0 to 1", i, q.P)
		}
		if q.At < 0 || i > 0 && q.At < t[i-1].At {
			return fmt.Errorf("Table[%d].At is %v: latencies must not be negative nor descend", i, q.At)
		}
	}
	return nil
}

// TableOf makes a table from measured latencies, in any order. It keeps at most
// 1,001 points.
//
// Deprecated: Use [LogNormal], or a [Latency] of your own.
func TableOf(measured []time.Duration) Table {
	if len(measured) == 0 {
		return nil
	}
	sorted := slices.Clone(measured)
	slices.Sort(sorted)
	points := min(len(sorted), 1001)
	if points == 1 {
		return Table{{0, sorted[0]}}
	}
	t := make(Table, points)
	for i := range t {
		t[i] = Point{
			P:  float64(i) / float64(points-1),
			At: sorted[i*(len(sorted)-1)/(points-1)],
		}
	}
	return t
}

// standardNormal is the quantile function of the standard normal distribution.
func standardNormal(p float64) float64 {
	const edge = 1.0 / (1 << 54) // keeps the draw 0 finite
	return math.Sqrt2 * math.Erfinv(2*max(p, edge)-1)
}

var (
	// LowOrbit is the link over satellites in a low orbit. Round trips take at least 20 ms, and 40,
	// 50 and 60 ms at the quartiles (Michel and others, "A First Look at Starlink Performance", IMC
	// 2022, as told in the APNIC blog). Losses come in bursts, when satellites change (Kassem and
	// others, "A Browser-side View of Starlink Connectivity", IMC 2022). The tail is a guess.
	//
	// Deprecated: Use a [Link] of your own.
	LowOrbit = Link{
		Latency: Table{{0, 10 * time.Millisecond}, {0.25, 20 * time.Millisecond}, {0.5, 25 * time.Millisecond},
			{0.75, 30 * time.Millisecond}, {0.99, 60 * time.Millisecond}, {1, 150 * time.Millisecond}},
		Loss:      0.005,
		LossRun:   5,
		Bandwidth: 12_500_000,
		Queue:     1 << 20,
	}
	// Interplanetary is the link to Neptune, 29 to 31 astronomical units away. Voyager 2 sent 21,600
	// bit/s from there (Posner, Rauch and Madsen, "Voyager Mission Telecommunication Firsts", 1990). A
	// dial over TCP times out before its response comes.
	//
	// Deprecated: Use a [Link] of your own.
	Interplanetary = Link{
		Latency:   Uniform{Min: 4*time.Hour + 71*time.Second, Max: 4*time.Hour + 17*time.Minute + 49*time.Second},
		Loss:      0.01,
		Bandwidth: 2_700,
		Queue:     1 << 20,
	}
)
