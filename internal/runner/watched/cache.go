package watched

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/golist"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

const (
	watchedBinary  = "watched.test"
	watchedProgram = "program.json"
)

// Find returns the watched form of this test binary. It is built once and stays in the cache,
// for the next failure. Without a cache it is built in a folder of the caller's. Ran has the import
// paths of packages that the failing world runs, the latest first.
func Find(ctx context.Context, spare string, ran []string) (*Program, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	b, err := newBuilder(ctx, spare)
	if err != nil {
		return nil, err
	}
	own, others := b.choose(ran, func(p *golist.Package) int { return sourceSize(p, b.linked) })
	if len(own)+len(others) == 0 {
		return nil, ErrNoProgram
	}
	var paths []string
	for _, p := range slices.Concat(own, others) {
		paths = append(paths, p.ImportPath)
	}
	entry, err := cache.Use("watched", cache.Sum(self)+"-"+hashOf(paths))
	if err != nil {
		return b.build(spare, own, others)
	}
	dir := entry.Dir
	if unlock, err := wholefile.Lock(dir, time.Hour); err == nil { // else two processes build the same
		defer unlock()
	}
	p := &Program{Binary: filepath.Join(dir, watchedBinary)}
	data, err := outside.ReadFile(filepath.Join(dir, watchedProgram), maxSource)
	if err == nil && json.Unmarshal(data, p) == nil {
		return p, nil
	}
	defer cache.Trim()
	made, err := entry.Temp()
	if err != nil {
		return b.build(spare, own, others)
	}
	defer os.RemoveAll(made)
	if p, err = b.build(made, own, others); err != nil {
		return nil, err
	}
	p.Binary = filepath.Join(dir, watchedBinary)
	if data, err = json.Marshal(p); err == nil {
		err = wholefile.Write(filepath.Join(made, watchedProgram), data)
	}
	if err == nil {
		err = os.Rename(made, dir)
	}
	return p, err
}
