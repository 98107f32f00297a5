package services

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net/http"
	"sync"
)

// An office changes the notice that the branches of a shop show. All of them get the new one first. It is committed if
// none of them has refused it.
type office struct {
	branches []string
	changing sync.Mutex
}

func (o *office) run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /notice", o.change)
	return serve(ctx, mux)
}

func (o *office) change(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	o.changing.Lock()
	defer o.changing.Unlock()
	id := rand.Text()
	for _, branch := range o.branches {
		if _, err := call(r.Context(), http.MethodPut, "http://"+branch+"/notices/"+id, string(text)); err != nil {
			http.Error(w, fmt.Sprintf("the notice is withdrawn from %s: %v", branch, err), http.StatusConflict)
			return
		}
	}
	for _, branch := range o.branches {
		if _, err := call(r.Context(), http.MethodPost, "http://"+branch+"/notices/"+id+"/commit", ""); err != nil {
			log.Printf("%s shows the old notice until the next one comes: %v", branch, err)
		}
	}
}

// A branch shows a notice.
type branch struct {
	showEarly bool // the mistake: a notice is shown when it arrives, before it is committed

	mu          sync.Mutex
	next        string // its ID
	text, shown string
}

func (b *branch) run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /notices/{id}", b.receive)
	mux.HandleFunc("POST /notices/{id}/commit", b.commit)
	mux.HandleFunc("GET /notice", func(w http.ResponseWriter, _ *http.Request) {
		b.mu.Lock()
		defer b.mu.Unlock()
		fmt.Fprint(w, b.shown)
	})
	return serve(ctx, mux)
}

func (b *branch) receive(w http.ResponseWriter, r *http.Request) {
	text, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.next, b.text = r.PathValue("id"), string(text)
	if b.showEarly {
		b.shown = b.text
	}
}

func (b *branch) commit(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.next != r.PathValue("id") {
		http.Error(w, "this notice is not the next one", http.StatusNotFound)
		return
	}
	b.shown = b.text
}
