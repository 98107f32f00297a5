package services

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
	"time"
)

// An event is what a client has reported.
type event struct {
	Time time.Time
	Text string
}

// A journal keeps events in a file, one after the other.
type journal struct {
	keepTail bool // the mistake: half an event at the end of the file stays there, and others follow

	mu     sync.Mutex
	file   *os.File
	events []event
}

func (j *journal) run(ctx context.Context) error {
	if err := j.open("journal"); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /events", j.add)
	mux.HandleFunc("GET /events", j.list)
	return serve(ctx, mux)
}

// open reads the events of the file. The last one may be incomplete, if the power failed while it was
// written. Nobody was told that it is there.
func (j *journal) open(name string) error {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o666)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(f)
	if err != nil {
		return err
	}
	read := int64(0)
	for d := json.NewDecoder(bytes.NewReader(data)); ; read = d.InputOffset() {
		var e event
		if err := d.Decode(&e); err != nil {
			break
		}
		j.events = append(j.events, e)
	}
	if rest := bytes.TrimSpace(data[read:]); len(rest) > 0 {
		log.Printf("%s ends with %d bytes that are no event", name, len(rest))
		if !j.keepTail {
			if err := f.Truncate(read); err != nil {
				return err
			}
		}
	}
	j.file = f
	return errors.Join(f.Sync(), syncFolder("."))
}

func (j *journal) add(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	e := event{time.Now().UTC(), string(text)}
	if err := json.NewEncoder(j.file).Encode(e); err != nil {
		log.Fatal(err) // the next start finds out what the file holds
	}
	if err := j.file.Sync(); err != nil {
		log.Fatal(err)
	}
	j.events = append(j.events, e)
}

func (j *journal) list(w http.ResponseWriter, _ *http.Request) {
	j.mu.Lock()
	defer j.mu.Unlock()
	_ = json.NewEncoder(w).Encode(j.events)
}
