package concurrency

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"
)

var libraryBugs = []Bug{
	{Name: "a buffer is sent after it was returned to its pool", Family: library,
		Run: pooledBuffer, Fails: `^the page of \w+ says \w+$`},
	{Name: "timestamps are used as unique numbers", Family: library,
		Run: clockNumbers, Fails: "^[12] of 3 orders are stored$"},
	{Name: "a session expires while it is renewed", Family: library,
		Run: expiredSession, Fails: "^the session ended"},
	{Name: "a ticker is started with a time that has passed", Family: library,
		Run: lateTicker, Fails: "non-positive interval"},
	{Name: "background work uses the context of a finished request", Family: messageLibs,
		Run: requestContext, Fails: "^the audit has no entry: context canceled$"},
	{Name: "a time-out of zero means now", Family: messageLibs,
		Run: zeroTimer, Fails: "^gave up without a limit$"},
}

// A page is written into a pooled buffer. The buffer is returned to the pool before its bytes are
// sent.
func pooledBuffer(mistake bool) error {
	pool := sync.Pool{New: func() any { return new(bytes.Buffer) }}
	var sent guarded[map[string]string]
	sent.set(make(map[string]string))
	send := func(user string, page []byte) {
		sent.update(func(s *map[string]string) { (*s)[user] = string(page) })
	}
	serve := func(user string) {
		b := pool.Get().(*bytes.Buffer)
		b.Reset()
		b.WriteString(user)
		if mistake {
			pool.Put(b)
		}
		send(user, b.Bytes())
		if !mistake {
			pool.Put(b)
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { serve("ann") })
	wg.Go(func() { serve("bob") })
	wg.Wait()
	for user, page := range sent.get() {
		if page != user {
			return fmt.Errorf("the page of %s says %s", user, page)
		}
	}
	return nil
}

// The number of an order is the time in milliseconds.
func clockNumbers(mistake bool) error {
	var orders guarded[map[int64]bool]
	orders.set(make(map[int64]bool))
	var clients sync.WaitGroup
	for i := range 3 {
		clients.Go(func() {
			time.Sleep(rand.N(20 * time.Millisecond))
			number := int64(i) // of the client
			if mistake {
				number = time.Now().UnixMilli()
			}
			orders.update(func(o *map[int64]bool) { (*o)[number] = true })
		})
	}
	clients.Wait()
	if n := len(orders.get()); n != 3 {
		return fmt.Errorf("%d of 3 orders are stored", n)
	}
	return nil
}

// Each request restarts the timer of its session. The timer's function may have started already and
// wait for the mutex.
func expiredSession(mistake bool) error {
	const limit = 3 * time.Millisecond
	var mu sync.Mutex
	used, live, unused := time.Now(), true, time.Duration(0)
	ended := make(chan struct{})
	var timer *time.Timer
	expire := func() {
		mu.Lock()
		defer mu.Unlock()
		if !live || !mistake && time.Since(used) < limit {
			return // the timer was restarted
		}
		live, unused = false, time.Since(used)
		close(ended)
	}
	use := func() {
		mu.Lock()
		defer mu.Unlock()
		if live {
			time.Sleep(rand.N(time.Millisecond)) // the request is served
			used = time.Now()
			timer.Reset(limit)
		}
	}
	mu.Lock()
	timer = time.AfterFunc(limit, expire)
	mu.Unlock()
	for range 3 {
		time.Sleep(rand.N(4 * time.Millisecond))
		use()
	}
	<-ended
	if unused < limit {
		return fmt.Errorf("the session ended %v after it was used", unused)
	}
	return nil
}

// A job that is not due yet gets a ticker. The time that is left is computed twice, and may be over
// the second time.
//
// No time passes in a world between two calls of time.Until.
func lateTicker(mistake bool) error {
	begin := func(due time.Time) {
		left := time.Until(due)
		if left <= 0 {
			return
		}
		if mistake {
			left = time.Until(due)
		}
		time.NewTicker(left).Stop()
	}
	start := time.Now()
	for range 1000 {
		begin(start.Add(rand.N(time.Millisecond)))
	}
	return nil
}

// The audit log is written in the background. The context of the request is cancelled when the
// request ends.
func requestContext(mistake bool) error {
	var audit sync.WaitGroup
	var err error
	write := func(ctx context.Context) error {
		return ctx.Err() // a database would check it
	}
	serve := func() {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		if !mistake {
			ctx = context.WithoutCancel(ctx)
		}
		audit.Go(func() { err = write(ctx) })
	}
	serve()
	audit.Wait()
	if err != nil {
		return fmt.Errorf("the audit has no entry: %w", err)
	}
	return nil
}

// The limit is 0 until the configuration has been read, which is meant to be no limit. A timer of 0
// fires at once.
func zeroTimer(mistake bool) error {
	var configured guarded[time.Duration]
	done := make(chan struct{})
	wait := func(limit time.Duration) error {
		timer := time.NewTimer(limit)
		defer timer.Stop()
		expired := timer.C
		if limit == 0 && !mistake {
			expired = nil
		}
		select {
		case <-done:
			return nil
		case <-expired:
			if limit > 0 {
				return nil
			}
			return errors.New("gave up without a limit")
		}
	}
	var work sync.WaitGroup
	work.Go(func() { configured.set(time.Minute) })
	work.Go(func() { close(done) })
	err := wait(configured.get())
	work.Wait()
	return err
}
