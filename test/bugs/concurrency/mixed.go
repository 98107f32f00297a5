package concurrency

import (
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"
)

var mixedBugs = []Bug{
	{Name: "the error channel has room for one error", Family: channelWith,
		Run: secondError, Fails: "^deadlock"},
	{Name: "an event is sent with the mutex that its receiver needs", Family: channelWith,
		Run: lockedSend, Fails: "^deadlock"},
	{Name: "a subscriber leaves during a publication", Family: channelWith,
		Run: unsubscribe, Fails: "^deadlock"},
	{Name: "a pipeline stage fails and the one before it blocks", Family: channelWith,
		Run: failedStage, Fails: "^deadlock"},
	{Name: "the read end of a pipe stays open", Family: blockingLibs,
		Run: openPipe, Fails: "^goroutine leak"},
	{Name: "a watch waits for the wrong context", Family: blockingLibs,
		Run: wrongContext, Fails: "^deadlock"},
	{Name: "a timer is drained after its time was received", Family: blockingLibs,
		Run: drainedTimer, Fails: "^deadlock"},
	{Name: "cancel is deferred, and Wait comes first", Family: blockingLibs,
		Run: lateCancel, Fails: "^deadlock"},
}

// Errors are read after all copies have ended. The channel has room for one, so a second copy that
// fails never ends.
func secondError(mistake bool) error {
	var free guarded[int] // room on the disk
	errs := make(chan error, 2)
	if mistake {
		errs = make(chan error, 1)
	}
	var copies sync.WaitGroup
	for range 2 {
		copies.Go(func() {
			if free.get() == 0 {
				errs <- errors.New("the disk is full")
			}
		})
	}
	free.set(100) // old files are deleted
	copies.Wait()
	close(errs)
	for range errs { // each would be logged
	}
	return nil
}

// A counter sends an event for each change, with its mutex locked. The watcher locks the mutex
// before it receives the next event.
func lockedSend(mistake bool) error {
	var mu sync.Mutex
	count, events := 0, make(chan int, 1)
	add := func() {
		mu.Lock()
		count++
		now := count
		if !mistake {
			mu.Unlock()
		}
		events <- now
		if mistake {
			mu.Unlock()
		}
	}
	var adders, watcher sync.WaitGroup
	for range 3 {
		adders.Go(add)
	}
	watcher.Go(func() {
		for range events {
			mu.Lock()
			_ = count
			mu.Unlock()
		}
	})
	adders.Wait()
	close(events)
	watcher.Wait()
	return nil
}

// A topic sends news with its mutex locked. A subscriber that no longer receives needs the mutex to
// leave.
func unsubscribe(mistake bool) error {
	type subscriber struct {
		news chan string
		gone chan struct{}
	}
	var mu sync.Mutex
	var topic []*subscriber
	publish := func(text string) {
		mu.Lock()
		defer mu.Unlock()
		for _, s := range topic {
			select {
			case s.news <- text:
			case <-s.gone:
			}
		}
	}
	leave := func(s *subscriber) {
		if !mistake {
			close(s.gone)
		}
		mu.Lock()
		defer mu.Unlock()
		topic = slices.DeleteFunc(topic, func(other *subscriber) bool { return other == s })
	}
	var wg sync.WaitGroup
	s := &subscriber{make(chan string), make(chan struct{})}
	topic = append(topic, s)
	wg.Go(func() {
		publish("rain")
		publish("sun")
	})
	<-s.news
	leave(s)
	wg.Wait()
	return nil
}

// One stage reads rows and the next one stores them. When storing fails, the first stage blocks on
// its next row.
func failedStage(mistake bool) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var locked guarded[bool]
	rows := make(chan int)
	var stages sync.WaitGroup
	stages.Go(func() {
		defer close(rows)
		for row := range 3 {
			if mistake {
				rows <- row
				continue
			}
			select {
			case rows <- row:
			case <-ctx.Done():
				return
			}
		}
	})
	stages.Go(func() {
		for range rows {
			if locked.get() { // the row can't be stored
				cancel()
				return
			}
		}
	})
	locked.set(true) // a short backup
	locked.set(false)
	stages.Wait()
	return nil
}

// A backup writes to a pipe and an upload reads from it. An upload that stops early without closing
// the pipe blocks the backup.
func openPipe(mistake bool) error {
	var busy guarded[bool]
	r, w := io.Pipe()
	var upload sync.WaitGroup
	go func() {
		defer w.Close()
		for range 3 {
			if _, err := w.Write([]byte("page")); err != nil {
				return
			}
		}
	}()
	upload.Go(func() {
		if !mistake {
			defer r.Close()
		}
		for page := make([]byte, 4); !busy.get(); {
			if _, err := r.Read(page); err != nil {
				return
			}
		}
	})
	busy.set(true)
	busy.set(false)
	upload.Wait()
	return nil
}

// A watch ends with the next change or with its request. It was given the context of the server.
func wrongContext(mistake bool) error {
	server, shutdown := context.WithCancel(context.Background())
	defer shutdown()
	request, cancel := context.WithTimeout(server, 15*time.Millisecond)
	defer cancel()
	changes := make(chan int)
	var writer sync.WaitGroup
	writer.Go(func() {
		time.Sleep(rand.N(20 * time.Millisecond))
		select {
		case changes <- 1:
		case <-request.Done():
		}
	})
	ctx := request
	if mistake {
		ctx = server
	}
	select {
	case <-changes:
	case <-ctx.Done():
	}
	writer.Wait()
	return nil
}

// Entries are written to disk when none has arrived for a while. Each entry restarts the timer. If
// the timer has fired and its time was received, there is nothing left to drain.
func drainedTimer(mistake bool) error {
	const pause = 15 * time.Millisecond
	entries := make(chan int)
	var writer sync.WaitGroup
	writer.Go(func() {
		defer close(entries)
		for entry := range 2 {
			time.Sleep(rand.N(20 * time.Millisecond))
			entries <- entry
		}
	})
	idle := time.NewTimer(pause)
	defer idle.Stop()
	var batch []int
	for {
		select {
		case entry, ok := <-entries:
			if !ok {
				writer.Wait()
				return nil
			}
			batch = append(batch, entry)
			if mistake && !idle.Stop() {
				<-idle.C
			}
			idle.Reset(pause)
		case <-idle.C:
			batch = batch[:0] // it is on disk
		}
	}
}

// A helper keeps a table reserved until the context ends. On an error the import waits for the
// helper, but the context ends only when the import returns.
func lateCancel(mistake bool) error {
	var busy guarded[bool]
	load := func() error {
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		var helper sync.WaitGroup
		helper.Go(func() { <-ctx.Done() })
		if busy.get() {
			if !mistake {
				cancel()
			}
			helper.Wait()
			return errors.New("the table is busy")
		}
		cancel()
		helper.Wait()
		return nil
	}
	var wg sync.WaitGroup
	wg.Go(func() { _ = load() })
	wg.Go(func() { busy.set(true) })
	wg.Wait()
	return nil
}
