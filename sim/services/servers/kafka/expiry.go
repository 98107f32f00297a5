package main

import (
	"log"
	"maps"
	"slices"
	"time"
)

// An expiry says how long Kafka keeps something that is not used, and how often it looks. Times are in milliseconds.
type expiry struct {
	after, every int64
	looked       int64 // when it last did
}

// due reports whether Kafka would have looked since the last call. The fake needs no timer for that, since a client can
// only notice the outcome by a request.
func (e *expiry) due(now int64) bool {
	looks := (now - e.looked) / e.every
	e.looked += max(looks, 0) * e.every
	return looks > 0
}

// isOver reports whether something that was last used at some time had expired when Kafka last looked.
func (e *expiry) isOver(used int64) bool { return e.looked-used >= e.after }

// expire forgets the transactional IDs, offsets and groups that nobody has used for too long.
func (s *server) expire() {
	now := time.Now().UnixMilli()
	s.producerIDs.due(now) // a log asks for it with each batch
	if s.transactionalIDs.due(now) {
		for _, name := range slices.Sorted(maps.Keys(s.producers)) {
			if p := s.producers[name]; p.State != ongoing && !p.isEnding() && s.transactionalIDs.isOver(p.Updated) {
				log.Printf("the transactional ID %s has expired", name)
				s.update(transaction{Name: name, State: dead})
			}
		}
	}
	if s.offsets.due(now) {
		for _, name := range slices.Sorted(maps.Keys(s.groups)) {
			s.expireOffsets(s.groups[name])
		}
	}
}

// expireOffsets follows KIP-211, and removeExpiredOffsets in GroupMetadata.scala. The offsets of a topic stay as long
// as the group consumes it, and their time begins when the last member leaves.
func (s *server) expireOffsets(g *group) {
	c := commit{Group: g.name}
	for _, at := range slices.SortedFunc(maps.Keys(g.offsets), place.compare) {
		o := g.offsets[at]
		if g.state == empty && g.kind != "" {
			o.Time = g.stored.Time
		}
		over := o.Expires == 0 && s.offsets.isOver(o.Time) || o.Expires != 0 && o.Expires <= s.offsets.looked
		if over && (g.state == empty || g.state == stable && !g.consumes(at.Topic)) {
			log.Printf("the offset of the group %s in %s-%d has expired", g.name, at.Topic, at.Partition)
			c.Removed = append(c.Removed, at)
		}
	}
	s.storeCommit(c)
	if g.state == empty && len(g.offsets)+len(g.pending)+len(g.invited) == 0 && g.stored.Time <= s.offsets.looked {
		s.store(fact{Group: &storedGroup{Name: g.name, Dead: true}})
	}
}
