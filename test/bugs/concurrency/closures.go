package concurrency

import (
	"errors"
	"fmt"
	"sync"
)

var closureBugs = []Bug{
	{Name: "two goroutines assign to one captured error", Family: anonymous,
		Run: sharedError, Fails: "^the failed copy was not noticed$"},
	{Name: "requests are decoded into one captured variable", Family: anonymous,
		Run: sharedRequest, Fails: `^request \d was served [02] times$`},
	{Name: "a closure reads the balance too late", Family: anonymous,
		Run: laterBalance, Fails: "^the receipt says 50, not 70$"},
	{Name: "Add is called inside the goroutine", Family: waitGroup,
		Run: addInside, Fails: "^the sum is [0-5], not 6$|WaitGroup is reused"},
	{Name: "Done is called before the last send", Family: waitGroup,
		Run: doneBefore, Fails: "send on closed channel"},
	{Name: "Add is called after Wait has returned", Family: waitGroup,
		Run: lateRequest, Fails: "^the database is closed$"},
}

// Two copies are written concurrently. Both assign their result to the same variable.
func sharedError(mistake bool) error {
	var disks [2]guarded[int] // room on each
	disks[1].set(100)
	write := func(disk int) error {
		if disks[disk].get() == 0 {
			return errors.New("the disk is full")
		}
		return nil
	}
	var errs [2]error
	var wg sync.WaitGroup
	for disk := range disks {
		err := &errs[disk]
		if mistake {
			err = &errs[0]
		}
		wg.Go(func() { *err = write(disk) })
	}
	wg.Wait()
	if errors.Join(errs[:]...) == nil {
		return errors.New("the failed copy was not noticed")
	}
	return nil
}

// Each request is served by a goroutine. The next request is decoded into the same variable.
func sharedRequest(mistake bool) error {
	var served guarded[[2]int]
	serve := func(request *int) { served.update(func(s *[2]int) { s[*request]++ }) }
	var request int
	var wg sync.WaitGroup
	for id := range 2 {
		request = id
		r := &request
		if !mistake {
			r = new(int)
			*r = request
		}
		wg.Go(func() { serve(r) })
	}
	wg.Wait()
	for id, n := range served.get() {
		if n != 1 {
			return fmt.Errorf("request %d was served %d times", id, n)
		}
	}
	return nil
}

// A receipt is printed in the background. The closure reads the balance when it runs, after the
// next withdrawal.
func laterBalance(mistake bool) error {
	var balance guarded[int]
	balance.set(100)
	receipt := 0
	var printer sync.WaitGroup
	take := func(n int) {
		balance.update(func(b *int) { *b -= n })
	}
	take(30)
	left := balance.get()
	printer.Go(func() {
		if mistake {
			left = balance.get()
		}
		receipt = left
	})
	take(20)
	printer.Wait()
	if receipt != 70 {
		return fmt.Errorf("the receipt says %d, not 70", receipt)
	}
	return nil
}

// Wait may return before the goroutines have called Add.
func addInside(mistake bool) error {
	var sum guarded[int]
	var wg sync.WaitGroup
	for i := range 3 {
		if !mistake {
			wg.Add(1)
		}
		go func() {
			if mistake {
				wg.Add(1)
			}
			defer wg.Done()
			sum.update(func(s *int) { *s += i + 1 })
		}()
	}
	wg.Wait()
	if s := sum.get(); s != 6 {
		return fmt.Errorf("the sum is %d, not 6", s)
	}
	return nil
}

// The channel of results is closed when all workers are done. A worker calls Done and then sends
// its result.
func doneBefore(mistake bool) error {
	results := make(chan int)
	var workers, closer sync.WaitGroup
	for i := range 3 {
		workers.Add(1)
		go func() {
			if mistake {
				workers.Done()
			}
			results <- i
			if !mistake {
				workers.Done()
			}
		}()
	}
	closer.Go(func() {
		workers.Wait()
		close(results)
	})
	for range results {
	}
	closer.Wait()
	return nil
}

// Shutdown waits for all requests and then closes the database. A request was let in, but is not
// counted yet.
func lateRequest(mistake bool) error {
	var mu sync.Mutex
	open := true
	var database guarded[bool] // whether it is closed
	var requests sync.WaitGroup
	enter := func() bool {
		mu.Lock()
		defer mu.Unlock()
		if open && !mistake {
			requests.Add(1)
		}
		return open
	}
	var failed guarded[bool]
	var clients sync.WaitGroup
	clients.Go(func() {
		if !enter() {
			return
		}
		if mistake {
			requests.Add(1)
		}
		defer requests.Done()
		if database.get() {
			failed.set(true)
		}
	})
	mu.Lock()
	open = false
	mu.Unlock()
	requests.Wait()
	database.set(true)
	clients.Wait()
	if failed.get() {
		return errors.New("the database is closed")
	}
	return nil
}
