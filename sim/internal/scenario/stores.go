package scenario

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// Stores are all of a world's that can be read.
type Stores struct {
	inside  control.Serial[*sim.Node]
	ignored []string
	// primaries has the servers that have been read.
	primaries map[string]bool
}

// NewStores returns those of a world, apart from some servers.
func NewStores(inside control.Serial[*sim.Node], ignored []string) *Stores {
	return &Stores{inside: inside, ignored: ignored, primaries: make(map[string]bool)}
}

// eachServer calls f for the nodes of each server, until one of them works and is no standby. It passes over
// a server that has always been the replica of another.
func (s *Stores) eachServer(f func(server string, store control.Store) error) error {
	all := s.inside.Stores()
	for _, server := range slices.Sorted(maps.Keys(all)) {
		if slices.Contains(s.ignored, server) {
			continue
		}
		var failed error
		if s.primaries[server] {
			failed = errors.New("all of its nodes are standbys")
		}
		for _, store := range all[server] {
			err := f(server, store)
			if !errors.Is(err, control.ErrStandby) {
				failed = err
			}
			if err == nil {
				s.primaries[server] = true
				break
			}
		}
		if failed != nil {
			return fmt.Errorf("the data of %s can't be read: %w", server, failed)
		}
	}
	return nil
}

// Offsets gives each sequence a range of its own, such as that from 10601 on. An id is then as
// unmistakable as a UUID, wherever the program copies it.
func Offsets(variation int) (next func() int) {
	const first, perSequence, perVariation = 10_000, 600, 200
	offset := first + perVariation*variation
	return func() int {
		offset += perSequence
		return offset
	}
}

// Prepare calls that method of each store.
func (s *Stores) Prepare(offset func() int) error {
	return s.eachServer(func(_ string, store control.Store) error { return store.Prepare(offset) })
}

// Read returns the tables of all stores.
func (s *Stores) Read() (all state.State, _ error) {
	err := s.eachServer(func(server string, store control.Store) error {
		tables, err := store.Read()
		if err != nil {
			return err
		}
		for _, t := range tables {
			t.Server = server
		}
		all = append(all, tables...)
		return nil
	})
	return all, err
}

// stored reads the stores and the test's own state.
func (r *run) stored() (state.State, error) {
	all, err := r.stores.Read()
	if err != nil {
		return nil, err
	}
	own, err := r.Clients.State()
	if err != nil {
		return nil, fmt.Errorf("the function State fails: %w", err)
	}
	return r.withoutHosts(append(all, own...)), nil
}

// results sends the test's GET requests.
func (r *run) results() state.State { return r.withoutHosts(r.Clients.Get()) }

// withoutHosts takes the addresses of nodes and the numbers of replicas out of a state. They seldom
// vary between a few references, but it never matters which replica has done the work.
func (r *run) withoutHosts(s state.State) state.State {
	maps.Copy(r.aliases, r.inside.Aliases()) // a node may have had another address before
	kernel.Outside(func() { s.ReplaceHosts(r.aliases) })
	return s
}
