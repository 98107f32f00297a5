package main

import (
	"cmp"
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records/recordstest"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type asker = func(kmsg.Request) kmsg.Response

// withTopic makes the topic t, with one partition and one setting.
func withTopic(ask asker, name, value string) error {
	r := createTopic("t", 1)
	r.Topics[0].Configs = []kmsg.CreateTopicsRequestTopicConfig{{Name: name, Value: &value}}
	return kerr.ErrorForCode(ask(r).(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode)
}

func produce(ask asker, batch []byte) kmsg.ProduceResponseTopicPartition {
	topic := kmsg.ProduceRequestTopic{Topic: "t", Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}}
	r := &kmsg.ProduceRequest{Version: 7, Acks: allAcks, Topics: []kmsg.ProduceRequestTopic{topic}}
	return ask(r).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
}

func fetch(ask asker, offset int64) kmsg.FetchResponseTopicPartition {
	asked := []kmsg.FetchRequestTopicPartition{{FetchOffset: offset, PartitionMaxBytes: 1}}
	r := &kmsg.FetchRequest{Version: 5, Topics: []kmsg.FetchRequestTopic{{Topic: "t", Partitions: asked}}}
	return ask(r).(*kmsg.FetchResponse).Topics[0].Partitions[0]
}

func TestLogAppendTimeOutlivesARestart(t *testing.T) {
	dir := t.TempDir()
	ask, before := start(t, dir), time.Now().UnixMilli()
	if err := withTopic(ask, "message.timestamp.type", "LogAppendTime"); err != nil {
		t.Fatal(err)
	}
	stamp := produce(ask, recordstest.Batch(kmsg.RecordBatch{ProducerID: -1, MaxTimestamp: 5}, "a")).LogAppendTime
	var b kmsg.RecordBatch
	err := b.ReadFrom(fetch(start(t, dir), 0).RecordBatches)
	if err != nil || stamp < before || b.MaxTimestamp != stamp || b.Attributes&8 == 0 {
		t.Errorf("the producer is told %d, and a consumer gets %+v, with the error %v", stamp, b, err)
	}
}

func TestRefusedBatchesAreNotRepeated(t *testing.T) {
	dir := t.TempDir()
	ask := start(t, dir)
	if err := withTopic(ask, "max.message.bytes", "100"); err != nil {
		t.Fatal(err)
	}
	batch := func(sequence int32, key string) []byte {
		return recordstest.Batch(kmsg.RecordBatch{ProducerID: 7, FirstSequence: sequence}, key)
	}
	damaged := batch(1, "b")
	damaged[len(damaged)-2]++
	for i, c := range []struct {
		batch  []byte
		offset int64
		err    *kerr.Error
	}{
		{batch(0, "a"), 0, nil},
		{batch(2, "c"), -1, kerr.OutOfOrderSequenceNumber},
		{damaged, -1, kerr.CorruptMessage},
		{batch(1, fmt.Sprintf("%100d", 0)), -1, kerr.MessageTooLarge},
		{batch(1, "b"), 1, nil},
		{batch(0, "a"), 0, nil}, // a retry
	} {
		if got := produce(ask, c.batch); got.BaseOffset != c.offset || got.ErrorCode != code(c.err) {
			t.Errorf("batch %d gets %+v; want the offset %d and the error %v", i, got, c.offset, c.err)
		}
		ask = start(t, dir)
	}
	if got := fetch(ask, 3); got.ErrorCode != kerr.OffsetOutOfRange.Code || fetch(ask, 2).HighWatermark != 2 {
		t.Errorf("beyond the end of two records a consumer gets %+v", got)
	}
}

func TestTopicsThatAreRefused(t *testing.T) {
	ask := start(t, t.TempDir())
	three := createTopic("t", 1)
	three.Topics[0].ReplicationFactor = 3
	got := ask(three).(*kmsg.CreateTopicsResponse).Topics[0]
	if got.ErrorCode != kerr.InvalidReplicationFactor.Code || *cmp.Or(got.ErrorMessage, new("")) == "" {
		t.Errorf("three replicas on one broker get %+v", got)
	}
	if err := withTopic(ask, "retention.ms", "a week"); err != kerr.InvalidConfig {
		t.Errorf("a retention in words gets %v", err)
	}
}

func TestSettingsChangeWhileATopicRuns(t *testing.T) {
	ask, batch := start(t, t.TempDir()), recordstest.Batch(kmsg.RecordBatch{ProducerID: -1}, "a")
	ask(createTopic("t", 1))
	for _, c := range []struct {
		kind                  kmsg.ConfigResourceType
		resource, name, value string
		want                  *kerr.Error
	}{
		{kmsg.ConfigResourceTypeBroker, "3", "message.max.bytes", "10", kerr.MessageTooLarge},
		{kmsg.ConfigResourceTypeTopic, "t", "max.message.bytes", "1000", nil},
	} {
		resource := kmsg.IncrementalAlterConfigsRequestResource{
			ResourceType: c.kind, ResourceName: c.resource,
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: c.name, Value: &c.value}},
		}
		r := &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
		altered := ask(r).(*kmsg.IncrementalAlterConfigsResponse).Resources[0]
		if got := produce(ask, batch); got.ErrorCode != code(c.want) || altered.ResourceName != c.resource {
			t.Errorf("after %+v a batch gets %+v; want the error %v", altered, got, c.want)
		}
	}
}
