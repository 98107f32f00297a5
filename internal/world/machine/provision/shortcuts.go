//go:build linux

package provision

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// startFormat changes whenever a firstStart gets another field, so that the cache gives none without it.
const startFormat = 2

// shortcuts has a function that returns each one, by its name in the cache.
var shortcuts sync.Map

// FirstStart returns the shortcut of a container, or nil if it has none. It is kept in the user's cache. A world may
// call FirstStart, and does not notice whether the container had to run.
func FirstStart(c Container) (s *Shortcut, err error) {
	kernel.Outside(func() {
		all, _ := json.Marshal([]any{startFormat, c.RootName, c.Hostname, c.Hosts, c.Start, c.Init, c.Time}) // plain data
		name := fmt.Sprintf("%.16x%s", sha256.Sum256(all), release())
		get, _ := shortcuts.LoadOrStore(name, sync.OnceValues(func() (*Shortcut, error) { return c.shortcut(name) }))
		s, err = get.(func() (*Shortcut, error))()
	})
	return s, err
}

func (c Container) shortcut(name string) (*Shortcut, error) {
	entry, noCache := cache.Use(cache.Images, "start-"+name)
	defer entry.Release()
	file := filepath.Join(entry.Dir, "start.gob")
	if noCache == nil {
		stored, _ := os.ReadFile(file)
		if s, err := decodeShortcut(stored); err == nil { // one that is missing or damaged is made again
			return s, nil
		}
	}
	found, err := c.rehearse()
	var b bytes.Buffer
	if err == nil {
		err = gob.NewEncoder(&b).Encode(found)
	}
	if err != nil {
		return nil, err
	}
	stored := binary.BigEndian.AppendUint32(b.Bytes(), crc32.ChecksumIEEE(b.Bytes()))
	if noCache == nil && !found.cutShort && os.MkdirAll(entry.Dir, 0o700) == nil && wholefile.Write(file, stored) == nil {
		cache.Trim()
	}
	return decodeShortcut(stored)
}

// decodeShortcut reads a firstStart that is followed by its checksum.
func decodeShortcut(stored []byte) (*Shortcut, error) {
	end := len(stored) - crc32.Size
	if end < 0 || binary.BigEndian.Uint32(stored[end:]) != crc32.ChecksumIEEE(stored[:end]) {
		return nil, errors.New("its checksum is wrong")
	}
	var found firstStart
	if err := gob.NewDecoder(bytes.NewReader(stored[:end])).Decode(&found); err != nil || found.Files == nil {
		return nil, err
	}
	files, err := hooks.Images.NewRoot(found.Files)
	return &Shortcut{files, found.Start, found.Takes, found.Lines}, err
}
