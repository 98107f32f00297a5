package database

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// This file tells a report of the failovers of a set, and of the commits that they have lost.

// A term is the time in which one member was the primary.
type term struct {
	*member
	byFailover bool         // it has taken over from the term before
	files      *hooks.Image // that it had in the end; nil while its node still has that disk
}

func (t *term) lastFiles() *hooks.Image {
	if t.files != nil {
		return t.files
	}
	return t.control().Snapshot()
}

// note sets the time of a step to now, in those failovers that lack it and that a function chooses.
func (s *set) note(step func(*trace.Failover) *time.Duration, chosen func(*trace.Failover) bool) {
	now := s.world.Elapsed()
	s.locked(func() {
		for i := range s.failovers {
			if f := &s.failovers[i]; *step(f) == 0 && chosen(f) {
				*step(f) = now
			}
		}
	})
}

func (s *set) History() trace.Replicated {
	return trace.Replicated{
		Name: s.Name(), Nodes: s.Members(), Failovers: s.failovers, Restarts: s.restarts,
	}
}

// changesOf returns what a member has committed as a primary, given the server's reader of logs. The world is over.
// Only durable servers keep a log through their terms.
func (s *set) changesOf(m *member, read func(*hooks.Image) []trace.ChangeLog) []trace.ChangeLog {
	if s.logs != nil || !s.Durable() {
		return s.logs[m]
	}
	s.logs = make(map[*member][]trace.ChangeLog)
	var all [][]trace.ChangeLog
	for _, t := range s.terms {
		all = append(all, read(t.lastFiles()))
	}
	earlier := make(map[commitID]bool)
	for i, t := range s.terms {
		var kept map[commitID]bool // by the next primary; nil if that is not known
		if i+1 < len(all) && s.terms[i+1].byFailover && isWhole(all[i+1]) {
			kept = commitsIn(all[i+1])
		}
		for _, log := range all[i] {
			// A log begins with the commits of the terms before.
			inherited := func(c trace.Commit) bool { return earlier[idOf(c)] }
			log.Commits = slices.DeleteFunc(slices.Clone(log.Commits), inherited)
			for j, c := range log.Commits {
				earlier[idOf(c)], log.Commits[j].Lost = true, kept != nil && !kept[idOf(c)]
			}
			s.logs[t.member] = append(s.logs[t.member], log)
		}
	}
	return s.logs[m]
}

// A commitID has the time too, since a new primary uses the ids of lost transactions again.
type commitID struct {
	id    string
	clock int64
}

func idOf(c trace.Commit) commitID { return commitID{c.ID, c.Clock.UnixNano()} }

func isWhole(logs []trace.ChangeLog) bool {
	return logs != nil && !slices.ContainsFunc(logs, func(l trace.ChangeLog) bool { return !l.Whole })
}

func commitsIn(logs []trace.ChangeLog) map[commitID]bool {
	all := make(map[commitID]bool)
	for _, log := range logs {
		for _, c := range log.Commits {
			all[idOf(c)] = true
		}
	}
	return all
}
