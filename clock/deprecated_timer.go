package clock

import (
	"context"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/kernel"
)

// A Timer is a [time.Timer] that follows a clock.
//
// Deprecated: Use package time on a node, or [Skewed.After].
type Timer struct {
	// C receives the time at which the timer fires. It is nil for a timer of AfterFunc.
	C     <-chan time.Time
	timer interface {
		Stop() bool
		Reset(time.Duration) bool
	}
}

// Stop is [time.Timer.Stop].
func (t *Timer) Stop() bool { return t.timer.Stop() }

// Reset is [time.Timer.Reset].
func (t *Timer) Reset(d time.Duration) bool { return t.timer.Reset(d) }

// A Ticker is a [time.Ticker] that follows a clock.
//
// Deprecated: Use package time on a node.
type Ticker struct {
	// C receives the times of the ticks. Those that nobody receives in time are dropped.
	C      <-chan time.Time
	ticker interface {
		Stop()
		Reset(time.Duration)
	}
}

// Stop is [time.Ticker.Stop].
func (t *Ticker) Stop() { t.ticker.Stop() }

// Reset is [time.Ticker.Reset].
func (t *Ticker) Reset(d time.Duration) { t.ticker.Reset(d) }

// AfterFunc is [time.AfterFunc] by this clock.
//
// Deprecated: Use package time on a node.
func (s *Skewed) AfterFunc(d time.Duration, f func()) *Timer {
	if s.own() {
		return &Timer{timer: time.AfterFunc(d, f)}
	}
	t := s.newTimer(nil, f)
	t.Reset(d)
	return &Timer{timer: t}
}

// NewTimer is [time.NewTimer] by this clock.
//
// Deprecated: Use package time on a node, or [Skewed.After].
func (s *Skewed) NewTimer(d time.Duration) *Timer {
	if s.own() {
		t := time.NewTimer(d)
		return &Timer{t.C, t}
	}
	t := s.newTimer(make(chan time.Time, 1), nil)
	t.Reset(d)
	return &Timer{t.c, t}
}

// NewTicker is [time.NewTicker] by this clock.
//
// Deprecated: Use package time on a node.
func (s *Skewed) NewTicker(d time.Duration) *Ticker {
	if s.own() {
		t := time.NewTicker(d)
		return &Ticker{t.C, t}
	}
	t := skewedTicker{s.newTimer(make(chan time.Time, 1), nil)}
	t.Reset(d)
	return &Ticker{t.c, t}
}

// A skewedTimer is an alarm that can be stopped and repeated. The lock of its clock guards it.
type skewedTimer struct {
	alarm
	s      *Skewed
	f      func()        // nil if it has a channel
	period time.Duration // 0 if it fires once
}

func (s *Skewed) newTimer(c chan time.Time, f func()) *skewedTimer {
	t := &skewedTimer{s: s, f: f}
	t.c, t.ring = c, t.fire
	return t
}

func (t *skewedTimer) fire(mono time.Duration) {
	if t.c == nil {
		go t.f()
		return
	}
	select {
	case t.c <- t.s.now():
	default: // the last tick was not received
	}
	if t.period > 0 {
		t.s.set(&t.alarm, mono, t.period-(mono-t.due)%t.period)
	}
}

// cancel stops the timer, and reports whether it had yet to be received from.
func (t *skewedTimer) cancel() bool {
	i := slices.Index(t.s.alarms, &t.alarm)
	if i >= 0 {
		t.s.alarms = slices.Delete(t.s.alarms, i, i+1)
	}
	if t.timer != nil {
		t.timer.Stop()
	}
	select {
	case <-t.c:
		return true
	default:
		return i >= 0
	}
}

func (t *skewedTimer) Stop() bool {
	t.s.mu.Lock()
	defer t.s.mu.Unlock()
	return t.cancel()
}

func (t *skewedTimer) Reset(d time.Duration) bool { return t.restart(d, 0) }

func (t *skewedTimer) restart(d, period time.Duration) bool {
	t.s.mu.Lock()
	defer t.s.mu.Unlock()
	was := t.cancel()
	_, now := t.s.read(t.s.elapsed())
	t.period = period
	t.s.set(&t.alarm, now, d)
	return was
}

type skewedTicker struct{ *skewedTimer }

func (t skewedTicker) Stop() { t.skewedTimer.Stop() }

func (t skewedTicker) Reset(d time.Duration) {
	if d <= 0 {
		panic("clock: the period of a ticker must be positive")
	}
	t.restart(d, d)
}

// WithTimeout is [context.WithTimeout] by this clock.
//
// Deprecated: Use package context on a node.
func (s *Skewed) WithTimeout(parent context.Context, d time.Duration) (context.Context, context.CancelFunc) {
	return s.WithDeadline(parent, s.Now().Add(d))
}

// WithDeadline is [context.WithDeadline] by this clock.
//
// Deprecated: Use package context on a node.
func (s *Skewed) WithDeadline(parent context.Context, t time.Time) (context.Context, context.CancelFunc) {
	if s.own() {
		return context.WithDeadline(parent, t)
	}
	if by, ok := parent.Deadline(); ok && by.Before(t) {
		return context.WithCancel(parent)
	}
	c := &deadline{Context: parent, at: t, done: make(chan struct{})}
	unfollow := context.AfterFunc(parent, func() { c.end(parent.Err()) })
	timer := s.AfterFunc(s.Until(t), func() { c.end(context.DeadlineExceeded); unfollow() })
	switch {
	case parent.Err() != nil:
		c.end(parent.Err())
	case s.Until(t) <= 0:
		c.end(context.DeadlineExceeded)
	}
	return c, func() {
		c.end(context.Canceled)
		timer.Stop()
		unfollow()
	}
}

// A deadline is a context that ends by a skewed clock. Package context can't make one: only its own
// deadlines end with DeadlineExceeded, and they go by package time.
type deadline struct {
	context.Context // the parent
	at              time.Time
	done            chan struct{}

	mu    kernel.Lock
	err   error
	calls []*func() // to be made when it ends
}

func (c *deadline) Deadline() (time.Time, bool) { return c.at, true }
func (c *deadline) Done() <-chan struct{}       { return c.done }

func (c *deadline) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.err
}

// end ends the context, unless it has ended before.
func (c *deadline) end(err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		return
	}
	c.err = err
	close(c.done)
	for _, f := range c.calls {
		go (*f)()
	}
	c.calls = nil
}

// AfterFunc tells package context when this context has ended, without a goroutine that waits for
// that. See [context.AfterFunc].
func (c *deadline) AfterFunc(f func()) (stop func() bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil {
		go f()
	} else {
		c.calls = append(c.calls, &f)
	}
	return func() bool {
		c.mu.Lock()
		defer c.mu.Unlock()
		waited := slices.Contains(c.calls, &f)
		c.calls = without(c.calls, &f)
		return waited
	}
}
