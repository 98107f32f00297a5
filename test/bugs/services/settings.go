package services

import (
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
	"sync"
)

// Settings are named values in one file. Each change replaces the file.
type settings struct {
	renameFirst bool // the mistake: the new file takes the place of the old one without a sync

	mu     sync.Mutex
	values map[string]string
}

func (s *settings) run(ctx context.Context) error {
	if err := s.load(); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /settings/{name}", s.change)
	mux.HandleFunc("GET /settings/{name}", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		fmt.Fprint(w, s.values[r.PathValue("name")])
	})
	return serve(ctx, mux)
}

func (s *settings) load() error {
	s.values = make(map[string]string)
	data, err := os.ReadFile("settings.json")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, &s.values); err != nil {
		log.Printf("settings.json can't be read, and the defaults are used: %v", err)
		s.values = make(map[string]string)
	}
	return nil
}

func (s *settings) change(w http.ResponseWriter, r *http.Request) {
	value, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	next := maps.Clone(s.values)
	next[r.PathValue("name")] = string(value)
	if err := s.write(next); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.values = next
}

func (s *settings) write(values map[string]string) error {
	data, err := json.MarshalIndent(values, "", "\t")
	if err != nil {
		return err
	}
	f, err := os.Create("settings.json.new")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err == nil && !s.renameFirst {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := os.Rename("settings.json.new", "settings.json"); err != nil {
		return err
	}
	return syncFolder(".")
}
