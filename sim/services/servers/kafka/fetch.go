package main

import (
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const readCommitted = 1 // an isolation level

// fetch waits for enough bytes, or for an error (DelayedFetch.scala). It begins no session, as KIP-227 allows.
func (s *server) fetch(m *cluster.Member, r *kmsg.FetchRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.FetchResponse)
	if r.SessionID != 0 && r.SessionEpoch > 0 {
		response.ErrorCode = kerr.FetchSessionIDNotFound.Code
		return response
	}
	s.await(r.MaxWaitMillis, func() bool {
		size, failed := 0, false
		response.Topics = nil
		for _, t := range r.Topics {
			topic := kmsg.FetchResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				out := s.read(m, r, t.Topic, p, size)
				size, failed = size+len(out.RecordBatches), failed || out.ErrorCode != 0
				topic.Partitions = append(topic.Partitions, out)
			}
			response.Topics = append(response.Topics, topic)
		}
		return failed || size >= int(r.MinBytes)
	})
	return response
}

// read returns what a consumer gets of one partition, in a response that has so many bytes already. The first batch of
// a response may exceed the limits, so that a consumer never gets stuck (KIP-74).
func (s *server) read(m *cluster.Member, r *kmsg.FetchRequest, topic string, p kmsg.FetchRequestTopicPartition,
	size int) kmsg.FetchResponseTopicPartition {
	out := kmsg.NewFetchResponseTopicPartition()
	out.Partition, out.HighWatermark, out.RecordBatches = p.Partition, -1, []byte{}
	replica, err := s.leader(m, topic, p.Partition, p.CurrentLeaderEpoch)
	if err == nil && (p.FetchOffset < replica.Partition().Start || p.FetchOffset > replica.Log.End()) {
		err = kerr.OffsetOutOfRange
	}
	if err != nil {
		out.ErrorCode = err.Code
		return out
	}
	committed := replica.Committed()
	out.HighWatermark, out.LastStableOffset = committed.End(), committed.Stable()
	out.LogStartOffset = replica.Partition().Start
	room, end := min(int(p.PartitionMaxBytes), int(r.MaxBytes)-size), p.FetchOffset
	for _, b := range committed.Below(visibleEnd(replica, r.IsolationLevel)).From(p.FetchOffset) {
		if have := len(out.RecordBatches); have+b.Size() > room && have+size > 0 {
			break
		}
		if b.NumRecords > 0 { // compaction may have left none
			out.RecordBatches, end = b.AppendTo(out.RecordBatches), b.End()
		}
	}
	if r.IsolationLevel == readCommitted && end > p.FetchOffset {
		for _, t := range committed.Aborted(p.FetchOffset, end) {
			aborted := kmsg.FetchResponseTopicPartitionAbortedTransaction{ProducerID: t.Producer, FirstOffset: t.First}
			out.AbortedTransactions = append(out.AbortedTransactions, aborted)
		}
	}
	return out
}

// visibleEnd returns the offset up to which a consumer can read.
func visibleEnd(r *cluster.Replica, isolation int8) int64 {
	if isolation == readCommitted {
		return r.Committed().Stable()
	}
	return r.Committed().End()
}
