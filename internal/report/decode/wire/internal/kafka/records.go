package kafka

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/klauspost/compress/snappy/xerial"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

type record struct {
	offset int64
	kmsg.Record
}

// Bits of a batch's attributes.
const (
	compression = 7
	control     = 1 << 5 // it marks the end of a transaction
)

// records returns the records of some batches. The last batch of a fetch may be cut off.
func records(data []byte) (all []record) {
	for len(data) > 16 {
		body := frame(data, 8)
		var batch kmsg.RecordBatch
		if body == nil || batch.ReadFrom(data[:12+len(body)]) != nil || batch.Magic != 2 {
			break
		}
		if data = data[12+len(body):]; batch.Attributes&control != 0 {
			continue
		}
		for rest := unpack(batch.Records, batch.Attributes&compression); len(rest) > 0; {
			size, n := binary.Varint(rest)
			var r kmsg.Record
			if n <= 0 || size < 0 || size > int64(len(rest)-n) || r.ReadFrom(rest[:n+int(size)]) != nil {
				break
			}
			all, rest = append(all, record{batch.FirstOffset + int64(r.OffsetDelta), r}), rest[n+int(size):]
		}
	}
	return all
}

// unzstd has no error, since its options are valid.
var unzstd, _ = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(64<<20))

// unpack returns as much of compressed records as can be read.
func unpack(data []byte, codec int16) []byte {
	var from io.Reader
	var err error
	switch codec {
	case 0:
		return data
	case 1:
		from, err = gzip.NewReader(bytes.NewReader(data))
	case 2:
		plain, _ := xerial.DecodeCapped(make([]byte, 0, 32*len(data)), data) // Snappy packs to no less
		return plain
	case 3:
		from = lz4.NewReader(bytes.NewReader(data))
	case 4:
		from, err = unzstd, unzstd.Reset(bytes.NewReader(data))
	}
	if from == nil || err != nil {
		return nil
	}
	plain, _ := talk.Unpack(from, len(data))
	return plain
}

// show adds the records of a partition to a message, and returns where they are: "invoices/0 @41..43".
func show(m *talk.Message, log string, all []record, stored bool) string {
	for _, r := range all {
		text := talk.Show(r.Value)
		if len(r.Key) > 0 {
			text = talk.Show(r.Key) + ": " + text
		}
		if field := m.Add("record", text); stored {
			m.Positions = append(m.Positions, talk.Position{Log: log, Offset: r.offset, Field: field})
		}
		for _, h := range r.Headers {
			m.Add("header "+talk.Line(h.Key), talk.Show(h.Value))
		}
	}
	switch {
	case !stored || len(all) == 0:
		return log
	case len(all) == 1:
		return fmt.Sprintf("%s @%d", log, all[0].offset)
	}
	return fmt.Sprintf("%s @%d..%d", log, all[0].offset, all[len(all)-1].offset)
}
