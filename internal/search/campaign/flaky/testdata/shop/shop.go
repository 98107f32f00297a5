// Package shop is an ordinary package. Its own code is right; its tests fail now and then.
package shop

import (
	"fmt"
	"net"
	"sync"
	"time"
)

// A Queue hands on jobs to workers.
type Queue struct {
	mu    sync.Mutex
	ready *sync.Cond
	jobs  []string
}

// NewQueue returns an empty queue.
func NewQueue() *Queue {
	q := new(Queue)
	q.ready = sync.NewCond(&q.mu)
	return q
}

// Add adds a job.
func (q *Queue) Add(job string) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.jobs = append(q.jobs, job)
	q.ready.Signal()
}

// Next waits for the next job.
func (q *Queue) Next() string {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.jobs) == 0 {
		q.ready.Wait()
	}
	job := q.jobs[0]
	q.jobs = q.jobs[1:]
	return job
}

// An Order was placed at some time.
type Order struct {
	Name   string
	Placed time.Time
}

// Place places an order.
func Place(name string) Order { return Order{name, time.Now()} }

// Day returns the day of the order, for people.
func (o Order) Day() string { return o.Placed.Format("2 January") }

// Prices are those of all goods.
var Prices = map[string]int{"apple": 1, "bread": 2, "cheese": 3, "dates": 4}

// Names returns the names of all goods.
func Names() []string {
	var names []string
	for name := range Prices {
		names = append(names, name)
	}
	return names
}

// Serve listens on a port of this machine.
func Serve(port int) (net.Listener, error) {
	return net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
}
