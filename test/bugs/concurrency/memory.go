package concurrency

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// These mistakes show only if a goroutine is interrupted where it uses no lock and receives from no channel, or if a
// sync.Pool forgets what it holds.
var memoryBugs = []Bug{
	{Name: "two atomic values are read as one", Family: traditional,
		Run: torn, Fails: "^nobody listens on port"},
	{Name: "two writers start from the same copy", Family: traditional,
		Run: copyOnWrite, Fails: "^there are [0-9]+ of 100 routes$"},
	{Name: "a channel is closed before the data is ready", Family: messages,
		Run: announcedEmpty, Fails: "^the table ends with 0$"},
	{Name: "Done is called before the result is written", Family: waitGroup,
		Run: doneEmpty, Fails: `^worker \d has no result$`},
	{Name: "Load and Store of a sync.Map are two steps", Family: library,
		Run: loadAndStore, Fails: "^ann has 2 sessions$"},
	{Name: "a sync.Pool is used to keep a connection", Family: library,
		Run: poolQueue, Fails: `^\d+ connections were opened$`},
}

// A service moves between two backends. Its host and its port are stored one after the other.
func torn(mistake bool) error {
	type address struct{ host, port int32 }
	var host, port atomic.Int32
	var whole atomic.Pointer[address]
	whole.Store(new(address))
	move := func(to int32) {
		host.Store(to)
		port.Store(to)
		whole.Store(&address{to, to})
	}
	read := func() address {
		if mistake {
			return address{host.Load(), port.Load()}
		}
		return *whole.Load()
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for i := range int32(1000) {
			move(i % 2)
		}
	})
	var err error
	for range 1000 {
		if a := read(); a.host != a.port {
			err = fmt.Errorf("nobody listens on port %d of host %d", a.port, a.host)
		}
	}
	wg.Wait()
	return err
}

// A writer copies the routes, adds one and stores the copy. Another writer may have stored a copy
// in between.
func copyOnWrite(mistake bool) error {
	var routes atomic.Pointer[[]string]
	routes.Store(new([]string))
	add := func(route string) {
		for {
			old := routes.Load()
			all := append(slices.Clone(*old), route)
			if mistake {
				routes.Store(&all)
				return
			}
			if routes.CompareAndSwap(old, &all) {
				return
			}
		}
	}
	var wg sync.WaitGroup
	for _, route := range []string{"/orders", "/users"} {
		wg.Go(func() {
			for range 50 {
				add(route)
			}
		})
	}
	wg.Wait()
	if n := len(*routes.Load()); n != 100 {
		return fmt.Errorf("there are %d of 100 routes", n)
	}
	return nil
}

// Closing a channel says that a table is filled. It is closed too early.
func announcedEmpty(mistake bool) error {
	var squares [1000]int
	there := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() {
		if mistake {
			close(there)
		}
		for i := range squares {
			squares[i] = i * i
		}
		if !mistake {
			close(there)
		}
	})
	<-there
	last := squares[len(squares)-1]
	wg.Wait()
	if last == 0 {
		return errors.New("the table ends with 0")
	}
	return nil
}

// A worker calls Done and then computes its result.
func doneEmpty(mistake bool) error {
	var sums [2]int
	var workers sync.WaitGroup
	for i := range sums {
		workers.Add(1)
		go func() {
			if mistake {
				workers.Done()
			}
			sum := 0
			for n := range 1000 {
				sum += n
			}
			sums[i] = sum
			if !mistake {
				workers.Done()
			}
		}()
	}
	workers.Wait()
	for i, sum := range sums {
		if sum == 0 {
			return fmt.Errorf("worker %d has no result", i)
		}
	}
	return nil
}

// A request that finds no session stores a new one. Another request may have stored one in between.
func loadAndStore(mistake bool) error {
	type session struct{ user string }
	var sessions sync.Map
	get := func(user string) any {
		if s, ok := sessions.Load(user); ok {
			return s
		}
		s := &session{user}
		if mistake {
			sessions.Store(user, s)
			return s
		}
		shared, _ := sessions.LoadOrStore(user, s)
		return shared
	}
	var tabs [2]any // of a browser
	var wg sync.WaitGroup
	for i := range tabs {
		wg.Go(func() { tabs[i] = get("ann") })
	}
	wg.Wait()
	if tabs[0] != tabs[1] {
		return errors.New("ann has 2 sessions")
	}
	return nil
}

// One connection is shared. It is kept in a sync.Pool, which may drop it at any time, and which
// other processors may not see.
func poolQueue(mistake bool) error {
	var pool sync.Pool
	idle := make(chan *int, 1)
	opened := 0
	get := func() *int {
		if c, ok := pool.Get().(*int); ok {
			return c
		}
		select {
		case c := <-idle:
			return c
		default:
			opened++
			return new(int)
		}
	}
	put := func(c *int) {
		if mistake {
			pool.Put(c)
		} else {
			idle <- c
		}
	}
	var turn sync.Mutex // held by the one who uses the connection
	var workers sync.WaitGroup
	for range 4 {
		workers.Go(func() {
			for range 4 {
				time.Sleep(rand.N(time.Millisecond))
				turn.Lock()
				put(get())
				turn.Unlock()
			}
		})
	}
	workers.Wait()
	if opened != 1 {
		return fmt.Errorf("%d connections were opened", opened)
	}
	return nil
}
