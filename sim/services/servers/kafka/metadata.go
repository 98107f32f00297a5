package main

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// address returns where a client reaches a broker, if the client's broker knows that one to be alive. Each listener of
// a broker leads to those of the same name.
func (s *server) address(c client, m *cluster.Member) (listener, bool) {
	if slices.Contains(c.broker.View().Live, m) {
		for _, l := range s.members[slices.Index(s.cluster.Members, m)].Listeners {
			if l.Name == c.listener {
				return l, true
			}
		}
	}
	return listener{}, false
}

// metadata tells a client what its broker knows, which may be out of date. Each broker names itself as the controller,
// since all pass requests on to the real one (KIP-590).
func (s *server) metadata(c client, r *kmsg.MetadataRequest) (kmsg.Response, error) {
	response := r.ResponseKind().(*kmsg.MetadataResponse)
	response.ClusterID = &s.clusterID
	for _, m := range s.cluster.Members {
		if l, ok := s.address(c, m); ok {
			broker := kmsg.MetadataResponseBroker{NodeID: m.ID, Host: l.AdvertisedHost, Port: l.AdvertisedPort}
			if response.Brokers = append(response.Brokers, broker); m == c.broker {
				response.ControllerID = m.ID
			}
		}
	}
	if r.Topics == nil || r.Version == 0 && len(r.Topics) == 0 {
		for _, name := range slices.Sorted(maps.Keys(c.broker.View().Topics)) {
			response.Topics = append(response.Topics, s.describeTopic(c, &name))
		}
	}
	for _, t := range r.Topics {
		out := s.describeTopic(c, t.Topic)
		response.Topics = append(response.Topics, out)
		// The topic is made after the answer, which therefore has an error (AutoTopicCreationManager.scala).
		wanted := s.autoCreate && (r.Version < 4 || r.AllowAutoTopicCreation)
		if wanted && out.ErrorCode == kerr.UnknownTopicOrPartition.Code && s.cluster.Reaches(c.broker) {
			if _, err := s.record(c.broker, createTopic(*t.Topic, -1)); err != nil {
				return nil, err
			}
		}
	}
	return response, nil
}

func (s *server) describeTopic(c client, name *string) kmsg.MetadataResponseTopic {
	out, view := kmsg.NewMetadataResponseTopic(), c.broker.View()
	switch out.Topic = name; {
	case name == nil:
		out.ErrorCode = kerr.UnknownTopicID.Code
		return out
	case !isTopicName(*name):
		out.ErrorCode = kerr.InvalidTopicException.Code
	case view.Topics[*name] == nil:
		out.ErrorCode = kerr.UnknownTopicOrPartition.Code
	}
	for _, p := range view.Topics[*name] {
		state := view.States[p]
		one := kmsg.MetadataResponseTopicPartition{Partition: p.Index, Leader: -1, LeaderEpoch: state.Epoch}
		switch _, reached := s.address(c, state.Leader); {
		case state.Leader == nil || s.isMoving(p):
			one.ErrorCode = kerr.LeaderNotAvailable.Code
		case !reached:
			one.ErrorCode = kerr.ListenerNotFound.Code
		default:
			one.Leader = state.Leader.ID
		}
		for _, r := range p.Replicas {
			if one.Replicas = append(one.Replicas, r.On.ID); !slices.Contains(view.Live, r.On) {
				one.OfflineReplicas = append(one.OfflineReplicas, r.On.ID)
			}
		}
		for _, m := range state.ISR {
			one.ISR = append(one.ISR, m.ID)
		}
		out.Partitions = append(out.Partitions, one)
	}
	return out
}

func (s *server) describeCluster(c client, r *kmsg.DescribeClusterRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.DescribeClusterResponse)
	response.ClusterID, response.ControllerID = s.clusterID, c.broker.ID
	for _, m := range s.cluster.Members {
		if l, ok := s.address(c, m); ok {
			broker := kmsg.DescribeClusterResponseBroker{NodeID: m.ID, Host: l.AdvertisedHost, Port: l.AdvertisedPort}
			response.Brokers = append(response.Brokers, broker)
		}
	}
	return response
}

// electLeaders gives partitions to their preferred leaders, or holds unclean elections (KIP-460).
func (s *server) electLeaders(m *cluster.Member, r *kmsg.ElectLeadersRequest) kmsg.Response {
	response, all := r.ResponseKind().(*kmsg.ElectLeadersResponse), r.Topics == nil
	if all {
		for _, name := range slices.Sorted(maps.Keys(m.View().Topics)) {
			topic := kmsg.ElectLeadersRequestTopic{Topic: name}
			for _, p := range m.View().Topics[name] {
				topic.Partitions = append(topic.Partitions, p.Index)
			}
			r.Topics = append(r.Topics, topic)
		}
	}
	for _, t := range r.Topics {
		topic := kmsg.ElectLeadersResponseTopic{Topic: t.Topic}
		for _, index := range t.Partitions {
			if err := s.elect(m, t.Topic, index, r.ElectionType == 1); !all || err != kerr.ElectionNotNeeded {
				out := kmsg.ElectLeadersResponseTopicPartition{Partition: index, ErrorCode: code(err)}
				topic.Partitions = append(topic.Partitions, out)
			}
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

func (s *server) elect(m *cluster.Member, topic string, index int32, unclean bool) *kerr.Error {
	p := s.cluster.Metadata().Partition(topic, index)
	done := func() bool {
		leader := s.cluster.Metadata().States[p].Leader
		return leader == p.Preferred() || unclean && leader != nil
	}
	switch {
	case !s.cluster.Reaches(m):
		return kerr.NotController
	case p == nil:
		return kerr.UnknownTopicOrPartition
	case done():
		return kerr.ElectionNotNeeded
	case unclean:
		if s.cluster.ElectAny(m, p); !done() {
			return kerr.EligibleLeadersNotAvailable
		}
	default:
		if s.cluster.Move(m, map[*cluster.Partition]*cluster.Member{p: p.Preferred()}); !done() {
			return kerr.PreferredLeaderNotAvailable
		}
	}
	return nil
}
