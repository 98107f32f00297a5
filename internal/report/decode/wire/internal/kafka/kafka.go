package kafka

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// Topics has the names of topics by their ids. Newer requests hold only the id, which a client has learnt on
// another connection.
type Topics map[[16]byte]string

// Learn notes the names that a connection tells.
func (t Topics) Learn(c *talk.Conn) {
	for x := range exchanges(c, func(k kmsg.Key) bool { return k == kmsg.Metadata }) {
		if r, ok := x.response.(*kmsg.MetadataResponse); ok {
			for _, topic := range r.Topics {
				if topic.Topic != nil {
					t[topic.TopicID] = *topic.Topic
				}
			}
		}
	}
}

func (t Topics) name(name string, id [16]byte) string {
	return talk.Line(cmp.Or(name, t[id], fmt.Sprintf("%x", id)))
}

// routine are the requests that only keep a client going.
var routine = []kmsg.Key{
	kmsg.ApiVersions, kmsg.Metadata, kmsg.FindCoordinator, kmsg.Heartbeat, kmsg.SASLHandshake, kmsg.SASLAuthenticate,
	kmsg.InitProducerID, kmsg.ListOffsets, kmsg.OffsetForLeaderEpoch, kmsg.SyncGroup, kmsg.ConsumerGroupHeartbeat,
	kmsg.GetTelemetrySubscriptions, kmsg.PushTelemetry, kmsg.AddPartitionsToTxn, kmsg.AddOffsetsToTxn, kmsg.Fetch,
}

// Decode finds the messages of a connection.
func (t Topics) Decode(c *talk.Conn) {
	for x := range exchanges(c, func(kmsg.Key) bool { return true }) {
		if x.request == nil || x.request.Key() == kmsg.SASLAuthenticate.Int16() ||
			x.request.Key() == kmsg.AlterUserSCRAMCredentials.Int16() {
			c.Hide(x.asked)
			c.Hide(x.answered)
		}
		if x.request == nil {
			c.Routine(x.asked, "SASLAuthenticate")
			continue
		}
		name := kmsg.NameForKey(x.request.Key())
		request := c.Say(x.asked, name, name)
		request.Routine = slices.Contains(routine, kmsg.Key(x.request.Key()))
		t.request(request, x)
		if x.response != nil {
			t.answer(c.Reply(request, x.answered, "OK"), x)
		}
	}
}

// A summary collects what a message is about.
type summary struct{ topics, places []string }

func (s *summary) add(topic, place string) {
	if len(s.topics) < 8 && !slices.Contains(s.topics, topic) {
		s.topics = append(s.topics, topic)
	}
	s.places = append(s.places, place)
}

func (s *summary) name(m *talk.Message, verb string) {
	slices.Sort(s.topics)
	m.Verb = talk.Line(verb + " " + strings.Join(s.topics, ", "))
	m.Text = talk.Line(verb + " " + strings.Join(s.places, ", "))
}

func logOf(topic string, partition int32) string { return fmt.Sprint(topic, "/", partition) }

func (t Topics) request(m *talk.Message, x exchange) {
	var s summary
	commit := func(topic string, partition int32, offset int64) {
		log := logOf(topic, partition)
		s.add(topic, fmt.Sprint(log, " offset ", offset))
		m.Positions = append(m.Positions, talk.Position{Log: log, Offset: offset, Field: -1})
	}
	switch r := x.request.(type) {
	case *kmsg.ProduceRequest:
		t.produce(m, r, x.response)
	case *kmsg.FetchRequest:
		m.Verb, m.Text = "fetch", "fetch"
	case *kmsg.OffsetCommitRequest:
		m.Add("group", r.Group)
		for _, topic := range r.Topics {
			for _, p := range topic.Partitions {
				commit(t.name(topic.Topic, topic.TopicID), p.Partition, p.Offset)
			}
		}
		s.name(m, "commit")
	case *kmsg.TxnOffsetCommitRequest:
		m.Add("group", r.Group)
		m.Add("transaction", r.TransactionalID)
		for _, topic := range r.Topics {
			for _, p := range topic.Partitions {
				commit(t.name(topic.Topic, topic.TopicID), p.Partition, p.Offset)
			}
		}
		s.name(m, "commit")
	case *kmsg.EndTxnRequest:
		m.Verb = map[bool]string{true: "commit transaction", false: "abort transaction"}[r.Commit]
		m.Text = m.Verb
		m.Add("transaction", r.TransactionalID)
	case *kmsg.JoinGroupRequest:
		m.Verb, m.Text = "join group", talk.Line("join group "+r.Group)
	case *kmsg.LeaveGroupRequest:
		m.Verb, m.Text = "leave group", talk.Line("leave group "+r.Group)
	}
}

// produce shows records with the offsets that the answer gives them.
func (t Topics) produce(m *talk.Message, r *kmsg.ProduceRequest, response kmsg.Response) {
	bases := make(map[string]int64)
	if answer, ok := response.(*kmsg.ProduceResponse); ok {
		for _, topic := range answer.Topics {
			for _, p := range topic.Partitions {
				if p.ErrorCode == 0 && p.BaseOffset >= 0 {
					bases[logOf(t.name(topic.Topic, topic.TopicID), p.Partition)] = p.BaseOffset
				}
			}
		}
	}
	if r.TransactionID != nil {
		m.Add("transaction", *r.TransactionID)
	}
	if r.Acks >= 0 { // all is the usual choice
		m.Add("acks", fmt.Sprint(r.Acks))
	}
	var s summary
	for _, topic := range r.Topics {
		name := t.name(topic.Topic, topic.TopicID)
		for _, p := range topic.Partitions {
			log, all := logOf(name, p.Partition), records(p.Records)
			base, stored := bases[log]
			for i := range all {
				all[i].offset = base + int64(i)
			}
			s.add(name, show(m, log, all, stored))
		}
	}
	s.name(m, "produce")
}

func (t Topics) answer(m *talk.Message, x exchange) {
	var s summary
	switch r := x.response.(type) {
	case *kmsg.FetchResponse:
		// A batch may begin before the offset that was asked for. Clients skip that part.
		from := make(map[string]int64)
		for _, topic := range x.request.(*kmsg.FetchRequest).Topics {
			for _, p := range topic.Partitions {
				from[logOf(t.name(topic.Topic, topic.TopicID), p.Partition)] = p.FetchOffset
			}
		}
		for _, topic := range r.Topics {
			name := t.name(topic.Topic, topic.TopicID)
			for _, p := range topic.Partitions {
				log := logOf(name, p.Partition)
				all := slices.DeleteFunc(records(p.RecordBatches), func(r record) bool { return r.offset < from[log] })
				if len(all) > 0 {
					s.add(name, show(m, log, all, true))
				}
			}
		}
		if m.Text = "no records"; len(s.places) > 0 {
			s.name(m, "fetch")
			m.Routine = false
			return
		}
	case *kmsg.ApiVersionsResponse:
		return
	case *kmsg.JoinGroupResponse:
		if r.ErrorCode == kerr.MemberIDRequired.Code { // the first step of each join
			m.Text = "member id " + talk.Line(r.MemberID)
			return
		}
	}
	if code := errorCode(reflect.ValueOf(x.response).Elem()); code != 0 {
		m.Fail(kerr.TypedErrorForCode(code).Message)
	}
}

// errorCode returns the first error in a response. All kinds of responses and their parts name it alike.
func errorCode(v reflect.Value) int16 {
	switch {
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for i := range v.Len() {
			if code := errorCode(v.Index(i)); code != 0 {
				return code
			}
		}
	case v.Kind() == reflect.Struct:
		if f := v.FieldByName("ErrorCode"); f.CanInt() && f.Int() != 0 {
			return int16(f.Int())
		}
		for i := range v.NumField() {
			if code := errorCode(v.Field(i)); code != 0 {
				return code
			}
		}
	}
	return 0
}
