package concurrency

import (
	"slices"
	"sync"
)

var waitBugs = []Bug{
	{Name: "a condition is signalled before the wait", Family: wait,
		Run: missedSignal, Fails: "^deadlock"},
	{Name: "a signal wakes a producer instead of a consumer", Family: wait,
		Run: oneCondition, Fails: "^deadlock"},
	{Name: "one signal for three permits", Family: wait,
		Run: threePermits, Fails: "^deadlock"},
	{Name: "a barrier is reused before everybody has left it", Family: wait,
		Run: barrier, Fails: "^deadlock"},
	{Name: "an early return skips Done", Family: wait,
		Run: neverDone, Fails: "^deadlock"},
	{Name: "Close waits for workers that need its lock", Family: wait,
		Run: closeLocked, Fails: "^deadlock"},
	{Name: "Wait is inside the loop that starts the jobs", Family: wait,
		Run: waitInLoop, Fails: "^deadlock"},
}

// A client checks whether a download is complete, and then waits. If the download completes in
// between, the broadcast wakes nobody.
func missedSignal(mistake bool) error {
	var mu sync.Mutex
	ended, complete := sync.NewCond(&mu), false
	isComplete := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return complete
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		if mistake && isComplete() {
			return
		}
		mu.Lock()
		defer mu.Unlock()
		if mistake {
			ended.Wait()
			return
		}
		for !complete {
			ended.Wait()
		}
	})
	wg.Go(func() {
		mu.Lock()
		defer mu.Unlock()
		complete = true
		ended.Broadcast()
	})
	wg.Wait()
	return nil
}

// Producers and consumers of a queue wait on the same condition. A signal meant for one kind may
// wake the other.
func oneCondition(mistake bool) error {
	var mu sync.Mutex
	changed := sync.NewCond(&mu)
	wake := changed.Broadcast
	if mistake {
		wake = changed.Signal
	}
	var queue []int
	put := func(job int) {
		mu.Lock()
		defer mu.Unlock()
		for len(queue) == 1 {
			changed.Wait()
		}
		queue = append(queue, job)
		wake()
	}
	take := func() {
		mu.Lock()
		defer mu.Unlock()
		for len(queue) == 0 {
			changed.Wait()
		}
		queue = queue[1:]
		wake()
	}
	var wg sync.WaitGroup
	for job := range 3 {
		wg.Go(func() { put(job) })
		wg.Go(take)
	}
	wg.Wait()
	return nil
}

// A large job returns three permits at once. The signal wakes one of the small jobs that wait for
// them.
func threePermits(mistake bool) error {
	var mu sync.Mutex
	freed, free := sync.NewCond(&mu), 0
	acquire := func() {
		mu.Lock()
		defer mu.Unlock()
		for free == 0 {
			freed.Wait()
		}
		free--
	}
	release := func(n int) {
		mu.Lock()
		defer mu.Unlock()
		free += n
		if mistake {
			freed.Signal()
		} else {
			freed.Broadcast()
		}
	}
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(acquire)
	}
	wg.Go(func() { release(3) })
	wg.Wait()
	return nil
}

// Three workers meet after each round. The last one resets the count. If it arrives again before
// the others wake up, they see that the count is not zero and go on waiting.
func barrier(mistake bool) error {
	var mu sync.Mutex
	opened := sync.NewCond(&mu)
	arrived, round := 0, 0
	var results guarded[int]
	meet := func() {
		mu.Lock()
		defer mu.Unlock()
		arrived++
		if arrived == 3 {
			arrived = 0
			round++
			opened.Broadcast()
			return
		}
		mine := round
		for mistake && arrived != 0 || !mistake && round == mine {
			opened.Wait()
		}
	}
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			for range 2 {
				for range 3 {
					results.update(func(n *int) { *n++ })
				}
				meet()
			}
		})
	}
	wg.Wait()
	return nil
}

// A job that finds the service stopped returns without calling Done.
func neverDone(mistake bool) error {
	var stopped guarded[bool]
	var jobs sync.WaitGroup
	for range 3 {
		jobs.Add(1)
		go func() {
			if !mistake {
				defer jobs.Done()
			}
			if stopped.get() {
				return
			}
			if mistake {
				jobs.Done()
			}
		}()
	}
	stopped.set(true)
	jobs.Wait()
	return nil
}

// Closing a pool waits for its workers with the mutex locked. The workers need that mutex to store
// their results.
func closeLocked(mistake bool) error {
	var mu sync.Mutex
	open, results := true, 0
	var workers sync.WaitGroup
	for range 2 {
		workers.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			if open {
				results++
			}
		})
	}
	mu.Lock()
	open = false
	if !mistake {
		mu.Unlock()
	}
	workers.Wait()
	if mistake {
		mu.Unlock()
	}
	return nil
}

// The wait group counts all registered plugins, and the loop waits after it has started the first
// one.
func waitInLoop(mistake bool) error {
	var registered guarded[[]string]
	var plugins, running sync.WaitGroup
	for _, name := range []string{"auth", "metrics"} {
		plugins.Go(func() { registered.update(func(all *[]string) { *all = append(*all, name) }) })
	}
	all := slices.Clone(registered.get())
	running.Add(len(all))
	for range all {
		go func() { running.Done() }() // the plugin has started
		if mistake {
			running.Wait()
		}
	}
	running.Wait()
	plugins.Wait()
	return nil
}
