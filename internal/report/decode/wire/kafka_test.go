package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// batch returns two records, packed in one of six ways.
func batch(first int64, way int) []byte {
	var data []byte
	for i := range int32(2) {
		r := kmsg.Record{OffsetDelta: i, Value: fmt.Append(nil, "v", first+int64(i))}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		data = r.AppendTo(data)
	}
	switch way {
	case 1:
		data = gzipped(data)
	case 2:
		data = snappy.Encode(nil, data)
	case 3:
		var b bytes.Buffer
		z := lz4.NewWriter(&b)
		check(z.Apply(lz4.BlockSizeOption(lz4.Block64Kb)))
		must(z.Write(data))
		check(z.Close())
		data = b.Bytes()
	case 4:
		data = must(zstd.NewWriter(nil)).EncodeAll(data, nil)
	case 5:
		data, way = xerial.Encode(nil, data), 2
	}
	b := kmsg.RecordBatch{FirstOffset: first, Magic: 2, Attributes: int16(way), NumRecords: 2, Records: data}
	b.Length = int32(len(b.AppendTo(nil)) - 12)
	return b.AppendTo(nil)
}

func sized(data []byte) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(data))), data...)
}

// exchange adds a request, and its answer unless that is nil.
func (s *sample) exchange(version int16, request kmsg.Request, response kmsg.Response) {
	id := int32(len(s.client))
	request.SetVersion(version)
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("c"))
	s.client = append(s.client, formatter.AppendRequest(nil, request, id)...)
	if response == nil {
		return
	}
	head := binary.BigEndian.AppendUint32(nil, uint32(id))
	if response.SetVersion(version); response.IsFlexible() {
		head = append(head, 0)
	}
	s.server = append(s.server, sized(response.AppendTo(head))...)
}

func kafkaSamples() (all []sample) {
	id, name := [16]byte{1}, "orders"
	var batches []byte
	for way := range 6 {
		batches = append(batches, batch(int64(2*way), way)...)
	}
	for _, v := range []struct{ sasl, produce, fetch, commit int16 }{{0, 3, 4, 2}, {1, 13, 17, 10}} {
		s := sample{name: fmt.Sprint("kafka ", v.produce), protocol: "kafka", want: `
> produce orders | produce orders/0 | v0 | v1
> produce orders | produce orders/0 @41..42 | v0 | v1 {orders/0 41 1} {orders/0 42 2}
< produce orders | OK
< fetch orders | fetch orders/0 @1..11 | v1 | v2 | v3 | v4 | v5 | v6 | v7 | v8 | v9 | v10 | v11`}
		for i := range 11 {
			s.want += fmt.Sprintf(" {orders/0 %d %d}", i+1, i)
		}
		s.want += `
> commit orders | commit orders/0 offset 12 {orders/0 12 -1}
<! commit orders | ILLEGAL_GENERATION`

		s.exchange(v.sasl, &kmsg.SASLHandshakeRequest{Mechanism: "PLAIN"}, &kmsg.SASLHandshakeResponse{})
		if login := []byte("\x00ann\x00" + secret); v.sasl == 0 {
			s.client, s.server = append(s.client, sized(login)...), append(s.server, sized(nil)...)
		} else {
			s.exchange(2, &kmsg.SASLAuthenticateRequest{SASLAuthBytes: login}, &kmsg.SASLAuthenticateResponse{})
		}
		s.exchange(12, &kmsg.MetadataRequest{}, &kmsg.MetadataResponse{
			Topics: []kmsg.MetadataResponseTopic{{Topic: &name, TopicID: id}},
		})
		produce := &kmsg.ProduceRequest{Topics: []kmsg.ProduceRequestTopic{{
			Topic: name, TopicID: id, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch(0, 0)}},
		}}}
		s.exchange(v.produce, produce, nil)
		s.exchange(v.produce, produce, &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{{
			Topic: name, TopicID: id, Partitions: []kmsg.ProduceResponseTopicPartition{{BaseOffset: 41}},
		}}})
		s.exchange(v.fetch, &kmsg.FetchRequest{}, &kmsg.FetchResponse{})
		s.exchange(v.fetch, &kmsg.FetchRequest{Topics: []kmsg.FetchRequestTopic{{
			Topic: name, TopicID: id, Partitions: []kmsg.FetchRequestTopicPartition{{FetchOffset: 1}},
		}}}, &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{
			Topic: name, TopicID: id,
			Partitions: []kmsg.FetchResponseTopicPartition{{RecordBatches: slices.Concat(batches, batches[:30])}},
		}}})
		s.exchange(v.commit, &kmsg.OffsetCommitRequest{Topics: []kmsg.OffsetCommitRequestTopic{{
			Topic: name, TopicID: id, Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 12}},
		}}}, &kmsg.OffsetCommitResponse{Topics: []kmsg.OffsetCommitResponseTopic{{
			Partitions: []kmsg.OffsetCommitResponseTopicPartition{{ErrorCode: kerr.IllegalGeneration.Code}},
		}}})
		all = append(all, s)
	}
	return all
}
