package main

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/internal/injected"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
)

// The kinds of faults that a broker carries out. The page docs/faults.md says what they do.
const (
	moveLeader      = "move-leader"
	moveCoordinator = "move-coordinator"
	fewReplicas     = "few-replicas"
	produceTimeout  = "produce-timeout"
	partialProduce  = "partial-produce"
	retention       = "retention"
)

// catchUp does what faults and the time have asked for since the last request.
func (s *server) catchUp() {
	var ended []injected.Fault
	s.faults, ended = injected.Faults()
	due := time.Since(s.cleaned) >= milliseconds(s.cleanEvery)
	if due {
		s.cleaned = time.Now()
	}
	for _, m := range s.cluster.Members {
		hasEnded := func(kind string) bool { return slices.ContainsFunc(ended, is(kind, m)) }
		if hasEnded(moveLeader) {
			s.cluster.MoveFrom(m, func(p *cluster.Partition) bool { return p.Topic != "" })
		}
		if hasEnded(moveCoordinator) {
			s.cluster.MoveFrom(m, func(p *cluster.Partition) bool { return p.Topic == "" })
		}
		if eager := hasEnded(retention); eager || due {
			s.clean(m, eager)
		}
		switch {
		case s.has(fewReplicas, m):
			s.cluster.SetLag(m, cluster.OutOfSync)
		case s.has(moveLeader, m):
			s.cluster.SetLag(m, cluster.Behind)
		default:
			s.cluster.SetLag(m, cluster.NoLag)
		}
	}
	s.moveGroups()
	s.expire()
}

func is(kind string, m *cluster.Member) func(injected.Fault) bool {
	return func(f injected.Fault) bool { return f.Kind == kind && f.Node == m.Name }
}

// has reports whether a fault of a broker lasts.
func (s *server) has(kind string, m *cluster.Member) bool {
	return slices.ContainsFunc(s.faults, is(kind, m))
}

// isMoving reports whether a partition is between two leaders. That is all that moving the leader does to a partition
// without followers.
func (s *server) isMoving(p *cluster.Partition) bool {
	return len(p.Replicas) == 1 && s.has(moveLeader, p.Preferred())
}

// turnsAway reports whether a fault has a broker refuse the writes to a partition. Of the partitions that get writes
// while it lasts, it refuses the first, the third, and so on.
func (s *server) turnsAway(m *cluster.Member, p *cluster.Partition) bool {
	i := slices.IndexFunc(s.faults, is(partialProduce, m))
	if i < 0 {
		return false
	}
	fault := s.faults[i].Number
	if !slices.Contains(s.written[fault], p) {
		s.written[fault] = append(s.written[fault], p)
	}
	return slices.Index(s.written[fault], p)%2 == 0
}
