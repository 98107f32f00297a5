package clock

import (
	"math"
	"math/bits"
	"sort"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A timeline says what a clock shows at each true time.
type timeline struct {
	epoch  time.Time // what wall time counts from, in UTC
	pieces pieces
	strobe strobe
	leaps  []time.Time // the wall times at which a leap second is inserted
}

// pieces are in the order of time, and the last one is in force. Before the first, the clock shows true time.
// Methods that return pieces may overwrite the given ones, as append does.
type pieces []piece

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

// begun returns how many pieces have begun at a true time.
func (ps pieces) begun(at time.Duration) int {
	if n := len(ps); n > 0 && ps[n-1].begin <= at {
		return n
	}
	return sort.Search(len(ps), func(i int) bool { return ps[i].begin > at })
}

// at returns the piece that holds at a true time.
func (ps pieces) at(at time.Duration) piece {
	if n := ps.begun(at); n > 0 {
		return ps[n-1]
	}
	return piece{}
}

// change lets the clock go on from a true time as f has changed it.
func (ps pieces) change(at time.Duration, f func(*piece)) pieces {
	p, n := ps.at(at).from(at), ps.begun(at)
	f(&p)
	if n > 0 && ps[n-1].begin == at {
		n--
	}
	return append(ps[:n], p)
}

// jump moves wall time from a true time on.
func (ps pieces) jump(at, d time.Duration) pieces {
	return ps.change(at, func(p *piece) { p.apart += d })
}

// when returns the first true time, not before now, at which the clock has counted mono. It reports
// false if the clock stands still before that.
func (p piece) when(now, mono time.Duration) (time.Duration, bool) {
	if p.from(now).mono >= mono {
		return now, true
	}
	if p.stopped {
		return 0, false
	}
	return p.begin + min(scaleUp(mono-p.mono, million, p.rate()), math.MaxInt64-p.begin), true
}

// read returns what the clock shows at a true time.
func (l *timeline) read(at time.Duration) (wall time.Time, mono time.Duration) {
	p := l.pieces.at(at).from(at)
	wall = l.epoch.Add(p.mono + p.apart)
	if f := l.strobe; f.period > 0 && at >= f.begin && (at-f.begin)/f.period%2 == 1 {
		wall = wall.Add(f.jump)
	}
	for _, leap := range l.leaps {
		if !wall.Before(leap) {
			wall = wall.Add(-time.Second)
		}
	}
	return wall, p.mono
}

// table returns the clock, from its last change on, in the form that package time reads.
func (s *Skewed) table() *kernel.Clock {
	start, f := kernel.Nano(s.start), s.strobe
	p := s.pieces[len(s.pieces)-1]
	entry := kernel.ClockPiece{
		From: start + int64(p.begin), Node: start + int64(p.mono), Rate: p.rate(), Apart: int64(p.apart),
	}
	if p.stopped {
		entry.Grows = million + p.drift
	}
	c := &kernel.Clock{Start: start, Pieces: []kernel.ClockPiece{entry}}
	for _, leap := range s.leaps {
		c.Leaps = append(c.Leaps, kernel.ClockLeap{At: kernel.Nano(leap), Delta: -int64(time.Second)})
	}
	if f.period > 0 {
		c.Strobe.From, c.Strobe.Jump, c.Strobe.Period = start+int64(f.begin), int64(f.jump), int64(f.period)
	}
	return c
}

// scale returns d*num/den, rounded down.
func scale(d time.Duration, num, den int64) time.Duration {
	if d < 0 {
		return -scaleUp(-d, num, den)
	}
	return divide(d, num, den, 0)
}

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
