package main

import "github.com/twmb/franz-go/pkg/kmsg"

// changes reports whether a request can change what outlives a crash.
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

// change carries out a request that the broker does not refuse itself. The caller holds the lock.
func (b *broker) change(p pipe, h header, request kmsg.Request) (kmsg.Response, error) {
	if refusal := b.checkMembers(request); refusal != nil {
		return refusal, nil
	}
	switch r := request.(type) {
	case *kmsg.DeleteGroupsRequest:
		return b.deleteGroups(p, r)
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
	return b.record(p, h, request)
}

// record carries out a request, and adds it to the journal. The caller holds the lock.
func (b *broker) record(p pipe, h header, request kmsg.Request) (kmsg.Response, error) {
	response, err := b.apply(p, h, request)
	if err == nil {
		b.journal.Add(encodeRequest(header{}, request))
	}
	return response, err
}
