// Package journal keeps the requests that have changed a server, so that the server can repeat them after
// a crash.
//
// An entry in the file has a length, a checksum and its bytes. The checksum covers all earlier entries too,
// so stale blocks at the end of the file are never taken for entries.
package journal

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"sync"
)

// A Journal is an open file of entries.
type Journal struct {
	file  *os.File
	fsync bool

	mu      sync.Mutex
	pending []byte // entries that are not written yet
	sum     uint32 // of the last entry
	added   int
	written int
	synced  int

	writing sync.Mutex
	err     error // the first one; nothing is written after it
}

// Open returns the journal of a directory, and its entries. A new journal begins with the entries of first.
// Without fsync, Sync only writes.
//
// The entries are copied to a new file. That drops a torn end. It also makes durable what the last process
// has left in the page cache, even if that process saw its fsync fail.
func Open(dir string, fsync bool, first [][]byte) (*Journal, [][]byte, error) {
	entries, err := Read(dir)
	if errors.Is(err, fs.ErrNotExist) {
		entries = first
	} else if err != nil {
		return nil, nil, err
	}
	j, err := Create(dir, fsync, entries)
	return j, entries, err
}

// Read returns the entries of a directory's journal.
func Read(dir string) ([][]byte, error) {
	name := filepath.Join(dir, "journal")
	data, err := os.ReadFile(name)
	entries, rest := parse(data)
	if err == nil && rest > 0 {
		log.Printf("the last %d bytes of %s are torn or damaged, and are dropped", rest, name)
	}
	return entries, err
}

// Create gives a directory a new journal with some entries, in the place of any other.
func Create(dir string, fsync bool, entries [][]byte) (*Journal, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	j := &Journal{fsync: fsync}
	for _, entry := range entries {
		j.Add(entry)
	}
	if j.file, err = replace(filepath.Join(dir, "journal"), j.pending); err != nil {
		return nil, err
	}
	j.pending, j.written, j.synced = nil, j.added, j.added
	return j, nil
}

// replace gives a file new contents, all at once and durably. It returns the open file.
func replace(name string, data []byte) (_ *os.File, err error) {
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return nil, err
	}
	f, err := os.Create(name + ".new")
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			f.Close()
		}
	}()
	if _, err := f.Write(data); err != nil {
		return nil, err
	}
	if err := f.Sync(); err != nil {
		return nil, err
	}
	if err := os.Rename(f.Name(), name); err != nil {
		return nil, err
	}
	for ; name != filepath.Dir(name); name = filepath.Dir(name) {
		if err := syncDir(filepath.Dir(name)); err != nil {
			return nil, err
		}
	}
	return f, nil
}

func syncDir(name string) error {
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}

// parse returns the whole entries at the start of a file, and how many bytes follow them.
func parse(data []byte) (entries [][]byte, rest int) {
	var sum uint32
	for len(data) >= 8 {
		size := binary.BigEndian.Uint32(data)
		if size == 0 || uint64(size) > uint64(len(data)-8) {
			break
		}
		entry := data[8 : 8+size : 8+size]
		if sum = crc32.Update(sum, crc32.IEEETable, entry); sum != binary.BigEndian.Uint32(data[4:]) {
			break
		}
		entries, data = append(entries, entry), data[8+size:]
	}
	return entries, len(data)
}

// Add appends an entry, which must not be empty. It is durable after the next Sync.
func (j *Journal) Add(entry []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.sum = crc32.Update(j.sum, crc32.IEEETable, entry)
	j.pending = binary.BigEndian.AppendUint32(j.pending, uint32(len(entry)))
	j.pending = binary.BigEndian.AppendUint32(j.pending, j.sum)
	j.pending = append(j.pending, entry...)
	j.added++
}

// Sync returns when all entries that were added before the call are durable. Callers share one fsync.
// After an error the server knows more than its file does, so it has to end.
func (j *Journal) Sync() error { return j.flush(true) }

// Write is Sync without the fsync. The entries then outlive the process, but may not outlive a power failure.
func (j *Journal) Write() error { return j.flush(false) }

// flush writes the entries that were added so far, unless another caller has done so.
func (j *Journal) flush(sync bool) error {
	counter := &j.written
	if sync {
		counter = &j.synced
	}
	j.mu.Lock()
	wanted, done := j.added, *counter
	j.mu.Unlock()
	if done >= wanted {
		return nil
	}
	j.writing.Lock()
	defer j.writing.Unlock()
	if *counter >= wanted || j.err != nil {
		return j.err
	}
	j.mu.Lock()
	data, added := j.pending, j.added
	j.pending = nil
	j.mu.Unlock()
	if len(data) > 0 {
		_, j.err = j.file.Write(data)
	}
	if j.err == nil && j.fsync && sync {
		j.err = j.file.Sync()
	}
	if j.err == nil {
		j.mu.Lock()
		j.written, *counter = added, added
		j.mu.Unlock()
	}
	return j.err
}
