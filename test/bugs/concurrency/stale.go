package concurrency

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
)

// In these programs somebody acts on what was true a moment ago.
var staleBugs = []Bug{
	{Name: "a read joins a query that began before the write", Family: traditional,
		Run: joinedRead, Fails: "^the old value is read after the new one was written$"},
	{Name: "an old configuration replaces the new one", Family: traditional,
		Run: oldConfiguration, Fails: "^version 1 is in use, and the file has 2$"},
	{Name: "two clients renew the same token", Family: traditional,
		Run: renewedToken, Fails: `^token \d is kept, and \d is valid$`},
	{Name: "a client closes the connection that replaced its own", Family: traditional,
		Run: replacedConnection, Fails: "^a connection that works was closed$"},
	{Name: "a feed is stopped as a new subscriber arrives", Family: traditional,
		Run: lastSubscriber, Fails: "^there is a subscriber and no feed$"},
	{Name: "a job is queued as the last worker exits", Family: traditional,
		Run: strandedJob, Fails: "^1 of 2 jobs are done$"},
	{Name: "two workers reverse a creation and a deletion", Family: messages,
		Run: reversedEvents, Fails: "^the deleted file is there$"},
	{Name: "a cancelled waiter is handed the lock", Family: channelWith,
		Run: swallowedTurn, Fails: "^deadlock"},
}

// Concurrent reads share one query. A client that has just written a value joins a query that began
// earlier.
func joinedRead(mistake bool) error {
	type query struct {
		done  chan struct{}
		value int
	}
	var database guarded[int]
	var current guarded[*query]
	read := func() int {
		mine := &query{done: make(chan struct{})}
		var q *query
		current.update(func(c **query) {
			if *c == nil {
				*c = mine
			}
			q = *c
		})
		if q != mine {
			<-q.done
			return q.value
		}
		q.value = database.get()
		current.update(func(c **query) {
			if *c == mine {
				*c = nil
			}
		})
		close(q.done)
		return q.value
	}
	write := func(v int) {
		database.set(v)
		if !mistake {
			current.set(nil) // the next read starts a new query
		}
	}
	var other sync.WaitGroup
	other.Go(func() { read() })
	write(1)
	v := read()
	other.Wait()
	if v != 1 {
		return errors.New("the old value is read after the new one was written")
	}
	return nil
}

// Each signal reloads the configuration. Two reloads may overlap, and the one that read the old
// file may end last.
func oldConfiguration(mistake bool) error {
	var file, used guarded[int] // versions
	var reloading sync.Mutex
	file.set(1)
	reload := func() {
		if !mistake {
			reloading.Lock()
			defer reloading.Unlock()
		}
		used.set(file.get())
	}
	var signals sync.WaitGroup
	signals.Go(reload)
	file.set(2)
	signals.Go(reload)
	signals.Wait()
	if used, last := used.get(), file.get(); used != last {
		return fmt.Errorf("version %d is in use, and the file has %d", used, last)
	}
	return nil
}

// A client that finds its token expired renews it, which invalidates the previous one. If two
// clients do so, the first of the two new tokens may be the one that is kept.
func renewedToken(mistake bool) error {
	var valid, kept guarded[int] // tokens
	valid.set(1)
	var renewing sync.Mutex
	renew := func() {
		if !mistake {
			renewing.Lock()
			defer renewing.Unlock()
		}
		if kept.get() == valid.get() {
			return
		}
		token := 0
		valid.update(func(v *int) {
			*v++
			token = *v
		})
		kept.set(token)
	}
	var clients sync.WaitGroup
	clients.Go(renew)
	clients.Go(renew)
	clients.Wait()
	if kept, valid := kept.get(), valid.get(); kept != valid {
		return fmt.Errorf("token %d is kept, and %d is valid", kept, valid)
	}
	return nil
}

// Clients share a connection. When it breaks, each of them closes the shared connection so that the
// next request opens a new one. By then it may be the new one.
func replacedConnection(mistake bool) error {
	type connection struct{ broken bool }
	shared := guarded[*connection]{v: &connection{broken: true}}
	var failed guarded[error]
	request := func() {
		for {
			var mine *connection
			shared.update(func(c **connection) {
				if *c == nil {
					*c = new(connection)
				}
				mine = *c
			})
			if !mine.broken {
				return
			}
			shared.update(func(c **connection) {
				if !mistake && *c != mine {
					return
				}
				if *c != nil && !(*c).broken {
					failed.set(errors.New("a connection that works was closed"))
				}
				*c = nil
			})
		}
	}
	var clients sync.WaitGroup
	clients.Go(request)
	clients.Go(request)
	clients.Wait()
	return failed.get()
}

// A feed runs while it has subscribers. The last one to leave stops it, although another has joined
// in between.
func lastSubscriber(mistake bool) error {
	var mu sync.Mutex
	subscribers, running := 1, true
	join := func() {
		mu.Lock()
		defer mu.Unlock()
		subscribers++
		running = true
	}
	leave := func() {
		mu.Lock()
		defer mu.Unlock()
		subscribers--
		if subscribers > 0 {
			return
		}
		if mistake { // stopping the feed takes a while
			mu.Unlock()
			mu.Lock()
		}
		running = false
	}
	var wg sync.WaitGroup
	wg.Go(leave)
	wg.Go(join)
	wg.Wait()
	if subscribers > 0 && !running {
		return errors.New("there is a subscriber and no feed")
	}
	return nil
}

// A worker exits when the queue is empty, and the next job starts another one. A job that arrives
// before the worker is marked as gone starts none.
func strandedJob(mistake bool) error {
	var mu sync.Mutex
	jobs, working, done := 0, false, 0
	work := func() {
		mu.Lock()
		defer mu.Unlock()
		for jobs > 0 {
			jobs--
			done++
			mu.Unlock()
			// Here the job is done.
			mu.Lock()
		}
		if mistake { // the worker closes its connections
			mu.Unlock()
			mu.Lock()
		}
		working = false
	}
	var clients, workers sync.WaitGroup
	for range 2 {
		clients.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			jobs++
			if !working {
				working = true
				workers.Go(work)
			}
		})
	}
	clients.Wait()
	workers.Wait()
	if done != 2 {
		return fmt.Errorf("%d of 2 jobs are done", done)
	}
	return nil
}

// Workers apply events to a file. With two workers, the second event may be applied first.
func reversedEvents(mistake bool) error {
	var file guarded[bool] // whether it is there
	events := make(chan bool, 3)
	events <- true
	events <- false
	close(events)
	n := 1
	if mistake {
		n = 2
	}
	var workers sync.WaitGroup
	for range n {
		workers.Go(func() {
			for made := range events {
				file.set(made)
			}
		})
	}
	workers.Wait()
	if file.get() {
		return errors.New("the deleted file is there")
	}
	return nil
}

// Unlocking hands the lock to the first waiter. That waiter may have been cancelled, and does not
// check whether it got the lock.
func swallowedTurn(mistake bool) error {
	var mu sync.Mutex
	locked, waiting := true, []chan struct{}(nil)
	lock := func(ctx context.Context) bool {
		mu.Lock()
		if !locked {
			locked = true
			mu.Unlock()
			return true
		}
		turn := make(chan struct{}, 1)
		waiting = append(waiting, turn)
		mu.Unlock()
		select {
		case <-turn:
			return true
		case <-ctx.Done():
			mu.Lock()
			defer mu.Unlock()
			waiting = slices.DeleteFunc(waiting, func(other chan struct{}) bool { return other == turn })
			return !mistake && len(turn) > 0
		}
	}
	unlock := func() {
		mu.Lock()
		defer mu.Unlock()
		if len(waiting) == 0 {
			locked = false
			return
		}
		waiting[0] <- struct{}{}
		waiting = waiting[1:]
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	for _, ctx := range []context.Context{ctx, context.Background()} {
		wg.Go(func() {
			if lock(ctx) {
				unlock()
			}
		})
	}
	cancel()
	unlock()
	wg.Wait()
	return nil
}
