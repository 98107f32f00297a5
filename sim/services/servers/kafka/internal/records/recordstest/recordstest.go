// Package recordstest writes batches as a producer does, for tests.
package recordstest

import (
	"hash/crc32"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Batch returns the bytes of a batch with this header, and a record for each key.
func Batch(b kmsg.RecordBatch, keys ...string) []byte {
	b.Magic, b.NumRecords, b.LastOffsetDelta = 2, int32(len(keys)), int32(len(keys))-1
	b.FirstTimestamp = b.MaxTimestamp
	for i, key := range keys {
		r := kmsg.Record{Key: []byte(key), OffsetDelta: int32(i)}
		r.Length = int32(len(r.AppendTo(nil)) - 1)
		b.Records = r.AppendTo(b.Records)
	}
	const lengthFrom, checksumFrom = 12, 21
	b.Length = int32(len(b.AppendTo(nil)) - lengthFrom)
	b.CRC = int32(crc32.Checksum(b.AppendTo(nil)[checksumFrom:], crc32.MakeTable(crc32.Castagnoli)))
	return b.AppendTo(nil)
}
