package main

import (
	"bytes"
	"testing"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/cluster"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// configOf returns the flags of a single broker that has the journal in a directory.
func configOf(t *testing.T, dir string, more ...string) config {
	const members = `[{"Broker":true,"Listeners":[{"AdvertisedHost":"outside","AdvertisedPort":"1"}]}]`
	usual := []string{"-log.dirs=" + dir, "-fsync=false", "-num.partitions=2", "-members=" + members}
	c, err := parseFlags(append(usual, more...))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// start returns a function that asks a new broker.
func start(t *testing.T, dir string, flags ...string) func(kmsg.Request) kmsg.Response {
	s, err := open(configOf(t, dir, flags...))
	if err != nil {
		t.Fatal(err)
	}
	return func(r kmsg.Request) kmsg.Response { return askBroker(t, s, s.cluster.Members[0], r) }
}

func askBroker(t *testing.T, s *server, m *cluster.Member, r kmsg.Request) kmsg.Response {
	frame, err := s.answer(client{broker: m}, encodeRequest(header{}, r))
	response := r.ResponseKind()
	if err == nil && response.IsFlexible() {
		frame = frame[1:]
	}
	if err == nil {
		err = response.ReadFrom(frame[8:])
	}
	if err != nil {
		t.Error(err)
	}
	return response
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
			Version: 2, Group: "g", Generation: generation, RetentionTimeMillis: -1,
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
