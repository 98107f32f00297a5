package services

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"maps"
	"net/http"
	"os"
	"slices"
	"sync"
)

// A change gives a key of a store another value.
type change struct{ Key, Value string }

// maxChanges is how many changes the file of a store holds. Then it is compacted.
const maxChanges = 20

// A store keeps values by their keys. Each change goes to the end of a file. When the file has grown, another one takes
// its place, which has each key once.
type store struct {
	compactFirst bool // the mistake: the file is compacted before the latest change is among the values

	mu      sync.Mutex
	file    *os.File
	changes int // in the file
	values  map[string]string
}

func (s *store) run(ctx context.Context) error {
	if err := s.open(); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{key}", func(w http.ResponseWriter, r *http.Request) {
		value, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := s.put(change{r.PathValue("key"), string(value)}); err != nil {
			log.Fatal(err) // the next start finds out what the file holds
		}
	})
	mux.HandleFunc("GET /{key}", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		fmt.Fprint(w, s.values[r.PathValue("key")])
	})
	return serve(ctx, mux)
}

// open reads the file, and writes it anew: it may end with half a change.
func (s *store) open() error {
	s.values = make(map[string]string)
	data, err := os.ReadFile("store")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for d := json.NewDecoder(bytes.NewReader(data)); ; {
		var c change
		if err := d.Decode(&c); err != nil {
			break
		}
		s.values[c.Key] = c.Value
	}
	return s.compact()
}

func (s *store) put(c change) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := json.NewEncoder(s.file).Encode(c)
	if err == nil {
		err = s.file.Sync()
	}
	if err != nil {
		return err
	}
	s.changes++
	if !s.compactFirst {
		s.values[c.Key] = c.Value
	}
	if s.changes >= maxChanges {
		if err := s.compact(); err != nil {
			return err
		}
	}
	s.values[c.Key] = c.Value
	return nil
}

// compact writes a new file, and goes on with that.
func (s *store) compact() error {
	f, err := os.Create("store.new")
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(s.values)) {
		if err := json.NewEncoder(f).Encode(change{key, s.values[key]}); err != nil {
			return err
		}
	}
	if err := f.Sync(); err != nil {
		return err
	}
	if err := os.Rename("store.new", "store"); err != nil {
		return err
	}
	if s.file != nil {
		s.file.Close()
	}
	s.file, s.changes = f, 0
	return syncFolder(".")
}
