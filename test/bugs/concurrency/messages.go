package concurrency

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

var messageBugs = []Bug{
	{Name: "both loops of a connection close its channel", Family: messages,
		Run: closedTwice, Fails: "close of closed channel"},
	{Name: "a client sends on a channel that shutdown has closed", Family: messages,
		Run: sentLate, Fails: "send on closed channel"},
	{Name: "select takes a row before its columns", Family: messages,
		Run: rowFirst, Fails: "^a row has 2 values for 1 columns$"},
	{Name: "a service stops with jobs in its queue", Family: messages,
		Run: lastJobs, Fails: "^[0-2] of 3 jobs are done$"},
	{Name: "a closed channel is counted twice", Family: messages,
		Run: endedTwice, Fails: "^[1-3] of 4 messages were read$"},
	{Name: "answers are matched to requests by their order", Family: messages,
		Run: answerOrder, Fails: `^page \d holds page \d$`},
	{Name: "one worker takes both notices", Family: messages,
		Run: twoNotices, Fails: `^worker \d has not reloaded$`},
	{Name: "a cancellation is reported instead of its cause", Family: messages,
		Run: firstError, Fails: "^the report says context canceled$"},
	{Name: "events are dropped when the reader is slow", Family: messages,
		Run: slowReader, Fails: `^\d+ of 400 events were read$`},
}

// The read loop and the write loop both end the connection when the peer is gone. Each checks first
// whether the other has done so.
func closedTwice(mistake bool) error {
	ended := make(chan struct{})
	var once sync.Once
	end := func() {
		if !mistake {
			once.Do(func() { close(ended) })
			return
		}
		select {
		case <-ended:
		default:
			close(ended)
		}
	}
	gone := make(chan struct{})
	loop := func() {
		select {
		case <-gone:
			end()
		case <-ended:
		}
	}
	var wg sync.WaitGroup
	wg.Go(loop)
	wg.Go(loop)
	close(gone)
	wg.Wait()
	return nil
}

// A service that stops closes the channel of its jobs, while a client is sending one.
func sentLate(mistake bool) error {
	jobs, stopped := make(chan int), make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { // a client
		for job := range 3 {
			select {
			case jobs <- job:
			case <-stopped:
				return
			}
		}
	})
	wg.Go(func() {
		for {
			select {
			case <-jobs:
			case <-stopped:
				return
			}
		}
	})
	close(stopped)
	if mistake {
		close(jobs)
	}
	wg.Wait()
	return nil
}

// A table sends its columns on one channel and its rows on another. If both are ready, select takes
// either.
func rowFirst(mistake bool) error {
	columns, rows := make(chan int, 1), make(chan int, 1)
	var table sync.WaitGroup
	table.Go(func() {
		columns <- 2 // one was added
		rows <- 2
	})
	known := 1
	var err error
	for row := 0; row == 0; {
		select {
		case known = <-columns:
		case row = <-rows:
			if !mistake {
				select {
				case known = <-columns:
				default:
				}
			}
			if row != known {
				err = fmt.Errorf("a row has %d values for %d columns", row, known)
			}
		}
	}
	table.Wait()
	return err
}

// A service is stopped after all jobs have been sent. It exits when it sees the stop, even if jobs
// are queued.
func lastJobs(mistake bool) error {
	jobs, stop := make(chan int, 3), make(chan struct{})
	done := 0
	var service sync.WaitGroup
	service.Go(func() {
		for {
			select {
			case <-jobs:
				done++
			case <-stop:
				for !mistake && len(jobs) > 0 {
					<-jobs
					done++
				}
				return
			}
		}
	})
	for job := range 3 {
		jobs <- job
	}
	close(stop)
	service.Wait()
	if done != 3 {
		return fmt.Errorf("%d of 3 jobs are done", done)
	}
	return nil
}

// Two feeds are read until both have ended. A closed channel is always ready, so one feed may be
// counted as ended twice.
func endedTwice(mistake bool) error {
	news, mail := make(chan int, 2), make(chan int, 2)
	var wg sync.WaitGroup
	for _, feed := range []chan int{news, mail} {
		wg.Go(func() {
			defer close(feed)
			feed <- 1
			feed <- 2
		})
	}
	read := 0
	for open := 2; open > 0; {
		select {
		case _, ok := <-news:
			if ok {
				read++
				continue
			}
			open--
			if !mistake {
				news = nil
			}
		case _, ok := <-mail:
			if ok {
				read++
				continue
			}
			open--
			mail = nil
		}
	}
	wg.Wait()
	if read != 4 {
		return fmt.Errorf("%d of 4 messages were read", read)
	}
	return nil
}

// Three pages are fetched concurrently. The answers may arrive in another order than the requests
// were sent.
func answerOrder(mistake bool) error {
	type answer struct{ page, content int }
	answers := make(chan answer)
	var wg sync.WaitGroup
	for page := range 3 {
		wg.Go(func() { answers <- answer{page, page} })
	}
	var pages [3]int
	for i := range pages {
		a := <-answers
		if mistake {
			pages[i] = a.content
		} else {
			pages[a.page] = a.content
		}
	}
	wg.Wait()
	for page, content := range pages {
		if page != content {
			return fmt.Errorf("page %d holds page %d", page, content)
		}
	}
	return nil
}

// Two workers are told to reload by two messages on the same channel. One worker may receive both.
func twoNotices(mistake bool) error {
	var notices [2]chan struct{}
	for i := range notices {
		notices[i] = make(chan struct{}, 1)
		if mistake {
			notices[i] = notices[0]
		}
	}
	var reloaded [2]int
	var workers sync.WaitGroup
	for i := range reloaded {
		workers.Go(func() {
			for range notices[i] {
				reloaded[i]++
			}
		})
	}
	for _, n := range notices {
		n <- struct{}{}
	}
	close(notices[0])
	if !mistake {
		close(notices[1])
	}
	workers.Wait()
	for i, n := range reloaded {
		if n == 0 {
			return fmt.Errorf("worker %d has not reloaded", i)
		}
	}
	return nil
}

// The first error of a group is kept, and cancels the other jobs. Another job may report its
// cancellation before the error is stored.
func firstError(mistake bool) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var first guarded[error]
	fail := func(err error) {
		if mistake {
			cancel()
		}
		first.update(func(e *error) {
			if *e == nil {
				*e = err
			}
		})
		cancel()
	}
	var jobs sync.WaitGroup
	jobs.Go(func() { fail(errors.New("the disk is full")) })
	jobs.Go(func() {
		<-ctx.Done()
		fail(ctx.Err())
	})
	jobs.Wait()
	if err := first.get(); errors.Is(err, context.Canceled) {
		return fmt.Errorf("the report says %w", err)
	}
	return nil
}

// Events are dropped when the queue of a reader is full. It has room for 256, which is assumed to
// be enough.
func slowReader(mistake bool) error {
	const all = 400
	events := make(chan int, 256)
	read := 0
	var reader sync.WaitGroup
	reader.Go(func() {
		for range events {
			read++
		}
	})
	for event := range all {
		if !mistake {
			events <- event
			continue
		}
		select {
		case events <- event:
		default:
		}
	}
	close(events)
	reader.Wait()
	if read != all {
		return fmt.Errorf("%d of %d events were read", read, all)
	}
	return nil
}
