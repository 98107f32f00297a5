package concurrency

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
)

var orderBugs = []Bug{
	{Name: "events are written out of order", Family: traditional,
		Run: lateEvent, Fails: "^a reader has seen [12] of 3 events$"},
	{Name: "a change during a save is not saved", Family: traditional,
		Run: saveOnce, Fails: "^version 1 of 2 is saved$"},
	{Name: "an entry is added to a buffer that was written", Family: traditional,
		Run: writtenBuffer, Fails: "^[0-3] of 4 entries are written$"},
	{Name: "a job is accepted during shutdown", Family: traditional,
		Run: acceptedLate, Fails: `^\d of \d accepted jobs are done$`},
	{Name: "a rate limiter resets its window twice", Family: traditional,
		Run: newWindow, Fails: "^[34] requests"},
	{Name: "a ring buffer wraps around during a read", Family: traditional,
		Run: lappedReader, Fails: `^line \d+ comes after line \d+$`},
	{Name: "a later offset is committed before an earlier one", Family: traditional,
		Run: skippedOffset, Fails: `^message \d is lost$`},
	{Name: "the last job is taken and stolen", Family: traditional,
		Run: stolenJob, Fails: `^job \d was done 2 times$`},
	{Name: "two workers finish the same file", Family: traditional,
		Run: lastPart, Fails: "^the file was finished [2-4] times$"},
	{Name: "an optimistic read misses a write in progress", Family: traditional,
		Run: lateVersion, Fails: "^the page has the title of"},
	{Name: "one of many orders races with deleting its customer", Family: traditional,
		Run: oneCustomer, Fails: "^an order has no customer$"},
	{Name: "two rare operations lock in opposite orders", Family: mutex,
		Run: rollback, Fails: "^deadlock"},
}

// Events get their numbers under one mutex and are written under another. A reader asks for events
// after the last number it has seen, and misses one that is written late.
func lateEvent(mistake bool) error {
	var numbers, file sync.Mutex
	last, written := 0, []int(nil)
	write := func() {
		numbers.Lock()
		last++
		n := last
		if mistake {
			numbers.Unlock()
		}
		file.Lock()
		written = append(written, n)
		file.Unlock()
		if !mistake {
			numbers.Unlock()
		}
	}
	seen, newest := 0, 0
	read := func() {
		file.Lock()
		defer file.Unlock()
		known := newest
		for _, n := range written {
			if n > known {
				seen++
				newest = max(newest, n)
			}
		}
	}
	var writers sync.WaitGroup
	for range 3 {
		writers.Go(write)
	}
	read()
	read()
	writers.Wait()
	read()
	if seen != 3 {
		return fmt.Errorf("a reader has seen %d of 3 events", seen)
	}
	return nil
}

// A change starts a save unless one is running. The running one may have read the document already.
func saveOnce(mistake bool) error {
	var mu sync.Mutex
	version, saved, saving := 0, 0, false
	change := func() {
		mu.Lock()
		defer mu.Unlock()
		version++
		if saving {
			return
		}
		saving = true
		for saved < version {
			v := version
			mu.Unlock()
			// Here it is written to disk.
			mu.Lock()
			saved = v
			if mistake {
				break
			}
		}
		saving = false
	}
	var wg sync.WaitGroup
	wg.Go(change)
	wg.Go(change)
	wg.Wait()
	if saved != version {
		return fmt.Errorf("version %d of %d is saved", saved, version)
	}
	return nil
}

// Entries are collected in one buffer while another is written. A client looks up the current
// buffer, and adds its entry after that buffer was written.
func writtenBuffer(mistake bool) error {
	var current sync.Mutex
	buffer := new(guarded[int]) // the number of entries
	add := func() {
		current.Lock()
		b := buffer
		if mistake {
			current.Unlock()
		}
		b.update(func(n *int) { *n++ })
		if !mistake {
			current.Unlock()
		}
	}
	written := 0
	flush := func() {
		current.Lock()
		full := buffer
		buffer = new(guarded[int])
		current.Unlock()
		written += full.get()
	}
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			add()
			add()
		})
	}
	flush()
	wg.Wait()
	flush()
	if written != 4 {
		return fmt.Errorf("%d of 4 entries are written", written)
	}
	return nil
}

// Shutdown refuses new jobs and does those that are queued. A job that was accepted just before
// arrives in the queue later.
func acceptedLate(mistake bool) error {
	var mu sync.Mutex
	open, accepted, jobs := true, 0, make(chan int, 3)
	submit := func(job int) {
		mu.Lock()
		defer mu.Unlock()
		if !open {
			return
		}
		accepted++
		if mistake { // other clients continue while the job is validated
			mu.Unlock()
			mu.Lock()
		}
		jobs <- job
	}
	var clients sync.WaitGroup
	for job := range 3 {
		clients.Go(func() { submit(job) })
	}
	mu.Lock()
	open = false
	mu.Unlock()
	done := 0
	for len(jobs) > 0 { // nobody else receives
		<-jobs
		done++
	}
	clients.Wait()
	if done != accepted {
		return fmt.Errorf("%d of %d accepted jobs are done", done, accepted)
	}
	return nil
}

// Two requests a second are let through. The first request of a second resets the count. Two
// requests may both see that a new second has begun.
func newWindow(mistake bool) error {
	var mu sync.Mutex
	second, count, allowed := 0, 0, 0
	request := func(now int) {
		mu.Lock()
		defer mu.Unlock()
		if second != now {
			if mistake { // the reset is a function of its own
				mu.Unlock()
				mu.Lock()
			}
			second, count = now, 0
		}
		if count < 2 {
			count++
			allowed++
		}
	}
	var clients sync.WaitGroup
	for range 4 {
		clients.Go(func() { request(1) })
	}
	clients.Wait()
	if allowed > 2 {
		return fmt.Errorf("%d requests are let through in one second", allowed)
	}
	return nil
}

// A log keeps its last 64 lines. A reader fetches the last eight one by one, while a writer
// overwrites them.
func lappedReader(mistake bool) error {
	const size = 64
	var mu sync.Mutex
	var lines [size]int
	next := size // the number of the next line
	for i := range lines {
		lines[i] = i
	}
	write := func() {
		mu.Lock()
		defer mu.Unlock()
		lines[next%size] = next
		next++
	}
	tail := func() (tail []int) {
		mu.Lock()
		defer mu.Unlock()
		for n := next - 8; len(tail) < 8; n++ {
			tail = append(tail, lines[n%size])
			if mistake { // writers continue while the line is sent
				mu.Unlock()
				mu.Lock()
			}
		}
		return tail
	}
	var writer sync.WaitGroup
	writer.Go(func() {
		for range size {
			write()
		}
	})
	got := tail()
	writer.Wait()
	for i := 1; i < len(got); i++ {
		if got[i] != got[i-1]+1 {
			return fmt.Errorf("line %d comes after line %d", got[i], got[i-1])
		}
	}
	return nil
}

// Three workers handle messages. After a crash the service resumes behind the highest message that
// was handled, but an earlier one may have been in progress.
func skippedOffset(mistake bool) error {
	var mu sync.Mutex
	next, acknowledged, crashed := 0, 0, false
	var handled [8]bool
	work := func() {
		mu.Lock()
		defer mu.Unlock()
		for next < len(handled) && !crashed {
			message := next
			next++
			mu.Unlock()
			// Here it is handled.
			mu.Lock()
			if crashed {
				return
			}
			handled[message] = true
			if mistake {
				acknowledged = max(acknowledged, message+1)
				continue
			}
			for acknowledged < len(handled) && handled[acknowledged] {
				acknowledged++
			}
		}
	}
	var workers sync.WaitGroup
	for range 3 {
		workers.Go(work)
	}
	mu.Lock()
	crashed = true
	mu.Unlock()
	workers.Wait()
	if i := slices.Index(handled[:acknowledged], false); i >= 0 {
		return fmt.Errorf("message %d is lost", i)
	}
	return nil
}

// A worker takes jobs from one end of its queue, and an idle one steals from the other end. Each
// end has its own mutex. When one job is left, both may get it.
func stolenJob(mistake bool) error {
	var ends sync.Mutex
	var first, last guarded[int]
	var done guarded[[6]int]
	last.set(5)
	take := func(end *guarded[int], step int) bool {
		if !mistake {
			ends.Lock()
			defer ends.Unlock()
		}
		if first.get() > last.get() {
			return false
		}
		end.update(func(job *int) {
			done.update(func(d *[6]int) { d[*job]++ })
			*job += step
		})
		return true
	}
	var workers sync.WaitGroup
	workers.Go(func() {
		for take(&last, -1) {
		}
	})
	workers.Go(func() {
		for take(&first, 1) {
		}
	})
	workers.Wait()
	for job, n := range done.get() {
		if n != 1 {
			return fmt.Errorf("job %d was done %d times", job, n)
		}
	}
	return nil
}

// A file is fetched in parts. The worker that fetches the last part finishes the file. Each worker
// adds its part to the count, and then reads the count again.
func lastPart(mistake bool) error {
	const parts = 4
	var fetched, finished guarded[int]
	var workers sync.WaitGroup
	for range parts {
		workers.Go(func() {
			n := 0
			fetched.update(func(f *int) {
				*f++
				n = *f
			})
			if mistake {
				n = fetched.get()
			}
			if n == parts {
				finished.update(func(f *int) { *f++ })
			}
		})
	}
	workers.Wait()
	if n := finished.get(); n != 1 {
		return fmt.Errorf("the file was finished %d times", n)
	}
	return nil
}

// A reader checks that the version of a page is the same before and after it reads. The writer
// raises the version only at the end.
func lateVersion(mistake bool) error {
	var version, title, text guarded[int]
	write := func(n int) {
		if !mistake {
			version.update(func(v *int) { *v++ }) // odd: it is being written
		}
		title.set(n)
		text.set(n)
		version.update(func(v *int) { *v++ })
	}
	var writer sync.WaitGroup
	writer.Go(func() {
		for n := range 3 {
			write(n)
		}
	})
	var a, b int
	for {
		before := version.get()
		a, b = title.get(), text.get()
		if (mistake || before%2 == 0) && version.get() == before {
			break
		}
	}
	writer.Wait()
	if a != b {
		return fmt.Errorf("the page has the title of version %d and the text of version %d", a, b)
	}
	return nil
}

// Each order checks that its customer exists. Once a day a customer leaves and his orders are
// deleted. An order that has passed the check is stored after that.
func oneCustomer(mistake bool) error {
	const day = 50
	var mu sync.Mutex
	gone, orders := -1, make(map[int]bool) // by customer
	order := func(customer int) {
		mu.Lock()
		defer mu.Unlock()
		if customer == gone {
			return
		}
		if mistake { // others continue while the price is computed
			mu.Unlock()
			mu.Lock()
		}
		orders[customer] = true
	}
	leave := func(customer int) {
		mu.Lock()
		defer mu.Unlock()
		gone = customer
		delete(orders, customer)
	}
	visit := func() {
		mu.Lock()
		defer mu.Unlock()
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for customer := range day {
			order(customer)
		}
	})
	wg.Go(func() {
		customer := rand.IntN(day)
		for range customer {
			visit()
		}
		leave(customer)
	})
	wg.Wait()
	if orders[gone] {
		return errors.New("an order has no customer")
	}
	return nil
}

// Orders lock the stock, and payments lock the books. Once a day each of them needs both mutexes.
func rollback(mistake bool) error {
	const day = 100
	var stock, books sync.Mutex
	work := func(own, other *sync.Mutex) {
		special := rand.IntN(day)
		for i := range day {
			if i != special {
				own.Lock()
				own.Unlock()
				continue
			}
			first, second := &stock, &books
			if mistake {
				first, second = own, other
			}
			first.Lock()
			second.Lock()
			second.Unlock()
			first.Unlock()
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { work(&stock, &books) })
	wg.Go(func() { work(&books, &stock) })
	wg.Wait()
	return nil
}
