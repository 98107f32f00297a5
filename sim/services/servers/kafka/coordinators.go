package main

import (
	"cmp"
	"hash/crc32"
	"log"
	"strconv"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The types of a coordinator's keys.
const groupKey, transactionKey = 0, 1

// addCoordinators makes the partitions that stand for __consumer_offsets and __transaction_state. As in Kafka, the
// leader of a key's partition is its coordinator.
func (s *server) addCoordinators() {
	brokers := len(s.cluster.Brokers())
	add := func(replicas, minISR int) []*cluster.Partition {
		return s.cluster.Add(nil, "", &cluster.Settings{MinISR: minISR}, s.cluster.Place(brokers, min(replicas, brokers)))
	}
	minISR, _ := strconv.Atoi(*s.usual["min.insync.replicas"])
	s.coordinators[groupKey] = add(s.groupReplicas, minISR)
	s.coordinators[transactionKey] = add(cmp.Or(s.txnReplicas, 3), s.txnMinISR)
}

func (s *server) partitionOf(kind int8, key string) *cluster.Partition {
	all := s.coordinators[kind]
	return all[crc32.ChecksumIEEE([]byte(key))%uint32(len(all))]
}

func (s *server) findCoordinator(c client, r *kmsg.FindCoordinatorRequest) kmsg.Response {
	find := func(key string) kmsg.FindCoordinatorResponseCoordinator {
		out := kmsg.FindCoordinatorResponseCoordinator{Key: key, NodeID: -1, Port: -1}
		if r.CoordinatorType != groupKey && r.CoordinatorType != transactionKey {
			out.ErrorCode = kerr.InvalidRequest.Code
			return out
		}
		if brokers := len(s.cluster.Brokers()); r.CoordinatorType == transactionKey && s.txnReplicas > brokers {
			log.Printf("%stransactions have no coordinator, since transaction.state.log.replication.factor is %d, "+
				"but the number of brokers is %d", notePrefix, s.txnReplicas, brokers)
			out.ErrorCode = kerr.CoordinatorNotAvailable.Code
			return out
		}
		m := c.broker.View().States[s.partitionOf(r.CoordinatorType, key)].Leader
		if l, ok := s.address(c, m); ok && !s.has(moveCoordinator, m) {
			out.NodeID, out.Host, out.Port = m.ID, l.AdvertisedHost, l.AdvertisedPort
		} else {
			out.ErrorCode = kerr.CoordinatorNotAvailable.Code
		}
		return out
	}
	response, one := r.ResponseKind().(*kmsg.FindCoordinatorResponse), find(r.CoordinatorKey)
	response.ErrorCode, response.NodeID, response.Host, response.Port = one.ErrorCode, one.NodeID, one.Host, one.Port
	for _, key := range r.CoordinatorKeys {
		response.Coordinators = append(response.Coordinators, find(key))
	}
	return response
}

// coordinates returns why a broker does not answer for a key, or nil. To write, it needs enough replicas
// (GroupMetadataManager.scala turns their lack into COORDINATOR_NOT_AVAILABLE).
func (s *server) coordinates(m *cluster.Member, kind int8, key string, writes bool) *kerr.Error {
	p := s.partitionOf(kind, key)
	switch r := p.LedBy(m); {
	case r == nil || s.has(moveCoordinator, m):
		return kerr.NotCoordinator
	case r != p.Leader() || writes && !r.HasEnough():
		return kerr.CoordinatorNotAvailable
	}
	return nil
}

// term returns a number that changes with a key's coordinator, and whether that one can hear its clients.
func (s *server) term(kind int8, key string) (epoch int32, hears bool) {
	r := s.partitionOf(kind, key).Leader()
	if r == nil {
		return -1, false
	}
	return r.Epoch, s.cluster.Runs(r.On) && !s.has(moveCoordinator, r.On)
}
