package concurrency

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
)

var sharedBugs = []Bug{
	{Name: "two users register the same name", Family: traditional,
		Run: nameTaken, Fails: "^2 users have the name ann$"},
	{Name: "a setting is overwritten with an old copy", Family: traditional,
		Run: lostSetting, Fails: "^a setting is lost"},
	{Name: "a cache keeps a value that was read before the write", Family: traditional,
		Run: staleCache, Fails: "^the cache says 1"},
	{Name: "a loop by index skips a player when another leaves", Family: traditional,
		Run: leavingPlayer, Fails: "^bob was not greeted$|index out of range"},
	{Name: "a returned slice is modified in place", Family: traditional,
		Run: sharedElements, Fails: "^bob was greeted 0 times$"},
	{Name: "a connection is closed between lookup and count", Family: traditional,
		Run: closedConnection, Fails: "^the connection is closed$"},
	{Name: "two readers open the same file", Family: traditional,
		Run: openedTwice, Fails: "^2 files are open$"},
	{Name: "an audit counts money in transit twice", Family: traditional,
		Run: audit, Fails: "^there are 110 of 100$"},
	{Name: "a table is marked as ready before it is filled", Family: traditional,
		Run: readyTooSoon, Fails: "^no country has the code no$"},
	{Name: "a woken consumer does not check the queue again", Family: traditional,
		Run: lookOnce, Fails: "slice bounds out of range"},
}

// Registration checks that a name is free, unlocks the mutex to hash the password, and then takes
// the name.
func nameTaken(mistake bool) error {
	var mu sync.Mutex
	users := []string{"bob"}
	register := func(name string) {
		mu.Lock()
		defer mu.Unlock()
		if slices.Contains(users, name) {
			return
		}
		if mistake { // other users continue while the password is hashed
			mu.Unlock()
			mu.Lock()
		}
		users = append(users, name)
	}
	var wg sync.WaitGroup
	wg.Go(func() { register("ann") })
	wg.Go(func() { register("ann") })
	wg.Wait()
	if n := len(users) - 1; n != 1 {
		return fmt.Errorf("%d users have the name ann", n)
	}
	return nil
}

// Two components change one setting each. Both read all settings, change their own and write all of
// them back.
func lostSetting(mistake bool) error {
	type settings struct{ level, limit int }
	var current guarded[settings]
	change := func(f func(*settings)) {
		if mistake {
			s := current.get()
			f(&s)
			current.set(s)
			return
		}
		current.update(f)
	}
	var wg sync.WaitGroup
	wg.Go(func() { change(func(s *settings) { s.level = 3 }) })
	wg.Go(func() { change(func(s *settings) { s.limit = 9 }) })
	wg.Wait()
	if s := current.get(); s.level == 0 || s.limit == 0 {
		return fmt.Errorf("a setting is lost: %+v", s)
	}
	return nil
}

// A read finds nothing in the cache, reads the database and fills the cache. A write in between
// changes the database and clears the cache, which is still empty.
func staleCache(mistake bool) error {
	var database, cached guarded[int] // 0 means that nothing is cached
	database.set(1)
	var key sync.Mutex // held by who changes the cache
	read := func() int {
		if v := cached.get(); v != 0 {
			return v
		}
		if !mistake {
			key.Lock()
			defer key.Unlock()
		}
		v := database.get()
		cached.set(v)
		return v
	}
	write := func(v int) {
		if !mistake {
			key.Lock()
			defer key.Unlock()
		}
		database.set(v)
		cached.set(0)
	}
	var wg sync.WaitGroup
	wg.Go(func() { read() })
	wg.Go(func() { write(2) })
	wg.Wait()
	if v := read(); v != 2 {
		return fmt.Errorf("the cache says %d, the database 2", v)
	}
	return nil
}

// All players are greeted by index. When one leaves, the next one moves into that place.
func leavingPlayer(mistake bool) error {
	var players guarded[[]string]
	players.set([]string{"ann", "bob", "cid"})
	greeted := make(map[string]bool)
	greetAll := func() {
		if mistake {
			for i := 0; i < len(players.get()); i++ {
				greeted[players.get()[i]] = true
			}
			return
		}
		for _, name := range players.get() {
			greeted[name] = true
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() { players.update(func(p *[]string) { *p = slices.Clone((*p)[1:]) }) }) // ann leaves
	greetAll()
	wg.Wait()
	if !greeted["bob"] {
		return errors.New("bob was not greeted")
	}
	return nil
}

// A function returns the list of players without copying it. Removing a player moves the elements
// under the reader.
func sharedElements(mistake bool) error {
	var players guarded[[]string]
	players.set([]string{"ann", "bob", "cid"})
	list := func() (names []string) {
		players.update(func(p *[]string) {
			names = *p
			if !mistake {
				names = slices.Clone(names)
			}
		})
		return names
	}
	var wg sync.WaitGroup
	wg.Go(func() { players.update(func(p *[]string) { *p = slices.Delete(*p, 0, 1) }) }) // ann leaves
	var greetings guarded[map[string]int]
	greetings.set(make(map[string]int))
	for _, name := range list() {
		greetings.update(func(g *map[string]int) { (*g)[name]++ })
	}
	wg.Wait()
	if n := greetings.get()["bob"]; n != 1 {
		return fmt.Errorf("bob was greeted %d times", n)
	}
	return nil
}

// A connection is closed when its last user returns it. A new user has looked it up, but is not
// counted yet.
func closedConnection(mistake bool) error {
	type connection struct {
		users int
		open  bool
	}
	var mu sync.Mutex
	var shared *connection
	get := func() *connection {
		mu.Lock()
		defer mu.Unlock()
		if shared == nil {
			shared = &connection{open: true}
		}
		c := shared
		if mistake { // lookup and count are functions of their own
			mu.Unlock()
			mu.Lock()
		}
		c.users++
		return c
	}
	put := func(c *connection) (open bool) {
		mu.Lock()
		defer mu.Unlock()
		open = c.open
		if c.users--; c.users == 0 {
			c.open, shared = false, nil
		}
		return open
	}
	var closed atomic.Bool
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			if !put(get()) {
				closed.Store(true)
			}
		})
	}
	wg.Wait()
	if closed.Load() {
		return errors.New("the connection is closed")
	}
	return nil
}

// A reader that finds no open file takes the write lock and opens it, without checking again.
func openedTwice(mistake bool) error {
	var mu sync.RWMutex
	table, opened := make(map[string]int), 0
	open := func(name string) int {
		mu.RLock()
		file, ok := table[name]
		mu.RUnlock()
		if ok {
			return file
		}
		mu.Lock()
		defer mu.Unlock()
		if file, ok := table[name]; ok && !mistake {
			return file
		}
		opened++
		table[name] = opened
		return opened
	}
	var wg sync.WaitGroup
	wg.Go(func() { open("log") })
	wg.Go(func() { open("log") })
	wg.Wait()
	if opened != 1 {
		return fmt.Errorf("%d files are open", opened)
	}
	return nil
}

// An audit reads two accounts one after the other. Money that is transferred in between is counted
// in both.
func audit(mistake bool) error {
	var first, second guarded[int]
	first.set(100)
	both := func(f func(first, second *int)) {
		first.update(func(a *int) { second.update(func(b *int) { f(a, b) }) })
	}
	var wg sync.WaitGroup
	wg.Go(func() { both(func(a, b *int) { *a, *b = *a-10, *b+10 }) })
	total := 0
	if mistake {
		total = first.get() + second.get()
	} else {
		both(func(a, b *int) { total = *a + *b })
	}
	wg.Wait()
	if total != 100 {
		return fmt.Errorf("there are %d of 100", total)
	}
	return nil
}

// The first user of a table fills it. The flag that spares others the work is set too early.
func readyTooSoon(mistake bool) error {
	var filling sync.Mutex
	var ready atomic.Bool
	var table guarded[[]string]
	fill := func() {
		filling.Lock()
		defer filling.Unlock()
		if ready.Load() {
			return
		}
		if mistake {
			ready.Store(true)
		}
		for _, code := range []string{"de", "fr", "no"} {
			table.update(func(t *[]string) { *t = append(*t, code) })
		}
		ready.Store(true)
	}
	var missing atomic.Bool
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			if !ready.Load() {
				fill()
			}
			if !slices.Contains(table.get(), "no") {
				missing.Store(true)
			}
		})
	}
	wg.Wait()
	if missing.Load() {
		return errors.New("no country has the code no")
	}
	return nil
}

// A consumer waits for a job. By the time it wakes up, another consumer has taken the job.
func lookOnce(mistake bool) error {
	var mu sync.Mutex
	filled := sync.NewCond(&mu)
	var queue []int
	take := func() {
		mu.Lock()
		defer mu.Unlock()
		for len(queue) == 0 {
			filled.Wait()
			if mistake {
				break
			}
		}
		queue = queue[1:]
	}
	var wg sync.WaitGroup
	for job := range 2 {
		wg.Go(take)
		wg.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			queue = append(queue, job)
			filled.Signal()
		})
	}
	wg.Wait()
	return nil
}
