package scenario

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/footprint"
)

// Stores are all of a world's that can be read.
type Stores struct {
	inside  control.Serial
	ignored []string
	// primaries has the servers that have been read.
	primaries map[string]bool
	// expirers are the stores of the latest reading that leave out short-lived rows.
	expirers []control.Expirer
}

// NewStores returns the world's readable stores, except for the servers in ignored.
func NewStores(inside control.Serial, ignored []string) *Stores {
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
// unmistakable as a UUID, wherever the program copies it. Part is [serial.Script.Sequences].
func Offsets(part int) (next func() int) {
	const first, perSequence, perPart = 10_000, 600, 200
	offset := first + perPart*part
	return func() int {
		offset += perSequence
		return offset
	}
}

// Prepare gets each store ready that needs it; see [control.Preparer].
func (s *Stores) Prepare(offset func() int) error {
	return s.eachServer(func(_ string, store control.Store) error {
		if p, ok := store.(control.Preparer); ok {
			return p.Prepare(offset)
		}
		return nil
	})
}

// Track tells the stores that only changes matter from the next reading on; see [control.Tracker]. A server with standbys
// is always read in full, since another of its nodes may take over.
func (s *Stores) Track() {
	for _, stores := range s.inside.Stores() {
		if t, ok := stores[0].(control.Tracker); ok && len(stores) == 1 {
			t.Track()
		}
	}
}

// Disconnect closes the connections that the stores keep; see [control.Disconnecter].
func (s *Stores) Disconnect() {
	all := s.inside.Stores()
	for _, server := range slices.Sorted(maps.Keys(all)) {
		for _, store := range all[server] {
			if d, ok := store.(control.Disconnecter); ok {
				d.Disconnect()
			}
		}
	}
}

// Read returns the tables of all stores.
func (s *Stores) Read() (all state.State, _ error) {
	s.expirers = nil
	err := s.eachServer(func(server string, store control.Store) error {
		tables, err := store.Read()
		if err != nil {
			return err
		}
		for _, t := range tables {
			t.Server = server
		}
		all = append(all, tables...)
		if e, ok := store.(control.Expirer); ok {
			s.expirers = append(s.expirers, e)
		}
		return nil
	})
	return all, err
}

// ShortLived returns the rows that the latest reading has left out, and reports whether any store may have some.
func (s *Stores) ShortLived() (all []state.ShortLived, mayHaveAny bool) {
	for _, e := range s.expirers {
		all = append(all, e.ShortLived()...)
	}
	return all, s.expirers != nil
}

// Catalogs returns those of the servers that have one. It returns nil if any can't be read.
func (s *Stores) Catalogs() map[string]footprint.Catalog {
	all := make(map[string]footprint.Catalog)
	err := s.eachServer(func(server string, store control.Store) (err error) {
		if c, ok := store.(control.Cataloguer); ok {
			all[server], err = c.Catalog()
		}
		return err
	})
	if err != nil {
		return nil
	}
	return all
}

// Deadlocked returns a server that has broken a deadlock, or "".
func (s *Stores) Deadlocked() (name string, _ error) {
	err := s.eachServer(func(server string, store control.Store) error {
		breaker, ok := store.(control.DeadlockBreaker)
		if !ok {
			return nil
		}
		has, err := breaker.HasBrokenDeadlock()
		if has {
			name = server
		}
		return err
	})
	return name, err
}

// Lagging returns the columns of all stores whose sequences are behind their rows; see [control.Numberer].
func (s *Stores) Lagging() (columns []string, _ error) {
	err := s.eachServer(func(_ string, store control.Store) error {
		numberer, ok := store.(control.Numberer)
		if !ok {
			return nil
		}
		own, err := numberer.Lagging()
		columns = append(columns, own...)
		return err
	})
	return columns, err
}
