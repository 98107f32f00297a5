package scenario

import (
	"slices"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/state"
)

// A test's function State may show one server, and omit another. To tell, a run in which each
// message takes the same few milliseconds reads it whenever a program begins a write. What has
// changed since is due to the write before.

// A tracedWrite is a call to a server that can't be read.
type tracedWrite struct {
	server string
	at     time.Time
}

// trace sends an input, and returns the servers whose writes have changed what State returns.
func (f *follower) trace(input serial.Input) (shown []string) {
	const poll = time.Millisecond
	take, stop := f.inside.WatchWrites()
	defer stop()
	was, _ := f.Clients.State() // it has just been read
	var latest []tracedWrite
	look := func() {
		now, err := f.Clients.State()
		if err != nil {
			return
		}
		if slices.ContainsFunc(state.Diff(was, now), func(d *state.Delta) bool { return d.Changes != nil }) {
			for _, write := range latest {
				shown = append(shown, write.server)
			}
		}
		was = now
	}
	var sender sync.WaitGroup
	sender.Go(func() { f.send(1, input, nil) }) // State uses the first client
	for end := time.Now().Add(2 * f.settle); time.Now().Before(end); time.Sleep(poll) {
		began := time.Now()
		writes := take().Unseen
		if writes == nil {
			continue
		}
		look()
		hasArrived := func(write tracedWrite) bool { return began.Sub(write.at) > serial.SlowCall }
		latest = slices.DeleteFunc(latest, hasArrived)
		for _, write := range writes {
			latest = append(latest, tracedWrite{write.Store, began})
		}
	}
	sender.Wait()
	look()
	slices.Sort(shown)
	return slices.Compact(shown)
}
