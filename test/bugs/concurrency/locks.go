package concurrency

import (
	"errors"
	"maps"
	"slices"
	"sync"
)

var lockBugs = []Bug{
	{Name: "an error path keeps the mutex locked", Family: mutex,
		Run: soldOut, Fails: "^deadlock"},
	{Name: "two mutexes are locked in opposite orders", Family: mutex,
		Run: chatRoom, Fails: "^deadlock"},
	{Name: "four shards lock each other in a circle", Family: mutex,
		Run: rebalance, Fails: "^deadlock"},
	{Name: "a callback locks the mutex that its caller holds", Family: mutex,
		Run: eviction, Fails: "^deadlock"},
	{Name: "only expired entries are locked before their cache", Family: mutex,
		Run: expiredEntry, Fails: "^deadlock"},
	{Name: "mutexes are locked in the order of a map", Family: mutex,
		Run: mapOrder, Fails: "^deadlock"},
	{Name: "a cancelled job unlocks twice", Family: mutex,
		Run: cancelledJob, Fails: "unlock of unlocked mutex"},
	{Name: "a read lock is taken twice while a writer waits", Family: rwMutex,
		Run: priceList, Fails: "^deadlock"},
	{Name: "a reader takes the write lock without giving up its read lock", Family: rwMutex,
		Run: lockUpgrade, Fails: "^deadlock"},
	{Name: "a reader waits for a writer with the lock held", Family: rwMutex,
		Run: awaitVersion, Fails: "^deadlock"},
}

// An order that finds the stock empty returns without unlocking the mutex.
func soldOut(mistake bool) error {
	var mu sync.Mutex
	stock := 1
	order := func() error {
		mu.Lock()
		if stock == 0 {
			if !mistake {
				mu.Unlock()
			}
			return errors.New("sold out")
		}
		stock--
		mu.Unlock()
		return nil
	}
	var wg sync.WaitGroup
	wg.Go(func() { _ = order() })
	wg.Go(func() { _ = order() })
	wg.Go(func() { // a delivery
		mu.Lock()
		defer mu.Unlock()
		stock++
	})
	wg.Wait()
	return nil
}

// Sending a message locks the room and then each member. Leaving locks the member and then the
// room.
func chatRoom(mistake bool) error {
	type member struct {
		mu    sync.Mutex
		inbox []string
	}
	ann, bob := new(member), new(member)
	var room sync.Mutex
	members := []*member{ann, bob}

	say := func(text string) {
		room.Lock()
		defer room.Unlock()
		for _, m := range members {
			m.mu.Lock()
			m.inbox = append(m.inbox, text)
			m.mu.Unlock()
		}
	}
	leave := func(m *member) {
		first, second := &room, &m.mu
		if mistake {
			first, second = &m.mu, &room
		}
		first.Lock()
		defer first.Unlock()
		second.Lock()
		defer second.Unlock()
		members = slices.DeleteFunc(members, func(other *member) bool { return other == m })
		m.inbox = nil
	}
	var wg sync.WaitGroup
	wg.Go(func() { say("hello") })
	wg.Go(func() { leave(bob) })
	wg.Wait()
	return nil
}

// Each shard hands an entry to the next one, with both locked. If all four lock themselves first,
// none gets its second lock.
func rebalance(mistake bool) error {
	var shards [4]struct {
		mu      sync.Mutex
		entries int
	}
	var wg sync.WaitGroup
	for i := range shards {
		wg.Go(func() {
			from, to := &shards[i], &shards[(i+1)%len(shards)]
			first, second := from, to
			if !mistake && i == len(shards)-1 {
				first, second = to, from
			}
			first.mu.Lock()
			defer first.mu.Unlock()
			second.mu.Lock()
			defer second.mu.Unlock()
			from.entries--
			to.entries++
		})
	}
	wg.Wait()
	return nil
}

// A cache reports evictions to a listener. The listener asks for the size of the cache, which locks
// the mutex again.
func eviction(mistake bool) error {
	var mu sync.Mutex
	entries := []string{"a", "b"} // the oldest first
	size := func() int {
		mu.Lock()
		defer mu.Unlock()
		return len(entries)
	}
	put := func(name string, evicted func()) {
		mu.Lock()
		entries = append(entries, name)
		full := len(entries) > 2
		if full {
			entries = entries[1:]
		}
		if mistake && full {
			evicted()
		}
		mu.Unlock()
		if !mistake && full {
			evicted()
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { put("c", func() { size() }) })
	wg.Go(func() { // the newest entry is deleted
		mu.Lock()
		defer mu.Unlock()
		entries = entries[:len(entries)-1]
	})
	wg.Wait()
	return nil
}

// A sweep locks the cache and then an entry. A read locks the entry, and needs the cache as well if
// the entry has expired.
func expiredEntry(mistake bool) error {
	var cache, entry sync.Mutex
	loads, expired := 0, false
	read := func() {
		entry.Lock()
		reload := expired
		expired = false
		if !mistake {
			entry.Unlock()
		}
		if reload {
			cache.Lock()
			loads++
			cache.Unlock()
		}
		if mistake {
			entry.Unlock()
		}
	}
	sweep := func() {
		cache.Lock()
		defer cache.Unlock()
		entry.Lock()
		defer entry.Unlock()
		expired = true
	}
	var wg sync.WaitGroup
	for _, f := range []func(){read, sweep} {
		wg.Go(func() {
			for range 3 {
				f()
			}
		})
	}
	wg.Wait()
	return nil
}

// A report locks all accounts while it ranges over a map. Two reports see the map in different
// orders.
func mapOrder(mistake bool) error {
	accounts := map[string]*sync.Mutex{"ann": {}, "bob": {}, "cid": {}, "dan": {}}
	report := func() {
		names := slices.Collect(maps.Keys(accounts))
		if !mistake {
			slices.Sort(names)
		}
		for _, name := range names {
			accounts[name].Lock()
			defer accounts[name].Unlock()
		}
	}
	var wg sync.WaitGroup
	wg.Go(report)
	wg.Go(report)
	wg.Wait()
	return nil
}

// A cancelled job unlocks the mutex before it returns, and its deferred call does so again.
func cancelledJob(mistake bool) error {
	var mu sync.Mutex
	cancelled, done := false, 0
	job := func() {
		mu.Lock()
		defer mu.Unlock()
		if cancelled {
			if mistake {
				mu.Unlock()
			}
			return
		}
		done++
	}
	var wg sync.WaitGroup
	wg.Go(job)
	wg.Go(func() {
		mu.Lock()
		defer mu.Unlock()
		cancelled = true
	})
	wg.Wait()
	return nil
}

// The total of an order holds the read lock and calls a function that takes it again. A writer that
// arrives in between waits for the first read lock, and the second read lock waits for the writer.
func priceList(mistake bool) error {
	var mu sync.RWMutex
	prices := map[string]int{"tea": 3, "cup": 5}
	price := func(name string) int {
		mu.RLock()
		defer mu.RUnlock()
		return prices[name]
	}
	total := func(names ...string) (sum int) {
		mu.RLock()
		defer mu.RUnlock()
		for _, name := range names {
			if mistake {
				sum += price(name)
			} else {
				sum += prices[name]
			}
		}
		return sum
	}
	var wg sync.WaitGroup
	wg.Go(func() { total("tea", "cup") })
	wg.Go(func() {
		mu.Lock()
		defer mu.Unlock()
		prices["tea"]++
	})
	wg.Wait()
	return nil
}

// A lookup that finds no user adds one. For that it takes the write lock, with its read lock still
// held.
func lockUpgrade(mistake bool) error {
	var mu sync.RWMutex
	users := make(map[int]string)
	get := func(id int) string {
		mu.RLock()
		name, ok := users[id]
		if ok || !mistake {
			mu.RUnlock()
		}
		if ok {
			return name
		}
		mu.Lock()
		defer mu.Unlock()
		users[id] = "ann"
		return users[id]
	}
	var wg sync.WaitGroup
	wg.Go(func() { get(1) })
	wg.Go(func() { // what is asked for often is loaded in advance
		mu.Lock()
		defer mu.Unlock()
		users[1] = "ann"
	})
	wg.Wait()
	return nil
}

// A client waits for the next version of a configuration. Its read lock keeps the writer from
// publishing one.
func awaitVersion(mistake bool) error {
	var mu sync.RWMutex
	version, changed := 1, make(chan struct{})
	await := func(v int) {
		mu.RLock()
		there, next := version >= v, changed
		if !mistake {
			mu.RUnlock()
		}
		if !there {
			<-next
		}
		if mistake {
			mu.RUnlock()
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { await(2) })
	wg.Go(func() {
		mu.Lock()
		defer mu.Unlock()
		version++
		close(changed)
	})
	wg.Wait()
	return nil
}
