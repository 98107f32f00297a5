package main

import (
	"maps"
	"slices"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// anyEpoch is the leader epoch of a client that knows none.
const anyEpoch = -1

// leader returns the replica with which a broker serves a partition. A client and the broker have to agree on the
// leader's epoch (KIP-320).
func (s *server) leader(m *cluster.Member, topic string, index, epoch int32) (*cluster.Replica, *kerr.Error) {
	p := m.View().Partition(topic, index)
	if p == nil {
		return nil, kerr.UnknownTopicOrPartition
	}
	switch known := m.View().States[p].Epoch; {
	case epoch > known:
		return nil, kerr.UnknownLeaderEpoch
	case epoch < known && epoch != anyEpoch:
		return nil, kerr.FencedLeaderEpoch
	case p.LedBy(m) == nil || s.isMoving(p):
		return nil, kerr.NotLeaderForPartition
	}
	return p.LedBy(m), nil
}

// The timestamps by which ListOffsets asks for other things.
const latest, earliest, newestRecord = -1, -2, -3

func (s *server) listOffsets(m *cluster.Member, r *kmsg.ListOffsetsRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.ListOffsetsResponse)
	for _, t := range r.Topics {
		topic := kmsg.ListOffsetsResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			out := kmsg.NewListOffsetsResponseTopicPartition()
			replica, err := s.leader(m, t.Topic, p.Partition, p.CurrentLeaderEpoch)
			if err == nil {
				err = findOffset(replica, r, p.Timestamp, &out)
			}
			out.Partition, out.ErrorCode = p.Partition, code(err)
			topic.Partitions = append(topic.Partitions, out)
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

// findOffset fills in the offset for a timestamp. A new leader names no end until its high watermark has caught up,
// since the end must never go back (KIP-207).
func findOffset(r *cluster.Replica, request *kmsg.ListOffsetsRequest, timestamp int64,
	out *kmsg.ListOffsetsResponseTopicPartition) *kerr.Error {
	start, visible := r.Partition().Start, r.Log.Below(visibleEnd(r, request.IsolationLevel))
	switch timestamp {
	case earliest:
		out.Offset = start
	case latest:
		out.Offset = max(start, visible.End())
	case newestRecord:
		for _, b := range visible.From(start) {
			timestamp = max(timestamp, b.MaxTimestamp)
		}
		fallthrough
	default:
		out.Offset, out.Timestamp = visible.FindTime(start, timestamp)
	}
	switch behind := r.Committed().End() < r.EpochStart && (timestamp == latest || out.Offset < 0); {
	case behind && request.Version < 5:
		return kerr.LeaderNotAvailable
	case behind:
		return kerr.OffsetNotAvailable
	case out.Offset >= 0:
		out.OldStyleOffsets, out.LeaderEpoch = []int64{out.Offset}, r.Epoch
		if later := visible.From(out.Offset); len(later) > 0 {
			out.LeaderEpoch = later[0].PartitionLeaderEpoch
		}
	}
	return nil
}

// endsOfEpochs lets a consumer find out whether the log was cut off below its position (KIP-320).
func (s *server) endsOfEpochs(m *cluster.Member, r *kmsg.OffsetForLeaderEpochRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.OffsetForLeaderEpochResponse)
	for _, t := range r.Topics {
		topic := kmsg.OffsetForLeaderEpochResponseTopic{Topic: t.Topic}
		for _, p := range t.Partitions {
			out := kmsg.NewOffsetForLeaderEpochResponseTopicPartition()
			replica, err := s.leader(m, t.Topic, p.Partition, p.CurrentLeaderEpoch)
			switch out.Partition, out.ErrorCode = p.Partition, code(err); {
			case err != nil || p.LeaderEpoch < 0 || p.LeaderEpoch > replica.Epoch:
			case p.LeaderEpoch == replica.Epoch:
				out.LeaderEpoch, out.EndOffset = replica.Epoch, replica.Log.End()
			default:
				out.LeaderEpoch, out.EndOffset = replica.Log.EndOfEpoch(p.LeaderEpoch)
			}
			topic.Partitions = append(topic.Partitions, out)
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

// deleteRecords moves the starts of logs (KIP-107).
func (s *server) deleteRecords(m *cluster.Member, r *kmsg.DeleteRecordsRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.DeleteRecordsResponse)
	for _, t := range r.Topics {
		topic := kmsg.DeleteRecordsResponseTopic{Topic: t.Topic}
		for i, asked := range t.Partitions {
			start, err := s.moveStart(m, t.Topic, asked)
			out := kmsg.DeleteRecordsResponseTopicPartition{Partition: asked.Partition, LowWatermark: start}
			if out.ErrorCode = code(err); err != nil {
				t.Partitions[i].Offset = 0 // so that the journal's copy does nothing either
			}
			topic.Partitions = append(topic.Partitions, out)
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

func (s *server) moveStart(m *cluster.Member, topic string,
	asked kmsg.DeleteRecordsRequestTopicPartition) (int64, *kerr.Error) {
	r, err := s.leader(m, topic, asked.Partition, anyEpoch)
	if err != nil {
		return -1, err
	}
	p, end := r.Partition(), r.Committed().End()
	switch {
	case !p.Settings.Delete:
		return -1, kerr.PolicyViolation
	case asked.Offset == latest:
		asked.Offset = end
	case asked.Offset < 0 || asked.Offset > end:
		return -1, kerr.OffsetOutOfRange
	}
	p.Start = max(p.Start, asked.Offset)
	return p.Start, nil
}

// clean has retention and compaction work on a broker. The journal notes what retention has removed.
func (s *server) clean(m *cluster.Member, eager bool) {
	for _, p := range s.cluster.Clean(m, eager) {
		start := []kmsg.DeleteRecordsRequestTopicPartition{{Partition: p.Index, Offset: p.Start}}
		s.note(&kmsg.DeleteRecordsRequest{Topics: []kmsg.DeleteRecordsRequestTopic{{Topic: p.Topic, Partitions: start}}})
	}
}

// describeProducers lists the producers that have written to partitions (KIP-664).
func (s *server) describeProducers(m *cluster.Member, r *kmsg.DescribeProducersRequest) kmsg.Response {
	response := r.ResponseKind().(*kmsg.DescribeProducersResponse)
	for _, t := range r.Topics {
		topic := kmsg.DescribeProducersResponseTopic{Topic: t.Topic}
		for _, index := range t.Partitions {
			replica, err := s.leader(m, t.Topic, index, anyEpoch)
			out := kmsg.DescribeProducersResponseTopicPartition{Partition: index, ErrorCode: code(err)}
			if err == nil {
				out.ActiveProducers = replica.Log.Producers()
			}
			topic.Partitions = append(topic.Partitions, out)
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

// describeLogDirs gives the sizes of a broker's replicas.
func (s *server) describeLogDirs(m *cluster.Member, r *kmsg.DescribeLogDirsRequest) kmsg.Response {
	dir := kmsg.NewDescribeLogDirsResponseDir()
	dir.Dir = s.dir
	for _, name := range slices.Sorted(maps.Keys(m.View().Topics)) {
		topic := kmsg.DescribeLogDirsResponseDirTopic{Topic: name}
		for _, p := range m.View().Topics[name] {
			asks := func(t kmsg.DescribeLogDirsRequestTopic) bool {
				return t.Topic == name && slices.Contains(t.Partitions, p.Index)
			}
			if replica := p.ReplicaOn(m); replica != nil && (r.Topics == nil || slices.ContainsFunc(r.Topics, asks)) {
				out := kmsg.DescribeLogDirsResponseDirTopicPartition{Partition: p.Index, Size: replica.Log.Size(p.Start)}
				topic.Partitions = append(topic.Partitions, out)
			}
		}
		if topic.Partitions != nil {
			dir.Topics = append(dir.Topics, topic)
		}
	}
	response := r.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	response.Dirs = append(response.Dirs, dir)
	return response
}
