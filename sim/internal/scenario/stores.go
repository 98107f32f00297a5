package scenario

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// eachServer calls f for the nodes of each server, until one of them works and is no standby. It passes over
// a server that has always been the replica of another.
func (r *run) eachServer(f func(server string, s control.Store) error) error {
	all := r.inside.Stores()
	for _, server := range slices.Sorted(maps.Keys(all)) {
		if slices.Contains(r.Ignore, server) {
			continue
		}
		var failed error
		if r.primaries[server] {
			failed = errors.New("all of its nodes are standbys")
		}
		for _, store := range all[server] {
			err := f(server, store)
			if !errors.Is(err, control.ErrStandby) {
				failed = err
			}
			if err == nil {
				r.primaries[server] = true
				break
			}
		}
		if failed != nil {
			return fmt.Errorf("the data of %s can't be read: %w", server, failed)
		}
	}
	return nil
}

// prepareStores gives each sequence a range of its own, such as that from 10601 on. An id is then
// as unmistakable as a UUID, wherever the program copies it.
func (r *run) prepareStores(variation int) {
	const first, perSequence, perVariation = 10_000, 600, 200
	offset := first + perVariation*variation
	next := func() int {
		offset += perSequence
		return offset
	}
	if err := r.eachServer(func(_ string, s control.Store) error { return s.Prepare(next) }); err != nil {
		r.refuse("%v\nTo do without it, add its name to Serial.Ignore.", err)
	}
}

// stored reads the stores and the test's own state.
func (r *run) stored() (all state.State, _ error) {
	err := r.eachServer(func(server string, s control.Store) error {
		tables, err := s.Read()
		if err != nil {
			return err
		}
		for _, t := range tables {
			t.Server = server
		}
		all = append(all, tables...)
		return nil
	})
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
