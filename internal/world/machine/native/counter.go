//go:build linux

package native

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// A thread that reads the cycle counter again and again either times its work, or waits for some time. Work must not
// be slowed down, but a wait would take a trap for each microsecond. So the counter stands still for a few of many
// readings. A thread that only waits is then the same at each of them, while one that works gets on.

// A counter is what a thread has seen of the cycle counter since it last did some work.
type counter struct {
	count int
	shown time.Duration
	seen  glimpse // of the thread, at the last reading
	waits bool
}

// A glimpse is enough of a thread to tell that it has got on.
type glimpse struct {
	registers stub.General
	ip        uint64
	stack     [384]byte
}

// readCounter returns the time that the cycle counter shows.
func (t *Thread) readCounter(r *stub.Registers) time.Duration {
	const still = 4
	c := &t.counter
	switch c.count = (c.count + 1) % readings; {
	case c.count < readings-still:
		c.shown = t.system.shown
	case c.count >= readings-2:
		now := glimpse{registers: r.General(), ip: r.IP}
		_ = t.thread.Read(r.SP-redZone, now.stack[:]) // else the registers decide
		if c.count == readings-1 {
			c.waits = now == c.seen
		}
		c.seen = now
	}
	if c.waits {
		t.notePolling(true)
	} else {
		t.noteReading()
	}
	return c.shown
}
