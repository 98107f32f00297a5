package postgres

import (
	"bytes"
	"hash/crc32"
	"io"
	"slices"
	"testing"
)

// A logWriter lays records out as a server does, in a log of one segment.
type logWriter struct {
	data     []byte
	at, last position
}

func newLogWriter() *logWriter {
	w := &logWriter{data: make([]byte, segmentSize), at: segmentSize}
	for at := 0; at < segmentSize; at += pageSize {
		little.PutUint64(w.data[at+8:], uint64(segmentSize+at))
	}
	return w
}

// add appends a record of some size. It is a commit unless its transaction is 0.
func (w *logWriter) add(transaction uint32, size int) {
	record := make([]byte, size)
	little.PutUint32(record, uint32(size))
	little.PutUint32(record[4:], transaction)
	little.PutUint64(record[8:], uint64(w.last))
	if transaction != 0 {
		record[17] = 1
	}
	little.PutUint32(record[20:], crc32.Checksum(slices.Concat(record[recordHeader:], record[:20]), castagnoli))
	w.at = skipHeader(w.at)
	w.last = w.at
	for _, b := range record {
		if w.at%pageSize == 0 {
			w.data[w.at%segmentSize+2] = 1 // the page continues a record
		}
		w.at = skipHeader(w.at)
		w.data[w.at%segmentSize] = b
		w.at++
	}
	w.at = (w.at + 7) &^ 7
}

// sampleLog has a checkpoint and three commits, of which the second spans three pages.
func sampleLog() []byte {
	w := newLogWriter()
	w.add(0, 100)
	w.add(7, 34)
	w.add(0, 500)
	w.add(9, 2*pageSize)
	w.add(8, 34)
	return w.data
}

func scanned(data []byte) (w *wal, transactions []uint32) {
	w = &wal{segments: map[position]file{segmentSize: {data: data}}, begin: segmentSize}
	w.scan()
	for _, c := range w.commits {
		transactions = append(transactions, c.id)
	}
	return w, transactions
}

func TestLogEndsAtItsFirstDamagedRecord(t *testing.T) {
	data := sampleLog()
	if _, got := scanned(data); !slices.Equal(got, []uint32{0, 7, 9, 8}) {
		t.Errorf("the whole log has the commits %v", got)
	}
	data[pageSize+100]++
	if _, got := scanned(data); !slices.Equal(got, []uint32{0, 7}) {
		t.Errorf("with a torn page, the log has the commits %v", got)
	}
}

func FuzzLog(f *testing.F) {
	f.Add(uint16(longHeader), []byte{0xff, 0xff, 0xff, 0xff})
	f.Add(uint16(pageSize+2), []byte{8}) // the server has given a record up
	sample := sampleLog()
	f.Fuzz(func(t *testing.T, at uint16, damage []byte) {
		data := slices.Clone(sample)
		copy(data[at:], damage)
		w, _ := scanned(data)
		for _, c := range w.commits[min(1, len(w.commits)):] {
			piece, offset := w.longestPiece(c)
			if c.end > w.end || piece == nil || !bytes.HasPrefix(data[offset:], piece) {
				t.Errorf("the commit %+v has %d bytes at %d, in a log that ends at %v", c, len(piece), offset, w.end)
			}
		}
		w.dropLocks()
		w.firstRecord(segmentSize + position(at))
		segmentAt(".", string(damage))
		readControl(damage)
		timelinesOf("00000002.history", string(damage))
	})
}

func FuzzSession(f *testing.F) {
	f.Add([]byte("T\x00\x00\x00\x1a\x00\x01a\x00123456789012345678" +
		"D\x00\x00\x00\x0b\x00\x01\x00\x00\x00\x01xZ\x00\x00\x00\x05I"))
	f.Add([]byte("E\x00\x00\x00\x0fC42P01\x00Mno\x00"))
	f.Fuzz(func(t *testing.T, answer []byte) {
		s, _ := logIn(struct {
			io.Reader
			io.Writer
		}{io.MultiReader(bytes.NewBufferString("Z\x00\x00\x00\x05I"), bytes.NewReader(answer)), io.Discard},
			account{user: "u", database: "d"})
		all, _ := s.query("select 1")
		for _, r := range all {
			if len(r.rows) != min(r.count, maxRows) || r.String() == "" {
				t.Errorf("the result is %+v", r)
			}
		}
	})
}
