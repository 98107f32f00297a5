package main

import (
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// changes reports whether a request can change what outlives a crash.
func changes(key kmsg.Key) bool {
	switch key {
	case kmsg.DeleteRecords, kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions,
		kmsg.OffsetCommit, kmsg.OffsetDelete,
		kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn,
		kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.AlterReplicaLogDirs,
		kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials:
		return true
	}
	return false
}

// change carries out a request, unless a group or a transaction forbids it.
func (s *server) change(m *cluster.Member, request kmsg.Request) (kmsg.Response, error) {
	if r, ok := request.(*kmsg.InitProducerIDRequest); ok {
		return s.initProducer(m, r)
	}
	if refusal := s.checkMembers(request); refusal != nil {
		return s.ask(request, refuseAll(refusal))
	}
	return s.record(m, request)
}

// record carries out a request, and adds it to the journal.
func (s *server) record(m *cluster.Member, request kmsg.Request) (kmsg.Response, error) {
	response, err := s.apply(m, request)
	if err == nil {
		s.note(request)
	}
	return response, err
}

// note adds a request to the journal, if there is one.
func (s *server) note(request kmsg.Request) {
	if s.journal != nil {
		s.journal.Add(encodeRequest(header{}, request))
	}
}

// apply carries out a request of a broker's client.
func (s *server) apply(m *cluster.Member, request kmsg.Request) (kmsg.Response, error) {
	switch r := request.(type) {
	case *kmsg.CreateTopicsRequest:
		return s.createTopics(m, r)
	case *kmsg.CreatePartitionsRequest:
		return s.createPartitions(m, r)
	case *kmsg.DeleteTopicsRequest:
		return s.deleteTopics(m, r)
	case *kmsg.AlterConfigsRequest, *kmsg.IncrementalAlterConfigsRequest:
		return s.alterConfigs(request)
	case *kmsg.DeleteRecordsRequest:
		return s.deleteRecords(m, r), nil
	}
	return s.transact(request)
}

// repeat carries out an entry of the journal.
func (s *server) repeat(request kmsg.Request) error {
	m := s.cluster.Brokers()[0]
	if r, ok := request.(*kmsg.ProduceRequest); ok {
		return s.appendAgain(m, r)
	}
	_, err := s.apply(m, request)
	return err
}
