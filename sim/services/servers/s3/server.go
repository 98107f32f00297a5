package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/terrella-go/terrella/sim/services/servers/internal/journal"
)

// A server is a store and its journal.
type server struct {
	journal  *journal.Journal
	requests atomic.Uint64 // how many have come since the start
	mu       sync.Mutex    // requests are carried out one at a time, in the order of the journal
	store    store
}

// open returns a server in the state that its journal describes.
func open(dir string, fsync bool, first [][]byte) (*server, error) {
	j, entries, err := journal.Open(dir, fsync, first)
	if err != nil {
		return nil, err
	}
	s := &server{journal: j, store: store{buckets: make(map[string]*bucket)}}
	for i, entry := range entries {
		r, err := decode(entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the journal in %s: %w", i+1, dir, err)
		}
		s.store.apply(r)
	}
	return s, nil
}

func (s *server) ServeHTTP(w http.ResponseWriter, from *http.Request) {
	if answerOutsideAPI(w, from) {
		return
	}
	r, a := read(from, time.Now())
	if a == nil {
		a = s.respondOrFail(r)
	}
	if a.status == http.StatusNotImplemented {
		log.Printf("%s %s: %s", from.Method, from.URL.Path, a.message)
	}
	w.Header().Set("Server", "AmazonS3")
	w.Header().Set("X-Amz-Request-Id", fmt.Sprintf("%016X", s.requests.Add(1)))
	a.send(w)
}

// respond returns the answer to a request that is well formed. Nothing has changed when it is called, and the
// request's effect is durable when it returns.
func (s *server) respond(r *request) *answer {
	a := s.carryOut(r)
	// Readers wait too, or they could see an object that a crash takes back.
	if err := s.journal.Sync(); err != nil {
		log.Fatal(err)
	}
	return a
}

// carryOut answers a request, and adds it to the journal if it has changed something.
func (s *server) carryOut(r *request) *answer {
	s.mu.Lock()
	defer s.mu.Unlock()
	r.time = time.Now()
	a := s.store.apply(r)
	if a.status < http.StatusBadRequest && !r.reads() {
		s.journal.Add(r.encode())
	}
	return a
}

// answerOutsideAPI answers the health checks of MinIO and LocalStack, and a browser that asks whether a page of
// another origin may send a request. It reports whether the request was one of those.
func answerOutsideAPI(w http.ResponseWriter, from *http.Request) bool {
	crossOrigin := from.Header.Get("Origin") != ""
	if crossOrigin {
		w.Header().Set("Access-Control-Allow-Origin", "*")
		w.Header().Set("Access-Control-Expose-Headers", "*")
	}
	switch {
	case strings.HasPrefix(from.URL.Path, "/minio/health/"):
	case from.URL.Path == "/_localstack/health":
		io.WriteString(w, `{"services": {"s3": "running"}}`)
	case crossOrigin && from.Method == http.MethodOptions:
		w.Header().Set("Access-Control-Allow-Methods", "GET, HEAD, PUT, POST, DELETE")
		w.Header().Set("Access-Control-Allow-Headers", from.Header.Get("Access-Control-Request-Headers"))
	default:
		return false
	}
	return true
}
