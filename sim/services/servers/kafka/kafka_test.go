package main

import (
	"bytes"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const hour = 3600000 // in milliseconds

// configOf returns the flags of a single broker that has the journal in a directory.
func configOf(t *testing.T, dir string) config {
	const members = `[{"Broker":true,"Listeners":[{"AdvertisedHost":"outside","AdvertisedPort":"1"}]}]`
	c, err := parseFlags([]string{
		"-log.dirs=" + dir, "-fsync=false", "-num.partitions=2", "-transaction.max.timeout.ms=3600000", "-members=" + members,
	})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// start returns a function that asks a new broker.
func start(t *testing.T, dir string) func(kmsg.Request) kmsg.Response {
	s, err := open(configOf(t, dir))
	if err != nil {
		t.Fatal(err)
	}
	return func(r kmsg.Request) kmsg.Response {
		t.Helper()
		frame, err := s.answer(client{broker: s.cluster.Members[0]}, encodeRequest(header{}, r))
		if err != nil {
			t.Fatal(err)
		}
		response := r.ResponseKind()
		if response.IsFlexible() {
			frame = frame[1:]
		}
		if err := response.ReadFrom(frame[8:]); err != nil {
			t.Fatal(err)
		}
		return response
	}
}

func TestRefusedCommitsAreNotRepeated(t *testing.T) {
	dir := t.TempDir()
	ask := start(t, dir)
	topics := &kmsg.MetadataRequest{Version: 1, Topics: []kmsg.MetadataRequestTopic{{Topic: new("t")}}}
	if m := ask(topics).(*kmsg.MetadataResponse); m.Topics[0].ErrorCode != kerr.UnknownTopicOrPartition.Code {
		t.Fatalf("the first answer about a new topic is %+v", m)
	}
	if m := ask(topics).(*kmsg.MetadataResponse); m.Brokers[0].Host != "outside" || len(m.Topics[0].Partitions) != 2 {
		t.Fatalf("the metadata are %+v", m)
	}
	commit := func(generation int32, offset int64) {
		partitions := []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset}}
		ask(&kmsg.OffsetCommitRequest{
			Version: 2, Group: "g", Generation: generation,
			Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: partitions}},
		})
	}
	commit(-1, 5)
	commit(3, 9) // there is no such generation

	ask = start(t, dir)
	for group, want := range map[string]int64{"g": 5, "unknown": -1} {
		for version := range int16(6) {
			asked := []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}
			request := &kmsg.OffsetFetchRequest{Version: version, Group: group, Topics: asked}
			r := ask(request).(*kmsg.OffsetFetchResponse)
			if p := r.Topics[0].Partitions[0]; p.Offset != want || p.ErrorCode != 0 {
				t.Errorf("the group %s has %+v; want the offset %d", group, r, want)
			}
		}
	}
	beat := ask(&kmsg.HeartbeatRequest{Group: "unknown", MemberID: "m"}).(*kmsg.HeartbeatResponse)
	if beat.ErrorCode != kerr.UnknownMemberID.Code {
		t.Errorf("a heartbeat gets %v", kerr.ErrorForCode(beat.ErrorCode))
	}
}

func TestOffsetsOfAnOpenTransactionAreNotStable(t *testing.T) {
	ask := start(t, t.TempDir())
	ask(createTopic("t", 1))
	p := ask(&kmsg.InitProducerIDRequest{TransactionalID: new("x"), TransactionTimeoutMillis: hour})
	id := p.(*kmsg.InitProducerIDResponse).ProducerID
	ask(&kmsg.AddOffsetsToTxnRequest{TransactionalID: "x", ProducerID: id, Group: "g"})
	topic := kmsg.TxnOffsetCommitRequestTopic{Topic: "t", Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{}}}
	ask(&kmsg.TxnOffsetCommitRequest{
		TransactionalID: "x", ProducerID: id, Group: "g", Topics: []kmsg.TxnOffsetCommitRequestTopic{topic},
	})
	asked := []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	r := ask(&kmsg.OffsetFetchRequest{Version: 7, Group: "g", Topics: asked, RequireStable: true})
	if got := r.(*kmsg.OffsetFetchResponse).Topics[0].Partitions[0]; got.ErrorCode != kerr.UnstableOffsetCommit.Code {
		t.Errorf("the offset is %+v", got)
	}
}

// The journal holds what is decoded and encoded, so that must be readable.
func FuzzDecodeRequest(f *testing.F) {
	f.Add(encodeRequest(header{}, createTopic("t", 1)))
	f.Add(encodeRequest(header{7, new("client")}, &kmsg.EndTxnRequest{Version: 4}))
	f.Fuzz(func(t *testing.T, frame []byte) {
		readFrame(bytes.NewReader(frame))
		if h, r, err := decodeRequest(frame); err == nil {
			if _, _, err := decodeRequest(encodeRequest(h, r)); err != nil {
				t.Error(err)
			}
		}
	})
}

func FuzzParseTopic(f *testing.F) {
	f.Add("orders:3:2:compact")
	f.Fuzz(func(t *testing.T, text string) {
		if r, err := parseTopic(text); err == nil && r.Topics[0].NumPartitions < 1 {
			t.Errorf("%q has no partitions", text)
		}
	})
}
