package records

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/kafka/internal/records/recordstest"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func batch(t *testing.T, header kmsg.RecordBatch, keys ...string) *Batch {
	b, err := Parse(recordstest.Batch(header, keys...))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestTransactionsFollowFromTheLog(t *testing.T) {
	of := func(producer int64) *Batch {
		return batch(t, kmsg.RecordBatch{ProducerID: producer, Attributes: transactional}, "a")
	}
	var l Log
	for _, b := range []*Batch{of(1), of(2), Marker(1, 0, false), Marker(2, 0, true)} {
		l = l.Append(b, 0)
	}
	for end, want := range map[int64]string{2: "0 []", 3: "1 [{1 0 0}]", 4: "4 [{1 0 0}]"} {
		if got := fmt.Sprint(l.Below(end).Stable(), l.Below(end).Aborted(0, end)); got != want {
			t.Errorf("below %d the stable offset and the aborts are %s; want %s", end, got, want)
		}
	}
	if got := l.Aborted(3, 4); got != nil {
		t.Errorf("after its marker a consumer is told of %v", got)
	}
}

func TestSequenceNumbers(t *testing.T) {
	of := func(epoch int16, sequence int32) *Batch {
		return batch(t, kmsg.RecordBatch{ProducerID: 1, ProducerEpoch: epoch, FirstSequence: sequence}, "a", "b")
	}
	var l Log
	for i := range int32(6) {
		l = l.Append(of(1, 2*i), 0)
	}
	for _, c := range []struct {
		log     Log
		batch   *Batch
		earlier *Batch
		err     *kerr.Error
	}{
		{l, of(1, 12), nil, nil},
		{l, of(1, 2), l[1], nil},
		{l, of(1, 0), nil, kerr.OutOfOrderSequenceNumber}, // it is too long ago
		{l, of(0, 12), nil, kerr.InvalidProducerEpoch},
		{l, of(2, 12), nil, kerr.OutOfOrderSequenceNumber},
		{l, of(2, 0), nil, nil},
		{l.Below(8), of(1, 12), nil, kerr.OutOfOrderSequenceNumber}, // a new leader lacks two batches
		{nil, of(1, 12), nil, nil},
	} {
		if earlier, err := c.log.Check(c.batch); earlier != c.earlier || err != c.err {
			t.Errorf("sequence %d of epoch %d gets %v and %v", c.batch.FirstSequence, c.batch.ProducerEpoch, earlier, err)
		}
	}
}

func TestCleaning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Log
		for _, key := range []string{"a", "b", "a", "b"} {
			l = l.Append(batch(t, kmsg.RecordBatch{ProducerID: -1, MaxTimestamp: time.Now().UnixMilli()}, key), 0)
			time.Sleep(time.Second)
		}
		r := Retention{Delete: true, Time: 2500, Bytes: -1, SegmentTime: 1 << 40, SegmentBytes: 1 << 40}
		if lazy, eager := l.Clean(0, r, false), l.Clean(0, r, true); lazy != 0 || eager != 2 {
			t.Errorf("one segment starts at %d, and many at %d; want 0 and 2", lazy, eager)
		}
		r.Delete, r.Compact, r.SegmentTime = false, true, 1
		var left []int32
		start := l.Clean(0, r, true)
		for _, b := range l {
			left = append(left, b.NumRecords)
		}
		if got := fmt.Sprint(start, left); got != "0 [0 1 1 1]" { // the last segment is still active
			t.Errorf("compaction leaves %s", got)
		}
	})
}

func FuzzParse(f *testing.F) {
	f.Add(recordstest.Batch(kmsg.RecordBatch{ProducerID: -1}, "a", "b"))
	f.Fuzz(func(t *testing.T, data []byte) {
		if b, err := Parse(data); err == nil {
			if b.HasKeys(); !bytes.Equal(b.AppendTo(nil), data) || b.Size() != len(data) {
				t.Errorf("%q becomes %q", data, b.AppendTo(nil))
			}
		}
	})
}
