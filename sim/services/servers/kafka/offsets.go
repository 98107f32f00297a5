package main

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"
	"unicode/utf16"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file has the offsets of groups. It follows GroupCoordinator.scala and GroupMetadata.scala.

// A commit is a change of a group's offsets, as it is stored.
type commit struct {
	Group    string
	Producer int64 // whose transaction it waits for, or -1
	Offsets  []offset
	Removed  []place
}

// An offset says where a group is in a partition. Times are in milliseconds.
type offset struct {
	place
	At          int64
	LeaderEpoch int32
	Metadata    string
	Time        int64
	Expires     int64  // 0 unless an old client has chosen that
	number      uint64 // in the order of all commits
}

func newOffset(at place, position int64, leaderEpoch int32, metadata *string) offset {
	text := *cmp.Or(metadata, new(""))
	return offset{place: at, At: position, LeaderEpoch: leaderEpoch, Metadata: text, Time: time.Now().UnixMilli()}
}

// change has a group take a commit that is stored.
func (g *group) change(c commit) {
	for _, o := range c.Offsets {
		g.commits++
		if o.number = g.commits; c.Producer < 0 {
			g.offsets[o.place] = o
			continue
		}
		if g.pending[c.Producer] == nil {
			g.pending[c.Producer] = make(map[place]offset)
		}
		g.pending[c.Producer][o.place] = o
	}
	for _, at := range c.Removed {
		delete(g.offsets, at)
		for _, offsets := range g.pending {
			delete(offsets, at)
		}
	}
}

// settle ends the wait of a transaction's offsets. One that was committed later than these stays.
func (g *group) settle(producer int64, commit bool) {
	for at, o := range g.pending[producer] {
		if commit && g.offsets[at].number < o.number {
			g.offsets[at] = o
		}
	}
	delete(g.pending, producer)
}

func (g *group) isPending(at place) bool {
	for _, offsets := range g.pending {
		if _, ok := offsets[at]; ok {
			return true
		}
	}
	return false
}

// mayCommit returns why the members of a group forbid a commit, or nil (validateOffsetCommit).
func (g *group) mayCommit(id string, instance *string, generation int32, transactional bool) *kerr.Error {
	switch {
	case generation < 0 && g.state == empty:
		return nil
	case generation < 0 && id == "" && instance == nil && transactional:
		return nil
	}
	m, err := g.current(id, instance, generation)
	switch {
	case err != nil || transactional:
		return err
	case g.state == syncing:
		return kerr.RebalanceInProgress
	}
	g.renew(m)
	return nil
}

// admitOffset adds an offset to a commit, and returns the code for its partition. The refusal of the whole request may
// be nil.
func (s *server) admitOffset(m *cluster.Member, c *commit, o offset, refusal *kerr.Error) int16 {
	switch {
	case m.View().Partition(o.Topic, o.Partition) == nil:
		return kerr.UnknownTopicOrPartition.Code
	case refusal != nil:
		return refusal.Code
	case len(utf16.Encode([]rune(o.Metadata))) > s.maxMetadata: // Java counts so
		return kerr.OffsetMetadataTooLarge.Code
	}
	c.Offsets = append(c.Offsets, o)
	return 0
}

func (s *server) storeCommit(c commit) {
	if len(c.Offsets)+len(c.Removed) > 0 {
		s.store(fact{Commit: &c})
	}
}

func (s *server) commitOffsets(m *cluster.Member, r *kmsg.OffsetCommitRequest) kmsg.Response {
	err := s.coordinates(m, groupKey, r.Group, true)
	if err == nil && s.groups[r.Group] == nil && r.Generation >= 0 {
		err = kerr.IllegalGeneration
	} else if err == nil {
		err = s.group(r.Group).mayCommit(r.MemberID, r.InstanceID, r.Generation, false)
	}
	response, c := r.ResponseKind().(*kmsg.OffsetCommitResponse), commit{Group: r.Group, Producer: -1}
	for _, t := range r.Topics {
		topic := kmsg.OffsetCommitResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			o := newOffset(place{t.Topic, p.Partition}, p.Offset, p.LeaderEpoch, p.Metadata)
			if r.RetentionTimeMillis != -1 {
				o.Expires = o.Time + r.RetentionTimeMillis
			}
			topic.Partitions = append(topic.Partitions, kmsg.OffsetCommitResponseTopicPartition{
				Partition: p.Partition, ErrorCode: s.admitOffset(m, &c, o, err),
			})
		}
		response.Topics = append(response.Topics, topic)
	}
	s.storeCommit(c)
	return response
}

// commitInTransaction is commitOffsets for offsets that wait for the end of a transaction. Both the producer and the
// member have to be the present ones (KIP-447).
func (s *server) commitInTransaction(m *cluster.Member, r *kmsg.TxnOffsetCommitRequest) kmsg.Response {
	has := func(p *producer) bool { return slices.Contains(p.Groups, r.Group) }
	err := cmp.Or(
		s.serves(m, r.Group, true),
		s.verify(r.TransactionalID, instance{r.ProducerID, r.ProducerEpoch}, r.Version >= 4, has),
		s.group(r.Group).mayCommit(r.MemberID, r.InstanceID, r.Generation, true),
	)
	response, c := r.ResponseKind().(*kmsg.TxnOffsetCommitResponse), commit{Group: r.Group, Producer: r.ProducerID}
	for _, t := range r.Topics {
		topic := kmsg.TxnOffsetCommitResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			o := newOffset(place{t.Topic, p.Partition}, p.Offset, p.LeaderEpoch, p.Metadata)
			topic.Partitions = append(topic.Partitions, kmsg.TxnOffsetCommitResponseTopicPartition{
				Partition: p.Partition, ErrorCode: s.admitOffset(m, &c, o, err),
			})
		}
		response.Topics = append(response.Topics, topic)
	}
	s.storeCommit(c)
	return response
}

// fetchOffsets answers for one group before version 8, and for several from then on.
func (s *server) fetchOffsets(m *cluster.Member, r *kmsg.OffsetFetchRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.OffsetFetchResponse)
	if r.Version < 8 {
		response.Topics, response.ErrorCode = s.offsetsOf(m, r, r.Group, r.Topics)
	}
	for _, g := range r.Groups {
		var asked []kmsg.OffsetFetchRequestTopic
		if g.Topics != nil {
			asked = []kmsg.OffsetFetchRequestTopic{}
		}
		for _, t := range g.Topics {
			asked = append(asked, kmsg.OffsetFetchRequestTopic{Topic: t.Topic, Partitions: t.Partitions})
		}
		topics, errorCode := s.offsetsOf(m, r, g.Group, asked)
		out := kmsg.OffsetFetchResponseGroup{Group: g.Group, ErrorCode: errorCode}
		for _, t := range topics {
			topic := kmsg.OffsetFetchResponseGroupTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition(p))
			}
			out.Topics = append(out.Topics, topic)
		}
		response.Groups = append(response.Groups, out)
	}
	return response
}

// offsetsOf returns some offsets of a group, or all if nil are asked for.
func (s *server) offsetsOf(m *cluster.Member, r *kmsg.OffsetFetchRequest, name string,
	asked []kmsg.OffsetFetchRequestTopic) (topics []kmsg.OffsetFetchResponseTopic, errorCode int16) {
	g, err := s.group(name), s.coordinates(m, groupKey, name, false)
	if err != nil && r.Version >= 2 { // older ones have errors only for partitions
		return nil, err.Code
	}
	if asked == nil {
		for topic, indexes := range byTopic(slices.Collect(maps.Keys(g.offsets))) {
			asked = append(asked, kmsg.OffsetFetchRequestTopic{Topic: topic, Partitions: indexes})
		}
	}
	for _, t := range asked {
		topic := kmsg.OffsetFetchResponseTopic{Topic: t.Topic}
		for _, index := range t.Partitions {
			out := kmsg.OffsetFetchResponseTopicPartition{Partition: index, Offset: -1, LeaderEpoch: -1}
			out.Metadata = new("")
			switch o, ok := g.offsets[place{t.Topic, index}]; {
			case err != nil:
				out.ErrorCode = err.Code
			case r.RequireStable && g.isPending(place{t.Topic, index}):
				out.ErrorCode = kerr.UnstableOffsetCommit.Code
			case ok:
				out.Offset, out.LeaderEpoch, out.Metadata = o.At, o.LeaderEpoch, &o.Metadata
			}
			topic.Partitions = append(topic.Partitions, out)
		}
		topics = append(topics, topic)
	}
	return topics, 0
}

// byTopic yields the topics of some places in their order, each with its partitions.
func byTopic(places []place) iter.Seq2[string, []int32] {
	return func(yield func(string, []int32) bool) {
		var indexes []int32
		sorted := slices.SortedFunc(slices.Values(places), place.compare)
		for i, at := range sorted {
			if indexes = append(indexes, at.Partition); i+1 == len(sorted) || sorted[i+1].Topic != at.Topic {
				if !yield(at.Topic, indexes) {
					return
				}
				indexes = nil
			}
		}
	}
}

// deleteOffsets deletes those of topics that no member consumes (KIP-496).
func (s *server) deleteOffsets(m *cluster.Member, r *kmsg.OffsetDeleteRequest) kmsg.Response {
	response, g := r.ResponseKind().(*kmsg.OffsetDeleteResponse), s.groups[r.Group]
	err := s.serves(m, r.Group, true)
	if err == nil && g == nil {
		err = kerr.GroupIDNotFound
	} else if err == nil && g.state != empty && g.kind != consumers {
		err = kerr.NonEmptyGroup
	}
	if response.ErrorCode = code(err); err != nil {
		return response
	}
	c := commit{Group: r.Group}
	for _, t := range r.Topics {
		topic := kmsg.OffsetDeleteResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			out := kmsg.OffsetDeleteResponseTopicPartition{Partition: p.Partition}
			switch {
			case m.View().Partition(t.Topic, p.Partition) == nil:
				out.ErrorCode = kerr.UnknownTopicOrPartition.Code
			case g.consumes(t.Topic):
				out.ErrorCode = kerr.GroupSubscribedToTopic.Code
			default:
				c.Removed = append(c.Removed, place{t.Topic, p.Partition})
			}
			topic.Partitions = append(topic.Partitions, out)
		}
		response.Topics = append(response.Topics, topic)
	}
	s.storeCommit(c)
	return response
}

// consumers is the protocol type whose metadata name topics.
const consumers = "consumer"

// consumes reports whether a member of the group may be subscribed to a topic.
func (g *group) consumes(topic string) bool {
	return slices.ContainsFunc(g.members, func(m *member) bool {
		data, _ := m.metadata(g.protocol)
		if g.kind != consumers || len(data) < 2 {
			return true
		}
		var subscription kmsg.ConsumerMemberMetadata
		// Later versions only add fields, so Kafka reads each as version 0.
		err := subscription.ReadFrom(append([]byte{0, 0}, data[2:]...))
		return err != nil || slices.Contains(subscription.Topics, topic)
	})
}

// forgetTopic removes the offsets of a topic that is deleted, so that a new one with its name is read from the start.
func (s *server) forgetTopic(topic string) {
	for _, g := range s.groups {
		isOfTopic := func(at place, _ offset) bool { return at.Topic == topic }
		maps.DeleteFunc(g.offsets, isOfTopic)
		for _, offsets := range g.pending {
			maps.DeleteFunc(offsets, isOfTopic)
		}
	}
}
