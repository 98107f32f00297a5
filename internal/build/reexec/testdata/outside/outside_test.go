// Package outside has ordinary code without worlds. BenchmarkOutside builds it by two toolchains.
package outside

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
)

type counters struct {
	mu   sync.Mutex
	rw   sync.RWMutex
	once sync.Once
	n    atomic.Int64
	hits map[string]int
}

var shared = counters{hits: make(map[string]int)}

func BenchmarkMutex(b *testing.B) {
	for b.Loop() {
		shared.mu.Lock()
		shared.mu.Unlock() //lint:ignore SA2001 it is the lock that is measured
	}
}

func BenchmarkReadLock(b *testing.B) {
	for b.Loop() {
		shared.rw.RLock()
		shared.rw.RUnlock() //lint:ignore SA2001 it is the lock that is measured
	}
}

func BenchmarkOnceAndAtomic(b *testing.B) {
	for b.Loop() {
		shared.once.Do(func() {})
		shared.n.Add(1)
	}
}

func BenchmarkMap(b *testing.B) {
	for b.Loop() {
		shared.hits["a"]++
	}
}

func BenchmarkChannel(b *testing.B) {
	c := make(chan int, 1)
	for b.Loop() {
		c <- 1
		<-c
	}
}

func BenchmarkGoroutine(b *testing.B) {
	var wg sync.WaitGroup
	for b.Loop() {
		wg.Go(func() {})
		wg.Wait()
	}
}

func BenchmarkJSON(b *testing.B) {
	for b.Loop() {
		var v map[string]any
		if err := json.Unmarshal([]byte(`{"key": "a", "values": [1, 2, 3]}`), &v); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkFile(b *testing.B) {
	name := filepath.Join(b.TempDir(), "file")
	for b.Loop() {
		if err := os.WriteFile(name, []byte("value"), 0o666); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkRequest(b *testing.B) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("ok")) }))
	defer server.Close()
	for b.Loop() {
		r, err := http.Get(server.URL)
		if err != nil {
			b.Fatal(err)
		}
		r.Body.Close()
	}
}
