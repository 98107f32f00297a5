package kernel

import "time"

// Holds may take LongestHold at once, and one part in holdShare of the time after that. Together
// that is the 100 ms by which a goroutine may be late, within any second.
const (
	LongestHold = 90 * time.Millisecond
	holdShare   = 100
)

// An allowance limits the time that holds take from a program. They are aimed at the worst moments,
// and a test has thousands of worlds with them. So the limits are for their sum, or else some world
// would put enough of them in a row to exceed any timeout.
type allowance struct {
	spent    time.Duration // of LongestHold
	now      int64         // as of the last update
	lost     int64         // likewise
	timeouts *Timeout      // a list, which has all that are pending
	room     int           // how many may be added before the list is pruned
}

//go:norace
func (a *allowance) update(v visit) {
	a.spent = max(a.spent-time.Duration(v.now/holdShare-a.now/holdShare), 0)
	a.spent = min(a.spent+time.Duration(v.lost-a.lost), LongestHold)
	a.now, a.lost = v.now, v.lost
}

// grant returns how much of a hold a goroutine may have now.
//
//go:norace
func (a *allowance) grant(v visit, hold time.Duration) time.Duration {
	a.prune(v.now)
	if hold <= LongestHold {
		hold = min(hold, LongestHold-a.spent)
	}
	for t := a.timeouts; t != nil; t = t.next {
		hold = min(hold, t.slack(v))
	}
	return hold
}

// slack returns what holds may still take of a timeout. They get half of it, so they never make a
// timeout fire that is more than twice as long as its work, however short it is.
//
//go:norace
func (t *Timeout) slack(v visit) time.Duration { return t.Length/2 - time.Duration(v.lost-t.lost) }

//go:norace
func (a *allowance) add(t *Timeout, now int64) {
	if a.room == 0 {
		a.prune(now)
	}
	a.room--
	t.next, a.timeouts = a.timeouts, t
}

// prune forgets the timeouts that are over.
//
//go:norace
func (a *allowance) prune(now int64) {
	a.room = 16
	for link := &a.timeouts; *link != nil; {
		t := *link
		if t.state.ended != 0 || t.due <= now {
			*link, t.next = t.next, nil
			continue
		}
		a.room++
		link = &t.next
	}
}
