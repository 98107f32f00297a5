package concurrency

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

var timeBugs = []Bug{
	{Name: "a payment succeeds after the shop gave up", Family: messageLibs,
		Run: paidLate, Fails: "^it is paid, and there is no order$"},
	{Name: "a time-out interrupts a transfer halfway", Family: traditional,
		Run: halfTransfer, Fails: "^10 are missing$"},
	{Name: "a slow worker releases the lease of another", Family: traditional,
		Run: staleLease, Fails: `^lease \d was ended by another worker$`},
	{Name: "a sleep replaces synchronization", Family: traditional,
		Run: shortPause, Fails: "^nobody heard the news$"},
	{Name: "a lease expires between the check and the write", Family: traditional,
		Run: expiredLease, Fails: "^a write of the old leader came last$"},
	{Name: "two clients arrive within a few microseconds", Family: traditional,
		Run: sameMoment, Fails: `^the last seat is sold \d times$`},
}

// A shop cancels a payment that takes too long. The bank may have passed the point up to which it
// can be cancelled.
func paidLate(mistake bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
	defer cancel()
	paid, answer := false, make(chan bool, 1)
	var bank sync.WaitGroup
	bank.Go(func() {
		time.Sleep(rand.N(12 * time.Millisecond))
		paid = ctx.Err() == nil // it can't be cancelled after that
		time.Sleep(rand.N(time.Millisecond))
		answer <- paid
	})
	ordered := false
	select {
	case ordered = <-answer:
	case <-ctx.Done():
		if !mistake {
			ordered = <-answer
		}
	}
	bank.Wait()
	if paid && !ordered {
		return errors.New("it is paid, and there is no order")
	}
	return nil
}

// A transfer checks before each step whether there is time left.
func halfTransfer(mistake bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Millisecond)
	defer cancel()
	from, to := 100, 0
	transfer := func() {
		if ctx.Err() != nil {
			return
		}
		from -= 10
		time.Sleep(rand.N(20 * time.Millisecond)) // the transfer is logged
		if mistake && ctx.Err() != nil {
			return
		}
		to += 10
	}
	transfer()
	if from+to != 100 {
		return fmt.Errorf("%d are missing", 100-from-to)
	}
	return nil
}

// A worker holds a lease for a limited time. A worker that took too long releases the lease that
// another one holds now.
func staleLease(mistake bool) error {
	type lease struct {
		number int
		until  time.Time
	}
	var current guarded[lease]
	lock := func() (mine lease, ok bool) {
		current.update(func(l *lease) {
			if ok = !time.Now().Before(l.until); ok {
				*l = lease{l.number + 1, time.Now().Add(10 * time.Millisecond)}
				mine = *l
			}
		})
		return mine, ok
	}
	unlock := func(mine lease) {
		current.update(func(l *lease) {
			if mistake || l.number == mine.number {
				l.until = time.Time{}
			}
		})
	}
	var err guarded[error]
	work := func() {
		mine, ok := lock()
		for !ok {
			time.Sleep(time.Millisecond)
			mine, ok = lock()
		}
		time.Sleep(rand.N(20 * time.Millisecond))
		if now := current.get(); now != mine && time.Now().Before(mine.until) {
			err.set(fmt.Errorf("lease %d was ended by another worker", mine.number))
		}
		unlock(mine)
	}
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(work)
	}
	workers.Wait()
	return err.get()
}

// The publisher sleeps for a moment to give the subscriber time to subscribe.
func shortPause(mistake bool) error {
	var subscribed guarded[bool]
	ready := make(chan struct{})
	var subscriber sync.WaitGroup
	subscriber.Go(func() {
		subscribed.set(true)
		close(ready)
	})
	if mistake {
		time.Sleep(100 * time.Microsecond)
	} else {
		<-ready
	}
	heard := subscribed.get()
	subscriber.Wait()
	if !heard {
		return errors.New("nobody heard the news")
	}
	return nil
}

// A leader writes while its lease lasts, and then another one takes over. The lease may expire
// after it was checked.
//
// No time passes in a world while a checksum is computed.
func expiredLease(mistake bool) error {
	var store guarded[int] // the term of the last write
	end := time.Now().Add(time.Millisecond)
	page := make([]byte, 200_000)
	write := func(term int) {
		store.update(func(last *int) {
			if mistake || term >= *last {
				*last = term
			}
		})
	}
	var old sync.WaitGroup
	old.Go(func() {
		for time.Now().Before(end) {
			sha256.Sum256(page)
			write(1)
			time.Sleep(rand.N(400 * time.Microsecond))
		}
	})
	time.Sleep(time.Until(end))
	write(2)
	old.Wait()
	if store.get() != 2 {
		return errors.New("a write of the old leader came last")
	}
	return nil
}

// Ten clients arrive within a millisecond to buy the last seat. Printing a ticket takes some
// microseconds.
func sameMoment(mistake bool) error {
	var seats, sold guarded[int]
	seats.set(1)
	ticket := make([]byte, 20_000)
	buy := func() {
		if mistake {
			if seats.get() > 0 {
				sha256.Sum256(ticket)
				seats.update(func(n *int) { *n-- })
				sold.update(func(n *int) { *n++ })
			}
			return
		}
		seats.update(func(n *int) {
			if *n > 0 {
				*n--
				sold.update(func(n *int) { *n++ })
			}
		})
	}
	var clients sync.WaitGroup
	for range 10 {
		clients.Go(func() {
			time.Sleep(rand.N(time.Millisecond))
			buy()
		})
	}
	clients.Wait()
	if n := sold.get(); n != 1 {
		return fmt.Errorf("the last seat is sold %d times", n)
	}
	return nil
}
