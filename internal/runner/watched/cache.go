package watched

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

const (
	watchedBinary  = "watched.test"
	watchedProgram = "program.json"
)

// Find returns the watched form of this test binary. It is built once and stays in the cache,
// for the next failure. Without a cache it is built in a folder of the caller's.
func Find(ctx context.Context, spare string) (*Program, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	entry, err := cache.Use("watched", cache.Sum(self))
	if err != nil {
		return build(ctx, spare)
	}
	dir := entry.Dir
	if unlock, err := wholefile.Lock(dir, time.Hour); err == nil { // else two processes build the same
		defer unlock()
	}
	p := &Program{Binary: filepath.Join(dir, watchedBinary)}
	if data, err := outside.ReadFile(filepath.Join(dir, watchedProgram), maxSource); err == nil && json.Unmarshal(data, &p.Program) == nil {
		if len(p.Points) == 0 {
			return nil, nil // there is nothing to watch
		}
		return p, nil
	}
	defer cache.Trim()
	made, err := entry.Temp()
	if err != nil {
		return build(ctx, spare)
	}
	defer os.RemoveAll(made)
	built, err := build(ctx, made)
	if err != nil {
		return nil, err
	}
	if built == nil {
		p, built = nil, new(Program)
	}
	data, err := json.Marshal(built.Program)
	if err == nil {
		err = wholefile.Write(filepath.Join(made, watchedProgram), data)
	}
	if err == nil {
		err = os.Rename(made, dir)
	}
	if p != nil {
		p.Program = built.Program
	}
	return p, err
}
