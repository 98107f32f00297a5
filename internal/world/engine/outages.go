package engine

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// outages are the times in which a platform fails a server over. One may take minutes, which is longer
// than most storms. If healing cut it short, a program that gives up too soon would pass. So an outage
// runs its course, and does not count towards the time in which the program has to recover.
type outages struct {
	mu       turn.Lock
	possible bool
	until    time.Duration // when the latest ends
	total    time.Duration // how long all will have lasted by then
	ended    int           // how many failovers are complete
}

func (c worldControl) ExpectOutage(d time.Duration) {
	o, now := &c.w.databases.outages, c.w.Elapsed()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.possible = true
	if now+d > o.until {
		o.total += now + d - max(now, o.until)
		o.until = now + d
	}
}

func (c worldControl) EndFailover() {
	o := &c.w.databases.outages
	o.mu.Lock()
	defer o.mu.Unlock()
	o.ended++
}

func (o *outages) failovers() int {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.ended
}

// downtime returns how long outages have lasted so far, and how long the present one goes on.
func (d *databases) downtime() (past, left time.Duration, possible bool) {
	o := &d.outages
	o.mu.Lock()
	defer o.mu.Unlock()
	left = max(o.until-d.w.Elapsed(), 0)
	return o.total - left, left, o.possible
}

// stopwatch returns a function that tells how much time has passed since, without outages. It leaves
// out ten minutes at most, because in a storm that nobody heals, one outage may follow another.
func (d *databases) stopwatch() func() time.Duration {
	began := d.w.Elapsed()
	before, _, _ := d.downtime()
	return func() time.Duration {
		past, _, _ := d.downtime()
		return d.w.Elapsed() - began - min(past-before, 10*time.Minute)
	}
}

// awaitFailover lets the clients see the end of a failover that is under way, because that is when
// they connect to the wrong node. It does not wait for the further ones that a storm begins meanwhile.
func (d *databases) awaitFailover() {
	o := &d.outages
	before, limit := o.failovers(), d.w.Elapsed()+3*time.Minute
	for o.failovers() == before && d.w.Elapsed() < limit {
		if _, left, _ := d.downtime(); left == 0 {
			return
		}
		kernel.Sleep(time.Second)
	}
}

// awaitOutages returns when no failover is under way, and reports whether one was.
func (d *databases) awaitOutages() (waited bool) {
	if _, _, possible := d.downtime(); !possible {
		return false
	}
	kernel.Sleep(250 * time.Millisecond) // a node that has just returned may cause one
	for {
		_, left, _ := d.downtime()
		if left == 0 {
			return waited
		}
		kernel.Sleep(left)
		waited = true
	}
}
