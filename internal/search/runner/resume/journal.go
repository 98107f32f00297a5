package resume

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"maps"
	"os"
	"path/filepath"
)

// Each run appends to a journal of its own. That has one record in each line, after its checksum.

// A record has the outcome of one world, and what its process has read since its previous record.
type record struct {
	Read    *stampedSet `json:",omitempty"`
	Key     string
	Outcome json.RawMessage
}

func (r record) appendTo(journal io.Writer) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	_, err = journal.Write(lineOf(text))
	return err
}

func lineOf(text []byte) []byte { return fmt.Appendf(nil, "%08x %s\n", crc32.ChecksumIEEE(text), text) }

// readJournals returns the outcomes in the journals of a directory, by their keys. It skips what it can't read.
func readJournals(dir string, holds func(stampedSet) bool) map[string]json.RawMessage {
	kept := make(map[string]json.RawMessage)
	files, _ := os.ReadDir(dir)
	for _, file := range files {
		if f, err := os.Open(filepath.Join(dir, file.Name())); err == nil {
			maps.Copy(kept, readJournal(f, holds))
			f.Close()
		}
	}
	return kept
}

// readJournal stops at the first record that is damaged, or whose inputs have changed. Later ones depend on those too.
func readJournal(r io.Reader, holds func(stampedSet) bool) map[string]json.RawMessage {
	kept := make(map[string]json.RawMessage)
	for lines := bufio.NewReader(r); ; {
		line, _ := lines.ReadBytes('\n') // an incomplete one has a wrong checksum
		_, text, _ := bytes.Cut(bytes.TrimSuffix(line, []byte("\n")), []byte(" "))
		var one record
		switch {
		case !bytes.Equal(line, lineOf(text)), json.Unmarshal(text, &one) != nil:
			return kept
		case one.Read == nil && len(kept) == 0: // its beginning is lost
			return kept
		case one.Read != nil && !holds(*one.Read):
			return kept
		}
		kept[one.Key] = one.Outcome
	}
}
