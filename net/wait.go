package simnet

import (
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A waitpoint is where goroutines wait for a socket: readers, writers, accepters. A signal wakes
// one of them. If the condition still holds for others, as after a close or an expired deadline,
// that one passes the signal on.
//
// A goroutine that is killed while it waits stays in the count. That costs no more than a signal
// that nobody receives.
type waitpoint struct {
	ch       chan struct{}
	waiting  int
	limited  bool          // a deadline is set
	deadline time.Duration // in the network's time
	timer    task
	observed kernel.Deadline
	socket   *polled // if it is not nil, goroutines wait there instead
	writes   bool    // they are the socket's writers
}

// due is called when the deadline has passed.
func (w *waitpoint) due(*Network) { w.pass() }

// signal tells of new data or new room.
func (w *waitpoint) signal() {
	if w.writes {
		w.announce(hooks.Writable)
	} else {
		w.announce(hooks.Readable)
	}
}

// announce wakes a waiter, and tells who watches the socket what may have happened.
func (w *waitpoint) announce(e hooks.Events) {
	if s := w.socket; s != nil && s.watch != nil {
		s.watch(e)
	}
	w.pass()
}

// pass wakes a waiter, if there is one. For those who watch the socket it is no news.
func (w *waitpoint) pass() {
	if w.socket != nil {
		w = w.socket.point(w.writes)
	}
	if w.waiting > 0 {
		select {
		case w.ch <- struct{}{}:
		default:
		}
	}
}

// wakeAll wakes all waiters, each of which may wait again.
func (w *waitpoint) wakeAll() {
	if w.ch != nil {
		close(w.ch)
		w.ch = nil
	}
}

// expired reports whether the deadline has passed.
func (w *waitpoint) expired(n *Network) bool { return w.limited && n.now() >= w.deadline }

// prepare announces a wait. It is called with the network locked.
func (w *waitpoint) prepare(n *Network) {
	if w.ch == nil {
		w.ch = make(chan struct{}, 1)
	}
	if !w.expired(n) { // a deadline that has passed does not end this wait
		w.arm(n)
	}
	w.waiting++
}

// wait releases the lock until a signal comes.
func (w *waitpoint) wait(n *Network) {
	w.prepare(n)
	ch := w.ch
	n.unlock()
	<-ch
	n.lock()
	w.waiting--
}

// arm schedules the deadline's timer. Most deadlines are moved before anybody waits, so the timer
// is set when somebody does.
func (w *waitpoint) arm(n *Network) {
	if !w.limited || w.timer.pos != 0 {
		return
	}
	w.timer.run = w
	n.schedule(&w.timer, w.deadline)
}

// setDeadline sets the deadline, also for goroutines that already wait. The zero time means none.
func (w *waitpoint) setDeadline(n *Network, t time.Time) {
	n.cancel(&w.timer)
	w.limited = !t.IsZero()
	if !w.limited {
		w.observed.Set(0)
		return
	}
	w.deadline = n.at(t)
	w.observed.Set(w.deadline - n.now())
	if w.waiting > 0 {
		w.arm(n)
	}
}

// stop wakes everybody for good.
func (w *waitpoint) stop(n *Network) {
	n.cancel(&w.timer)
	w.observed.Set(0)
	w.pass()
}
