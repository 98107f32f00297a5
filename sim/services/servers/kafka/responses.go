package main

import (
	"cmp"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// correct turns a response of kfake into what a client is told. It has the address of the client's listener,
// and no ID of a topic.
func correct(request kmsg.Request, response kmsg.Response, l listener) {
	switch r := response.(type) {
	case *kmsg.MetadataResponse:
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = l.host, l.port
		}
		for i, t := range r.Topics {
			r.Topics[i].TopicID = [16]byte{}
			slices.SortFunc(t.Partitions, func(a, b kmsg.MetadataResponseTopicPartition) int {
				return cmp.Compare(a.Partition, b.Partition)
			})
		}
	case *kmsg.FindCoordinatorResponse:
		r.Host, r.Port = l.host, l.port
		for i := range r.Coordinators {
			r.Coordinators[i].Host, r.Coordinators[i].Port = l.host, l.port
		}
	case *kmsg.DescribeClusterResponse:
		for i := range r.Brokers {
			r.Brokers[i].Host, r.Brokers[i].Port = l.host, l.port
		}
	case *kmsg.CreateTopicsResponse:
		for i := range r.Topics {
			r.Topics[i].TopicID = [16]byte{}
		}
	case *kmsg.OffsetFetchResponse:
		noOffsets(request.(*kmsg.OffsetFetchRequest), r)
	}
}

// noOffsets says that an unknown group has committed nothing.
func noOffsets(request *kmsg.OffsetFetchRequest, r *kmsg.OffsetFetchResponse) {
	if r.ErrorCode == kerr.GroupIDNotFound.Code || r.Version < 2 && len(r.Topics) == 0 {
		r.ErrorCode, r.Topics = 0, nil
		for _, asked := range request.Topics {
			t := kmsg.OffsetFetchResponseTopic{Topic: asked.Topic}
			for _, p := range asked.Partitions {
				none := kmsg.OffsetFetchResponseTopicPartition{Partition: p, Offset: -1, LeaderEpoch: -1}
				none.Metadata = new(string)
				t.Partitions = append(t.Partitions, none)
			}
			r.Topics = append(r.Topics, t)
		}
	}
	for i := range min(len(r.Groups), len(request.Groups)) {
		g := &r.Groups[i]
		if g.ErrorCode != kerr.GroupIDNotFound.Code {
			continue
		}
		g.ErrorCode, g.Topics = 0, nil
		for _, asked := range request.Groups[i].Topics {
			t := kmsg.OffsetFetchResponseGroupTopic{Topic: asked.Topic}
			for _, p := range asked.Partitions {
				none := kmsg.OffsetFetchResponseGroupTopicPartition{Partition: p, Offset: -1, LeaderEpoch: -1}
				none.Metadata = new(string)
				t.Partitions = append(t.Partitions, none)
			}
			g.Topics = append(g.Topics, t)
		}
	}
}
