package main

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The values of acks.
const noAck, leaderAck, allAcks = 0, 1, -1

// A write is a batch in a leader's log whose producer waits for the answer.
type write struct {
	out     *kmsg.ProduceResponseTopicPartition
	replica *cluster.Replica
	epoch   int32
	batch   *records.Batch
}

// errUnheard closes the connection of a producer that wants no answer, so that it asks for metadata (KafkaApis.scala).
var errUnheard = errors.New("a write with acks=0 has failed")

// produce appends a batch to each partition by itself, so some may fail while others succeed.
func (s *server) produce(m *cluster.Member, r *kmsg.ProduceRequest) (kmsg.Response, error) {
	response := r.ResponseKind().(*kmsg.ProduceResponse)
	var writes []write
	failed := false
	for _, t := range r.Topics {
		outs := make([]kmsg.ProduceResponseTopicPartition, len(t.Partitions))
		response.Topics = append(response.Topics, kmsg.ProduceResponseTopic{Topic: t.Topic, Partitions: outs})
		for i, p := range t.Partitions {
			outs[i].Default()
			outs[i].Partition, outs[i].BaseOffset = p.Partition, -1
			w, err := s.write(m, r, t.Topic, p)
			if err != nil {
				outs[i].ErrorCode, failed = err.Code, true
				continue
			}
			w.out = &outs[i]
			writes = append(writes, w)
		}
	}
	switch r.Acks {
	case noAck:
		if failed {
			return nil, errUnheard
		}
		return nil, nil
	case leaderAck:
		for _, w := range writes {
			w.acknowledge()
		}
	case allAcks:
		if !s.has(produceTimeout, m) {
			s.await(r.TimeoutMillis, func() bool {
				writes = slices.DeleteFunc(writes, write.settle)
				return len(writes) == 0
			})
		}
		for _, w := range writes {
			w.out.ErrorCode = kerr.RequestTimedOut.Code
		}
	}
	return response, nil
}

// write appends one batch of a request, unless the log has it already (Partition.scala, appendRecordsToLeader).
func (s *server) write(m *cluster.Member, r *kmsg.ProduceRequest, topic string,
	p kmsg.ProduceRequestTopicPartition) (write, *kerr.Error) {
	replica, err := s.leader(m, topic, p.Partition, anyEpoch)
	switch {
	case r.Acks != noAck && r.Acks != leaderAck && r.Acks != allAcks:
		return write{}, kerr.InvalidRequiredAcks
	case err != nil:
		return write{}, err
	case s.turnsAway(m, replica.Partition()):
		return write{}, kerr.NotLeaderForPartition
	case r.Acks == allAcks && !replica.HasEnough():
		return write{}, kerr.NotEnoughReplicas
	}
	b, err := s.admit(replica, r, p.Records)
	if err != nil {
		return write{}, err
	}
	if !replica.Log.Forgets(b.ProducerID, s.producerIDs.looked, s.producerIDs.after) {
		if earlier, err := replica.Log.Check(b); earlier != nil || err != nil {
			return write{replica: replica, epoch: replica.Epoch, batch: earlier}, err
		}
	}
	if replica.Partition().Settings.AppendTime {
		b.SetAppendTime(time.Now().UnixMilli())
		p.Records = b.AppendTo(nil)
	}
	s.note(&kmsg.ProduceRequest{
		Version: r.Version,
		Topics:  []kmsg.ProduceRequestTopic{{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{p}}},
	})
	replica.Append(b)
	return write{replica: replica, epoch: replica.Epoch, batch: b}, nil
}

// admit returns the batch in some bytes, if the topic's settings and the producer's transaction allow it.
func (s *server) admit(replica *cluster.Replica, r *kmsg.ProduceRequest, data []byte) (*records.Batch, *kerr.Error) {
	b, err := records.Parse(data)
	switch p := replica.Partition(); {
	case err != nil:
		return nil, err
	case b.Size() > p.Settings.MaxMessage:
		return nil, kerr.MessageTooLarge
	case p.Settings.Compact && !b.HasKeys():
		return nil, kerr.InvalidRecord
	case b.IsTransactional():
		return b, s.verifyBatch(replica, r, b)
	}
	return b, nil
}

// settle answers a write with acks=all, and reports whether it could (Partition.scala, checkEnoughReplicasReachOffset).
func (w write) settle() bool {
	switch r := w.replica; {
	case r.Partition().LedBy(r.On) == nil || r.Epoch != w.epoch:
		w.out.ErrorCode = kerr.NotLeaderForPartition.Code
	case !r.HasEnough():
		w.out.ErrorCode = kerr.NotEnoughReplicasAfterAppend.Code
	case r.Committed().Has(w.batch):
		w.acknowledge()
	default:
		return false
	}
	return true
}

func (w write) acknowledge() {
	w.out.BaseOffset, w.out.LogAppendTime = w.batch.FirstOffset, w.batch.AppendTime()
	w.out.LogStartOffset, w.batch.AcknowledgedBy = w.replica.Partition().Start, w.replica.On.Name
}

// appendAgain appends the batch in an entry of the journal.
func (s *server) appendAgain(m *cluster.Member, r *kmsg.ProduceRequest) error {
	topic, p := r.Topics[0].Topic, r.Topics[0].Partitions[0]
	replica, err := s.leader(m, topic, p.Partition, anyEpoch)
	if err == nil {
		var b *records.Batch
		if b, err = records.Parse(p.Records); err == nil {
			replica.Append(b)
			return nil
		}
	}
	return fmt.Errorf("%s-%d: %w", topic, p.Partition, err)
}
