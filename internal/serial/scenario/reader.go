package scenario

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A reader is the part of a run that reads what has changed since its start.
type reader struct {
	stores *Stores
	// stored has the start of the stores. The results of GET requests have none, since even reading may fill a cache.
	stored, results *state.Tracker
	// aliases take the addresses of nodes and the numbers of replicas out of the data. They seldom vary between a few
	// references, but it never matters which replica has done the work.
	aliases map[string]string
	// shortLived is zero unless some store may have such rows.
	shortLived compare.WordLog
	// detours are the logins that the run has repeated.
	detours []state.Detour
}

// readStart reads the state from which changes count, and returns how long that took.
func (r *run) readStart() time.Duration {
	before := r.world.Elapsed()
	r.stores.Track()
	var start state.State
	var err error
	readable := r.repeat(func() bool {
		start, err = r.readStores()
		return err == nil
	})
	if !readable {
		r.refuse("even without faults, %v", err)
	}
	now := time.Now()
	r.aliases = make(map[string]string)
	kernel.Outside(func() { r.stored, r.results = state.NewTracker(start, now), state.NewTracker(nil, now) })
	r.stored.Whole = compare.Ignore(r.Ignore).Repeats
	r.stored.Aliases, r.results.Aliases = r.aliases, r.aliases
	return r.world.Elapsed() - before
}

// noteSkipped tells the comparison of times how far the steps have skipped ahead.
func (r *run) noteSkipped(steps []serial.Step) {
	r.stored.Skipped = serial.Skipped(steps)
	r.results.Skipped = r.stored.Skipped
}

// readStores reads the stores and the test's own state.
func (r *run) readStores() (state.State, error) {
	all, err := r.stores.Read()
	if err != nil {
		return nil, err
	}
	own, err := r.Clients.State()
	if err != nil {
		return nil, fmt.Errorf("the function State fails: %w", err)
	}
	all = append(all, own...)
	if rows, mayHaveAny := r.stores.ShortLived(); mayHaveAny {
		now := time.Now()
		kernel.Outside(func() { r.shortLived.Add(rows, all, now) })
	}
	return all, nil
}

// readChanges returns what has changed in the stores and in the test's own state.
func (r *run) readChanges() (state.Changes, error) {
	changes, err := r.readRawChanges()
	for _, detour := range slices.Backward(r.detours) {
		kernel.Outside(func() { changes = detour.Undo(changes) })
	}
	return changes, err
}

// readRawChanges includes what the detours have changed.
func (r *run) readRawChanges() (state.Changes, error) {
	s, err := r.readStores()
	if err != nil {
		return nil, err
	}
	return r.track(r.stored, s), nil
}

// readResults sends the test's GET requests.
func (r *run) readResults() state.Changes { return r.track(r.results, r.Clients.Get()) }

func (r *run) track(t *state.Tracker, s state.State) (changes state.Changes) {
	maps.Copy(r.aliases, r.inside.Aliases()) // a node may have had another address before
	now := time.Now()
	kernel.Outside(func() { changes = t.Changes(s, now) })
	return changes
}
