package clock

import (
	"math"
	"math/bits"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
)

// A piece is a time in which the clock runs evenly. True time is counted from when the clock was
// made.
type piece struct {
	begin   time.Duration // true
	mono    time.Duration // monotonic time at begin
	apart   time.Duration // wall minus monotonic time at begin, without strobes and leaps
	asleep  time.Duration // how long monotonic time has stood still at begin
	drift   int64         // parts per million
	stopped bool
}

// A strobe moves wall time in every other period.
type strobe struct{ begin, jump, period time.Duration }

// A leap moves wall time when that reaches a moment.
type leap struct {
	at    time.Time
	delta time.Duration
}

// million is the rate of a clock that is right.
const million = 1_000_000

// rate returns how fast monotonic time runs, in parts per million.
func (p piece) rate() int64 {
	if p.stopped {
		return 0
	}
	return million + p.drift
}

// from returns the piece as it goes on from a true time.
func (p piece) from(at time.Duration) piece {
	if p.stopped {
		passed := scale(at-p.begin, million+p.drift, million) // wall time goes on
		p.apart, p.asleep = p.apart+passed, p.asleep+passed
	}
	p.mono += scale(at-p.begin, p.rate(), million)
	p.begin = at
	return p
}

// when returns the first true time, not before now, at which the clock has counted mono. It reports
// false if the clock stands still.
func (p piece) when(now, mono time.Duration) (time.Duration, bool) {
	if p.from(now).mono >= mono {
		return now, true
	}
	if p.stopped {
		return 0, false
	}
	return p.begin + min(scaleUp(mono-p.mono, million, p.rate()), math.MaxInt64-p.begin), true
}

// read returns what the clock shows at a true time, which must not be before the current piece.
func (s *Skewed) read(at time.Duration) (wall time.Time, mono time.Duration) {
	p := s.piece.from(at)
	wall = s.start.Round(0).UTC().Add(p.mono + p.apart)
	if f := s.strobe; f.period > 0 && (at-f.begin)/f.period%2 == 1 {
		wall = wall.Add(f.jump)
	}
	for _, l := range s.leaps {
		if !wall.Before(l.at) {
			wall = wall.Add(l.delta)
		}
	}
	return wall, p.mono
}

// table returns the clock in the form that package time reads.
func (s *Skewed) table() *kernel.Clock {
	start, p, f := kernel.Nano(s.start), s.piece, s.strobe
	entry := kernel.ClockPiece{
		From: start + int64(p.begin), Node: start + int64(p.mono), Rate: p.rate(), Apart: int64(p.apart),
	}
	if p.stopped {
		entry.Grows = million + p.drift
	}
	c := &kernel.Clock{Start: start, Pieces: []kernel.ClockPiece{entry}}
	for _, l := range s.leaps {
		c.Leaps = append(c.Leaps, kernel.ClockLeap{At: kernel.Nano(l.at), Delta: int64(l.delta)})
	}
	if f.period > 0 {
		c.Strobe.From, c.Strobe.Jump, c.Strobe.Period = start+int64(f.begin), int64(f.jump), int64(f.period)
	}
	return c
}

// scale returns d*num/den, rounded down. d must not be negative.
func scale(d time.Duration, num, den int64) time.Duration { return divide(d, num, den, 0) }

// scaleUp returns d*num/den, rounded up. d must not be negative.
func scaleUp(d time.Duration, num, den int64) time.Duration {
	return divide(d, num, den, uint64(den)-1)
}

// divide returns (d*num+plus)/den, or the longest duration if that is too long.
func divide(d time.Duration, num, den int64, plus uint64) time.Duration {
	hi, lo := bits.Mul64(uint64(d), uint64(num))
	lo, carry := bits.Add64(lo, plus, 0)
	hi += carry
	if hi >= uint64(den) {
		return math.MaxInt64
	}
	q, _ := bits.Div64(hi, lo, uint64(den))
	return time.Duration(min(q, math.MaxInt64))
}
