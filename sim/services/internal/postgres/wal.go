package postgres

// This file finds the commits in a server's write-ahead log. The layouts are those of xlog_internal.h, xlogrecord.h and
// pg_control.h in PostgreSQL's source, which have not changed since version 11.

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

var little = binary.LittleEndian

// controlFile is in the data directory.
const controlFile = "global/pg_control"

// A controlData is what that file says.
type controlData struct {
	checkpoint position // of the last one
	shutDown   bool     // cleanly
}

func readControl(data []byte) controlData {
	const state, checkpoint, shutDown = 16, 32, 1
	if len(data) < checkpoint+8 {
		return controlData{}
	}
	return controlData{position(little.Uint64(data[checkpoint:])), little.Uint32(data[state:]) == shutDown}
}

// The sizes in a log. Our servers have small segments.
const (
	segmentSize, pageSize   = 1 << 20, 8 << 10
	longHeader, shortHeader = 40, 24 // of the first page of a segment, and of the others
	recordHeader            = 24
)

// A wal is a log, as far as a server would recover it.
type wal struct {
	segments map[position]file // by their beginnings
	timeline uint64
	history  file     // of that timeline, unless it is the first
	begin    position // of its first record
	end      position // of its last whole record
	commits  []commit // the first has only an end, and stands for the state before all others

	locks     []position // of the records that have a standby lock tables
	restarted position   // of the last checkpoint with which the server has stopped, or has ended a recovery
}

type file struct {
	name string
	data []byte
}

// A commit is the record of a transaction that has committed.
type commit struct {
	id, checksum uint32
	begin, end   position
}

// readWAL reads the log in a directory, from a record on. A promotion that a crash has cut short can leave a timeline
// that was never used, so it takes the one that leads furthest. Written may be nil.
func readWAL(d disk.FS, dir string, from position, written pages) *wal {
	read := func(name string) []byte { return hooks.OfDisk(d).Peek(path.Join(dir, name)) }
	files := make(map[string][]byte)
	along := func(timelines []uint64) *wal {
		w := &wal{segments: make(map[position]file), timeline: timelines[len(timelines)-1], begin: from}
		for at := from - from%segmentSize; ; at += segmentSize {
			for _, timeline := range timelines {
				name := fmt.Sprintf("%08X%08X%08X", timeline, uint32(at>>32), uint32(at)/segmentSize)
				if _, known := files[name]; !known {
					files[name] = written.restore(name, read(name))
				}
				if len(files[name]) == segmentSize {
					w.segments[at] = file{name, files[name]}
				}
			}
			if w.segments[at].data == nil {
				w.scan()
				return w
			}
		}
	}
	best := along([]uint64{1})
	histories, _ := fs.Glob(d, path.Join(dir, "*.history")) // the pattern is valid
	for _, name := range histories {
		name = path.Base(name)
		text := read(name)
		if w := along(timelinesOf(name, string(text))); w.end >= best.end {
			best, w.history = w, file{name, text}
		}
	}
	return best
}

// timelinesOf returns those that a history file names, and then its own.
func timelinesOf(name, text string) (all []uint64) {
	for line := range strings.Lines(text) {
		first, _, _ := strings.Cut(line, "\t")
		if parent, err := strconv.ParseUint(first, 10, 32); err == nil {
			all = append(all, parent)
		}
	}
	own, _ := strconv.ParseUint(strings.TrimSuffix(name, ".history"), 16, 32) // no segment has the timeline 0
	return append(all, own)
}

// page returns the rest of the page from a position on, or nil if that page was never written.
func (w *wal) page(at position) []byte {
	const address = 8
	data, start := w.segments[at-at%segmentSize].data, at-at%pageSize
	if data == nil || position(little.Uint64(data[start%segmentSize+address:])) != start {
		return nil
	}
	return data[at%segmentSize : start%segmentSize+pageSize]
}

// skipHeader returns the first position from one on that is no part of a page's header.
func skipHeader(at position) position {
	switch {
	case at%segmentSize == 0:
		return at + longHeader
	case at%pageSize == 0:
		return at + shortHeader
	}
	return at
}

// record returns the one at a position, and its end. It returns nil if there is no whole record, and then the
// beginning of a page at which a server has given that record up and has gone on, if there is one.
func (w *wal) record(at position) (data []byte, end position) {
	const info, continues, overwrites = 2, 0x1, 0x8
	rest := w.page(at)
	if len(rest) < 4 {
		return nil, 0
	}
	size := int(little.Uint32(rest))
	for {
		n := min(size-len(data), len(rest))
		if data, at = append(data, rest[:n]...), at+position(n); len(data) == size {
			break
		}
		head := w.page(at)
		if head != nil && little.Uint16(head[info:])&overwrites != 0 {
			return nil, at
		} else if head == nil || little.Uint16(head[info:])&continues == 0 {
			return nil, 0
		}
		at = skipHeader(at)
		rest = w.page(at)
	}
	if size < recordHeader || checksumOf(data) != little.Uint32(data[xlCRC:]) {
		return nil, 0
	}
	return data, at
}

func checksumOf(record []byte) uint32 {
	return crc32.Update(crc32.Checksum(record[recordHeader:], castagnoli), castagnoli, record[:xlCRC])
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// The offsets of the fields in a record's header.
const xlXid, xlPrev, xlInfo, xlRmid, xlCRC = 4, 8, 16, 17, 20

// The resource managers, each with the operations that matter here.
const (
	ofLog, shutsDown, doesNothing, switches = 0, 0x00, 0x20, 0x40
	ofTransaction, commits, commitsPrepared = 1, 0x00, 0x30
	ofStandby, locksTables                  = 8, 0x00
)

// scan finds the commits, and the end.
func (w *wal) scan() {
	var last position
	for at := w.begin; ; {
		at = skipHeader(at)
		data, end := w.record(at)
		if data == nil && end != 0 {
			at = end
			continue
		} else if data == nil || last != 0 && position(little.Uint64(data[xlPrev:])) != last {
			return
		}
		const hasInfo = 0x80 // a flag of transactions
		manager, op := data[xlRmid], data[xlInfo]&0xF0
		switch {
		case manager == ofTransaction && (op&^hasInfo == commits || op&^hasInfo == commitsPrepared):
			w.commits = append(w.commits, commit{little.Uint32(data[xlXid:]), little.Uint32(data[xlCRC:]), at, end})
		case last == 0:
			w.commits = append(w.commits, commit{end: end})
		case manager == ofStandby && op == locksTables:
			w.locks = append(w.locks, at)
		case manager == ofLog && op == shutsDown:
			w.restarted = at
		}
		last, w.end, at = at, end, (end+7)&^7
		if manager == ofLog && op == switches {
			at = (at + segmentSize - 1) &^ (segmentSize - 1)
		}
	}
}

// dropLocks turns the records that have a standby lock tables into records that do nothing. Such a
// lock protects queries from a replay that goes on beside them. An audit has no such replay, and
// can read the committed rows even of a table that an open transaction has truncated or dropped.
func (w *wal) dropLocks() {
	for _, at := range w.locks {
		data, _ := w.record(at)
		data[xlRmid], data[xlInfo] = ofLog, doesNothing
		little.PutUint32(data[xlCRC:], checksumOf(data))
		for header := data[:recordHeader]; len(header) > 0; {
			n := copy(w.page(at), header)
			header, at = header[n:], skipHeader(at+position(n))
		}
	}
}

// firstRecord returns the position of the first record that begins in the page of a position, or in
// a later page. It returns 0 if there is none.
func (w *wal) firstRecord(at position) position {
	const remaining = 16 // xlp_rem_len
	for at -= at % pageSize; w.page(at) != nil; at += pageSize {
		first := skipHeader(at) + (position(little.Uint32(w.page(at)[remaining:]))+7)&^7
		if first < at+pageSize {
			return first
		}
	}
	return 0
}

// longestPiece returns the longest part of a record that lies in one page, and where that is in its segment.
func (w *wal) longestPiece(c commit) (piece []byte, offset int64) {
	for at := c.begin; at < c.end; {
		rest := w.page(at)
		if n := min(len(rest), int(c.end-at)); n > len(piece) {
			piece, offset = rest[:n], int64(at%segmentSize)
		}
		at = skipHeader(at + position(len(rest)))
	}
	return piece, offset
}

// copyTo writes a part of the log into a directory, and syncs it if it has to last.
func (w *wal) copyTo(d disk.FS, dir string, from, to position, lasting bool) error {
	for from < to {
		begin := from - from%segmentSize
		segment, end := w.segments[begin], min(to, begin+segmentSize)
		f, err := d.OpenFile(path.Join(dir, segment.name), os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
		if from == begin {
			err = f.Truncate(segmentSize)
		}
		_, failed := f.WriteAt(segment.data[from-begin:end-begin], int64(from-begin))
		if err = errors.Join(err, failed); lasting && err == nil {
			err = errors.Join(f.Sync(), disk.SyncDir(d, dir))
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return err
		}
		from = end
	}
	return nil
}
