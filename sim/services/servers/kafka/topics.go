package main

import (
	"cmp"
	"fmt"
	"log"
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A refusal is an error for a client, with a sentence for its user.
type refusal struct {
	err  *kerr.Error
	text string
}

// mostPartitions is how many one request can make (ReplicationControlManager.java).
const mostPartitions = 10000

// createTopics places the replicas of new topics. For kfake each partition has only one.
func (s *server) createTopics(m *cluster.Member, r *kmsg.CreateTopicsRequest) (kmsg.Response, error) {
	response := r.ResponseKind().(*kmsg.CreateTopicsResponse)
	for _, t := range r.Topics {
		placed, refused := s.placeTopic(t)
		if refused != nil {
			out := kmsg.NewCreateTopicsResponseTopic()
			out.Topic, out.ErrorCode, out.ErrorMessage = t.Topic, refused.err.Code, &refused.text
			response.Topics = append(response.Topics, out)
			continue
		}
		one := *r
		t.NumPartitions, t.ReplicationFactor, t.ReplicaAssignment = int32(len(placed)), 1, nil
		one.Topics = []kmsg.CreateTopicsRequestTopic{t}
		answer, err := s.ask(&one)
		if err != nil {
			return nil, err
		}
		out := answer.(*kmsg.CreateTopicsResponse).Topics[0]
		out.TopicID, out.ReplicationFactor = [16]byte{}, int16(len(placed[0]))
		if response.Topics = append(response.Topics, out); out.ErrorCode == 0 && !r.ValidateOnly {
			settings, err := s.settingsOf(t.Topic)
			if err != nil {
				return nil, err
			}
			s.cluster.Add(m, t.Topic, &settings, placed)
		}
	}
	return response, nil
}

// placeTopic returns the replicas of each partition of a new topic.
func (s *server) placeTopic(t kmsg.CreateTopicsRequestTopic) ([][]*cluster.Member, *refusal) {
	switch {
	case !isTopicName(t.Topic):
		return nil, &refusal{kerr.InvalidTopicException, fmt.Sprintf("%q is no name of a topic", t.Topic)}
	case s.cluster.Metadata().Topics[t.Topic] != nil:
		return nil, &refusal{kerr.TopicAlreadyExists, fmt.Sprintf("Topic '%s' already exists.", t.Topic)}
	}
	for _, c := range t.Configs {
		if err := s.checkSetting(kmsg.ConfigResourceTypeTopic, c.Name, c.Value); err != nil {
			return nil, &refusal{kerr.InvalidConfig, err.Error()}
		}
	}
	if len(t.ReplicaAssignment) == 0 {
		partitions, replicas := int(t.NumPartitions), int(t.ReplicationFactor)
		if partitions == -1 {
			partitions = s.partitions
		}
		if replicas == -1 {
			replicas = s.replicas
		}
		return s.place(t.Topic, partitions, replicas)
	}
	if t.NumPartitions != -1 || t.ReplicationFactor != -1 {
		return nil, &refusal{kerr.InvalidRequest, "a topic has both numbers and an assignment of replicas"}
	}
	ids := make([][]int32, len(t.ReplicaAssignment))
	for _, a := range t.ReplicaAssignment {
		if a.Partition >= 0 && int(a.Partition) < len(ids) {
			ids[a.Partition] = a.Replicas
		}
	}
	return s.assign(ids, len(ids[0]))
}

// place chooses the replicas of some new partitions.
func (s *server) place(topic string, partitions, replicas int) ([][]*cluster.Member, *refusal) {
	switch brokers := len(s.cluster.Brokers()); {
	case partitions < 1 || partitions > mostPartitions:
		return nil, &refusal{kerr.InvalidPartitions, fmt.Sprintf("%s can't get %d partitions", topic, partitions)}
	case replicas < 1:
		return nil, &refusal{kerr.InvalidReplicationFactor, fmt.Sprintf("%s can't have %d replicas", topic, replicas)}
	case replicas > brokers:
		text := fmt.Sprintf("the topic %s wants %d replicas, but the cluster has %d; "+
			"give services.Kafka the option services.Brokers(%[2]d), or add brokers to the compose file",
			topic, replicas, brokers)
		log.Print(text) // many clients drop the message
		return nil, &refusal{kerr.InvalidReplicationFactor, text}
	}
	return s.cluster.Place(partitions, replicas), nil
}

// assign returns the brokers that a client has chosen for some new partitions.
func (s *server) assign(ids [][]int32, replicas int) (placed [][]*cluster.Member, _ *refusal) {
	for _, list := range ids {
		var members []*cluster.Member
		for _, id := range list {
			for _, m := range s.cluster.Brokers() {
				if m.ID == id && !slices.Contains(members, m) {
					members = append(members, m)
				}
			}
		}
		if len(members) != len(list) || len(members) != cmp.Or(replicas, 1) {
			text := fmt.Sprintf("a partition has the replicas %v; want %d brokers of this cluster", list, replicas)
			return nil, &refusal{kerr.InvalidReplicaAssignment, text}
		}
		placed = append(placed, members)
	}
	return placed, nil
}

func (s *server) createPartitions(m *cluster.Member, r *kmsg.CreatePartitionsRequest) (kmsg.Response, error) {
	response := r.ResponseKind().(*kmsg.CreatePartitionsResponse)
	for _, t := range r.Topics {
		old, out := s.cluster.Metadata().Topics[t.Topic], kmsg.CreatePartitionsResponseTopic{Topic: t.Topic}
		if placed, refused := s.placeMore(old, t); refused != nil {
			out.ErrorCode, out.ErrorMessage = refused.err.Code, &refused.text
		} else if t.Assignment = nil; !r.ValidateOnly {
			if _, err := s.ask(&kmsg.CreatePartitionsRequest{Topics: []kmsg.CreatePartitionsRequestTopic{t}}); err != nil {
				return nil, err
			}
			s.cluster.Add(m, t.Topic, old[0].Settings, placed)
		}
		response.Topics = append(response.Topics, out)
	}
	return response, nil
}

// placeMore returns the replicas of the partitions that a topic gets besides its old ones.
func (s *server) placeMore(old []*cluster.Partition,
	t kmsg.CreatePartitionsRequestTopic) ([][]*cluster.Member, *refusal) {
	more := int(t.Count) - len(old)
	switch {
	case old == nil:
		return nil, &refusal{kerr.UnknownTopicOrPartition, "there is no topic " + t.Topic}
	case more < 1:
		return nil, &refusal{kerr.InvalidPartitions, fmt.Sprintf("%s has %d partitions already", t.Topic, len(old))}
	case len(t.Assignment) == 0:
		return s.place(t.Topic, more, len(old[0].Replicas))
	case len(t.Assignment) != more:
		return nil, &refusal{kerr.InvalidReplicaAssignment, fmt.Sprintf("want replicas for %d partitions", more)}
	}
	var ids [][]int32
	for _, a := range t.Assignment {
		ids = append(ids, a.Replicas)
	}
	return s.assign(ids, len(old[0].Replicas))
}

func (s *server) deleteTopics(m *cluster.Member, r *kmsg.DeleteTopicsRequest) (kmsg.Response, error) {
	response, err := s.ask(r)
	if err != nil {
		return nil, err
	}
	outs := response.(*kmsg.DeleteTopicsResponse).Topics
	for i, t := range outs {
		if outs[i].TopicID = [16]byte{}; t.ErrorCode == 0 {
			s.cluster.Delete(m, *t.Topic)
			s.forgetTopic(*t.Topic)
		}
	}
	return response, nil
}
