// Package records has the log of a partition, and the batches of records in it.
//
// The formats are those of "Record Batch" and "Control Batches" in the chapter "Implementation" of Kafka's manual.
package records

import (
	"encoding/binary"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Batch is what a producer has sent for one partition, or the marker that ends a transaction. All replicas that
// have a batch share it.
type Batch struct {
	kmsg.RecordBatch
	// Number says when it was appended, compared with the other batches of the cluster.
	Number uint64
	// AcknowledgedBy names the broker that has told its producer that it is written, if any has.
	AcknowledgedBy string

	appended time.Time
	open     []Transaction // after this batch
	aborts   *Transaction  // nil unless it is the marker of an abort
}

// The bits of a batch's attributes.
const (
	compression   = 0x07
	logAppendTime = 0x08
	transactional = 0x10
	control       = 0x20
)

// The length of a batch counts from lengthFrom, and its checksum covers the bytes from checksumFrom.
const lengthFrom, checksumFrom, headerSize = 12, 21, 61

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Parse returns the batch of a producer, or why a broker refuses it (LogValidator.java).
func Parse(data []byte) (*Batch, *kerr.Error) {
	b := new(Batch)
	switch {
	case b.ReadFrom(data) != nil || int(b.Length) > len(data)-lengthFrom || b.Magic != 2:
		return nil, kerr.CorruptMessage
	case int(b.Length) < len(data)-lengthFrom: // a second batch follows
		return nil, kerr.InvalidRecord
	case b.CRC != int32(crc32.Checksum(data[checksumFrom:], castagnoli)), b.Attributes&compression > 4:
		return nil, kerr.CorruptMessage
	case b.FirstOffset != 0, b.Attributes&control != 0, b.NumRecords < 1, b.LastOffsetDelta != b.NumRecords-1,
		b.ProducerID >= 0 && b.FirstSequence < 0:
		return nil, kerr.InvalidRecord
	}
	return b, nil
}

// Marker returns the batch that ends a producer's transaction in a partition.
func Marker(producer int64, epoch int16, commit bool) *Batch {
	now := time.Now().UnixMilli()
	b := &Batch{RecordBatch: kmsg.RecordBatch{
		Magic: 2, Attributes: transactional | control, FirstTimestamp: now, MaxTimestamp: now,
		ProducerID: producer, ProducerEpoch: epoch, FirstSequence: -1,
	}}
	key := make([]byte, 4) // a version and a type
	if commit {
		key[3] = 1
	}
	b.setRecords([]kmsg.Record{{Key: key, Value: make([]byte, 6)}})
	return b
}

// End returns the offset after the batch's last one.
func (b *Batch) End() int64 { return b.FirstOffset + int64(b.LastOffsetDelta) + 1 }

// Size returns how many bytes the batch has.
func (b *Batch) Size() int { return lengthFrom + int(b.Length) }

// IsTransactional reports whether the batch is a part of a transaction.
func (b *Batch) IsTransactional() bool { return b.Attributes&transactional != 0 }

func (b *Batch) isMarker() bool { return b.Attributes&control != 0 }

// SetAppendTime gives all records the broker's time, in milliseconds, instead of the producer's.
func (b *Batch) SetAppendTime(now int64) {
	b.Attributes, b.MaxTimestamp = b.Attributes|logAppendTime, now
	b.seal()
}

// AppendTime returns what SetAppendTime has set, or -1.
func (b *Batch) AppendTime() int64 {
	if b.Attributes&logAppendTime == 0 {
		return -1
	}
	return b.MaxTimestamp
}

// HasKeys reports whether each record has a key.
func (b *Batch) HasKeys() bool {
	for _, r := range b.records() {
		if r.Key == nil {
			return false
		}
	}
	return true
}

// seal works out the length and the checksum.
func (b *Batch) seal() {
	b.Length = int32(headerSize - lengthFrom + len(b.Records))
	b.CRC = int32(crc32.Checksum(b.AppendTo(nil)[checksumFrom:], castagnoli))
}

// records returns the records of the batch, as far as they can be read.
func (b *Batch) records() (all []kmsg.Record) {
	data, _ := kgo.DefaultDecompressor().Decompress(b.Records, kgo.CompressionCodecType(b.Attributes&compression))
	for {
		length, n := binary.Varint(data)
		var r kmsg.Record
		if n <= 0 || length < 0 || length > int64(len(data)-n) || r.ReadFrom(data[:n+int(length)]) != nil {
			return all
		}
		all, data = append(all, r), data[n+int(length):]
	}
}

// setRecords replaces the records, without compression.
func (b *Batch) setRecords(all []kmsg.Record) {
	b.Attributes, b.NumRecords, b.Records = b.Attributes&^compression, int32(len(all)), nil
	for _, r := range all {
		r.Length = 0 // which takes one byte
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		b.Records = r.AppendTo(b.Records)
	}
	b.seal()
}

func (b *Batch) timeOf(r kmsg.Record) int64 {
	if t := b.AppendTime(); t >= 0 {
		return t
	}
	return b.FirstTimestamp + r.TimestampDelta64
}
