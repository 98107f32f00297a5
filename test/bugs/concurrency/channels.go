package concurrency

import (
	"errors"
	"math/rand/v2"
	"sync"
	"time"
)

var channelBugs = []Bug{
	{Name: "nobody receives an answer after the time-out", Family: channel,
		Run: lateAnswer, Fails: "^deadlock"},
	{Name: "a second match is sent after the search", Family: channel,
		Run: firstMatch, Fails: "^goroutine leak"},
	{Name: "a stop message is sent to a worker that has exited", Family: channel,
		Run: stopEnded, Fails: "^deadlock"},
	{Name: "two services with full inboxes send to each other", Family: channel,
		Run: twoServices, Fails: "^deadlock"},
	{Name: "a wake-up is dropped because nobody waits yet", Family: channel,
		Run: lostWake, Fails: "^deadlock"},
	{Name: "a failed upload keeps its permit", Family: channel,
		Run: lostPermit, Fails: "^deadlock"},
	{Name: "two workers wait for the last job", Family: channel,
		Run: lastJob, Fails: "^deadlock"},
	{Name: "a replica without a value sends no answer", Family: channel,
		Run: silentReplica, Fails: "^deadlock"},
	{Name: "requests that hold a connection wait for a second one", Family: channel,
		Run: secondConnection, Fails: "^deadlock"},
}

// A client gives up after a while. A query that takes longer blocks forever when it sends its
// answer.
func lateAnswer(mistake bool) error {
	var queries sync.WaitGroup
	ask := func() (int, error) {
		answer := make(chan int, 1)
		if mistake {
			answer = make(chan int)
		}
		queries.Go(func() {
			time.Sleep(rand.N(20 * time.Millisecond))
			answer <- 42
		})
		select {
		case a := <-answer:
			return a, nil
		case <-time.After(15 * time.Millisecond):
			return 0, errors.New("no answer in time")
		}
	}
	_, _ = ask()
	queries.Wait()
	return nil
}

// A search ends with the first match. Another shard checks that the search is still on, and then
// sends a match that nobody receives.
func firstMatch(mistake bool) error {
	matches, over := make(chan int), make(chan struct{})
	for shard := range 2 {
		go func() {
			if mistake {
				select {
				case <-over:
				default:
					matches <- shard
				}
				return
			}
			select {
			case <-over:
			case matches <- shard:
			}
		}()
	}
	<-matches
	close(over)
	return nil
}

// A worker exits when it is stopped or when there are no more jobs. The stop message needs a
// receiver.
func stopEnded(mistake bool) error {
	jobs, stop := make(chan int), make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			select {
			case _, ok := <-jobs:
				if !ok {
					return
				}
			case <-stop:
				return
			}
		}
	})
	wg.Go(func() { close(jobs) })
	if mistake {
		stop <- struct{}{}
	} else {
		close(stop)
	}
	wg.Wait()
	return nil
}

// Two services answer each other's messages. When both inboxes are full, both services block on
// their answer and nobody empties an inbox.
func twoServices(mistake bool) error {
	type message struct{ answered bool }
	orders, stock := make(chan message, 8), make(chan message, 8)
	var open, senders, services sync.WaitGroup
	serve := func(inbox, other chan message) {
		for m := range inbox {
			if m.answered {
				open.Done()
				continue
			}
			answer := func() { other <- message{answered: true} }
			if mistake {
				answer()
			} else {
				senders.Go(answer)
			}
		}
	}
	services.Go(func() { serve(orders, stock) })
	services.Go(func() { serve(stock, orders) })
	for range 10 {
		open.Add(2)
		senders.Go(func() { orders <- message{} })
		senders.Go(func() { stock <- message{} })
	}
	open.Wait()
	senders.Wait()
	close(orders)
	close(stock)
	services.Wait()
	return nil
}

// A producer wakes a consumer without blocking. Without a buffer, the message is dropped if the
// consumer has seen the empty queue and does not wait yet.
func lostWake(mistake bool) error {
	var queue guarded[[]int]
	wake := make(chan struct{}, 1)
	if mistake {
		wake = make(chan struct{})
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for job := range 3 {
			queue.update(func(q *[]int) { *q = append(*q, job) })
			select {
			case wake <- struct{}{}:
			default:
			}
		}
	})
	wg.Go(func() {
		for done := 0; done < 3; {
			var batch []int
			queue.update(func(q *[]int) { batch, *q = *q, nil })
			if len(batch) == 0 {
				<-wake
			}
			done += len(batch)
		}
	})
	wg.Wait()
	return nil
}

// A semaphore lets two uploads run at a time. An upload that finds the disk full returns without
// releasing its permit.
func lostPermit(mistake bool) error {
	var free guarded[int] // room on the disk
	permits := make(chan struct{}, 2)
	upload := func() error {
		permits <- struct{}{}
		if free.get() == 0 {
			if !mistake {
				<-permits
			}
			return errors.New("the disk is full")
		}
		<-permits
		return nil
	}
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() { _ = upload() })
	}
	wg.Go(func() { free.set(100) }) // old files are deleted
	wg.Wait()
	return nil
}

// A worker checks that the queue is not empty, and then receives. Two workers may see the same last
// job.
func lastJob(mistake bool) error {
	jobs := make(chan int, 3)
	for job := range cap(jobs) {
		jobs <- job
	}
	work := func() {
		for {
			if mistake {
				if len(jobs) == 0 {
					return
				}
				<-jobs
				continue
			}
			select {
			case <-jobs:
			default:
				return
			}
		}
	}
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(work)
	}
	workers.Wait()
	return nil
}

// A client reads from two replicas and waits for both answers. A replica without a value does not
// answer.
func silentReplica(mistake bool) error {
	var replicas [2]guarded[int]
	answers := make(chan int)
	var wg sync.WaitGroup
	for i := range replicas {
		wg.Go(func() { replicas[i].set(7) }) // a write arrives
		wg.Go(func() {
			v := replicas[i].get()
			if mistake && v == 0 {
				return
			}
			answers <- v
		})
	}
	for range replicas {
		<-answers
	}
	wg.Wait()
	return nil
}

// A request holds a connection for its transaction and takes another one to write to the audit log.
// If every connection of the pool is held by such a request, none gets its second one.
func secondConnection(mistake bool) error {
	pool := make(chan *int, 3) // how often each was used
	for range cap(pool) {
		pool <- new(int)
	}
	serve := func() {
		c := <-pool
		*c++
		audit := c
		if mistake {
			audit = <-pool
		}
		*audit++
		if mistake {
			pool <- audit
		}
		pool <- c
	}
	var requests sync.WaitGroup
	for range 4 {
		requests.Go(serve)
	}
	requests.Wait()
	return nil
}
