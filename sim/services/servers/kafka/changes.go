package main

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// changes reports whether a request can change what outlives a crash. The members of groups do not outlive
// it: they join again.
func changes(key kmsg.Key) bool {
	switch key {
	case kmsg.Produce, kmsg.DeleteRecords, kmsg.CreateTopics, kmsg.DeleteTopics, kmsg.CreatePartitions,
		kmsg.OffsetCommit, kmsg.OffsetDelete, kmsg.DeleteGroups,
		kmsg.InitProducerID, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.TxnOffsetCommit, kmsg.EndTxn,
		kmsg.AlterConfigs, kmsg.IncrementalAlterConfigs, kmsg.ElectLeaders, kmsg.AlterReplicaLogDirs,
		kmsg.CreateACLs, kmsg.DeleteACLs, kmsg.AlterClientQuotas, kmsg.AlterUserSCRAMCredentials:
		return true
	}
	return false
}

// change carries out a request, and adds it to the journal. The caller holds the lock.
func (b *broker) change(p pipe, h header, request kmsg.Request) (kmsg.Response, error) {
	switch r := request.(type) {
	case *kmsg.CreateTopicsRequest:
		for i, t := range r.Topics {
			if t.NumPartitions < 0 && len(t.ReplicaAssignment) == 0 {
				r.Topics[i].NumPartitions = int32(b.partitions)
			}
		}
	case *kmsg.InitProducerIDRequest:
		if r.TransactionalID == nil {
			return p.ask(h, r) // kfake learns such a producer from its first batch
		}
		if refusal := b.refuse(r); refusal != nil {
			response := r.ResponseKind().(*kmsg.InitProducerIDResponse)
			response.ErrorCode = refusal.Code
			return response, nil
		}
	}
	response, err := b.apply(p, h, request)
	if err == nil {
		b.journal.Add(encodeRequest(header{}, repeatable(request, response)))
	}
	return response, err
}

// repeatable returns a request that has the same effect when no group has members. It has only the parts
// that succeeded, and names no member.
func repeatable(request kmsg.Request, response kmsg.Response) kmsg.Request {
	type at struct {
		topic     string
		partition int32
	}
	done := make(map[at]bool)
	switch r := request.(type) {
	case *kmsg.OffsetCommitRequest:
		r.Generation, r.MemberID, r.InstanceID = -1, "", nil
		for _, t := range response.(*kmsg.OffsetCommitResponse).Topics {
			for _, p := range t.Partitions {
				done[at{t.Topic, p.Partition}] = p.ErrorCode == 0
			}
		}
		for i, t := range r.Topics {
			failed := func(p kmsg.OffsetCommitRequestTopicPartition) bool { return !done[at{t.Topic, p.Partition}] }
			r.Topics[i].Partitions = slices.DeleteFunc(t.Partitions, failed)
		}
	case *kmsg.TxnOffsetCommitRequest:
		r.Generation, r.MemberID, r.InstanceID = -1, "", nil
		for _, t := range response.(*kmsg.TxnOffsetCommitResponse).Topics {
			for _, p := range t.Partitions {
				done[at{t.Topic, p.Partition}] = p.ErrorCode == 0
			}
		}
		for i, t := range r.Topics {
			failed := func(p kmsg.TxnOffsetCommitRequestTopicPartition) bool { return !done[at{t.Topic, p.Partition}] }
			r.Topics[i].Partitions = slices.DeleteFunc(t.Partitions, failed)
		}
	case *kmsg.OffsetDeleteRequest:
		for _, t := range response.(*kmsg.OffsetDeleteResponse).Topics {
			for _, p := range t.Partitions {
				done[at{t.Topic, p.Partition}] = p.ErrorCode == 0
			}
		}
		for i, t := range r.Topics {
			failed := func(p kmsg.OffsetDeleteRequestTopicPartition) bool { return !done[at{t.Topic, p.Partition}] }
			r.Topics[i].Partitions = slices.DeleteFunc(t.Partitions, failed)
		}
	case *kmsg.DeleteGroupsRequest:
		r.Groups = nil
		for _, g := range response.(*kmsg.DeleteGroupsResponse).Groups {
			if g.ErrorCode == 0 {
				r.Groups = append(r.Groups, g.Group)
			}
		}
	}
	return request
}
