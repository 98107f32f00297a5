//go:build ignore

package raft

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	"github.com/terrella-go/terrella/sim"
)

// accept lets the world go on to diagnose when the workload has failed.
func accept(w *sim.World) {
	for _, property := range []string{
		"lost write", "replicas differ", "offset reused", "duplicate record", "wrong order", "read skips a record",
		"phantom value", "no recovery", "never succeeded",
	} {
		w.Accept(property, "several bugs break it, and diagnose tells them apart")
	}
}

// diagnose looks at servers whose workload has failed, and names what is wrong with them. Several bugs break the
// same properties, and this tells them apart. It finds nothing by itself.
func diagnose(w *sim.World, running *sync.Map, recovery time.Duration) {
	servers := make(map[string]*server)
	for _, name := range names {
		s, ok := running.Load(name)
		if !ok {
			return
		}
		servers[name] = s.(*server)
	}
	for i, a := range names {
		b := names[(i+1)%len(names)]
		if e := conflict(servers[a].store, servers[b].store); e != nil {
			w.Fatalf("two entries have one index and term: index %d and term %d, on %s and %s", e.Index, e.Term, a, b)
		}
	}
	const often = 3
	won := 0 // elections, in the time that the servers had to recover
	for _, name := range names {
		won += servers[name].wonSince(w.Elapsed() - recovery)
	}
	for _, name := range names {
		id := raft.ServerID(name)
		demoted := slices.ContainsFunc(names, func(other string) bool { return servers[other].demoted(id) })
		if won >= often && demoted && !servers[name].demoted(id) {
			w.Fatalf("leaders keep stepping down: %d were elected in %v without faults, "+
				"and %s does not know that it has no vote", won, recovery, name)
		}
	}
	const calm = 15 * time.Second
	before := make(map[string]int)
	for _, name := range names {
		before[name] = servers[name].restored()
	}
	time.Sleep(calm)
	for _, name := range names {
		if n := servers[name].restored() - before[name]; n >= often {
			w.Fatalf("a follower installs snapshots without end, %s: %s installs %d in %v without faults",
				servers[name].atSnapshot(), name, n, calm)
		}
	}
}

// conflict returns an entry of one log that differs from the other's entry of the same index and term, or nil.
func conflict(a, b raft.LogStore) *raft.Log {
	last, _ := a.LastIndex()
	for i := range last + 1 {
		var x, y raft.Log
		if a.GetLog(i, &x) == nil && b.GetLog(i, &y) == nil && x.Term == y.Term && !bytes.Equal(x.Data, y.Data) {
			return &x
		}
	}
	return nil
}

// atSnapshot says how the end of the log goes with the latest snapshot.
func (s *server) atSnapshot() string {
	stats := s.raft.Stats()
	number := func(name string) int {
		n, _ := strconv.Atoi(stats[name])
		return n
	}
	index, term := number("last_log_index"), number("last_log_term")
	upTo, of := number("last_snapshot_index"), number("last_snapshot_term")
	what := "although its log may fit them"
	if index >= upTo && term < of {
		what = "and keeps a log that contradicts them"
	}
	return fmt.Sprintf("%s (log to %d in term %d, snapshot to %d in term %d)", what, index, term, upTo, of)
}

func (s *server) restored() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.restores
}

// watchElections notes when the server becomes the leader.
func (s *server) watchElections(w *sim.World) {
	s.raft.RegisterObserver(raft.NewObserver(nil, false, func(o *raft.Observation) bool {
		if o.Data == raft.Leader {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.won = append(s.won, w.Elapsed())
		}
		return false
	}))
}

func (s *server) wonSince(at time.Duration) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, _ := slices.BinarySearch(s.won, at)
	return len(s.won) - i
}
