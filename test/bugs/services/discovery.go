package services

import (
	"context"
	"errors"
	"log"
	"net/http"
	"sync"
	"time"
)

// A registry knows which services run: those that have said so within the last three seconds.
type registry struct {
	mu   sync.Mutex
	seen map[string]time.Time
}

func (r *registry) run(ctx context.Context) error {
	r.seen = make(map[string]time.Time)
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /services/{name}", func(_ http.ResponseWriter, req *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.seen[req.PathValue("name")] = time.Now()
	})
	mux.HandleFunc("GET /services/{name}", func(w http.ResponseWriter, req *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if at, ok := r.seen[req.PathValue("name")]; !ok || time.Since(at) > 3*time.Second {
			http.Error(w, "there is no such service", http.StatusNotFound)
		}
	})
	return serve(ctx, mux)
}

// announce tells a registry each second that a service runs.
func announce(ctx context.Context, registry, name string) error {
	for ctx.Err() == nil {
		if _, err := call(ctx, http.MethodPut, "http://"+registry+"/services/"+name, ""); err != nil {
			log.Printf("%s is not announced: %v", name, err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
	return nil
}

// An answer says whether there is a service.
type answer struct {
	found bool
	until time.Time // zero if it has no end
}

func (a answer) holds() bool { return a.until.IsZero() || time.Now().Before(a.until) }

// A resolver asks a registry for its clients, and remembers the answers for a while.
type resolver struct {
	registry   string
	keepMisses bool // the mistake: the answer that there is no such service has no end

	mu      sync.Mutex
	answers map[string]answer
}

func (r *resolver) run(ctx context.Context) error {
	r.answers = make(map[string]answer)
	mux := http.NewServeMux()
	mux.HandleFunc("GET /services/{name}", func(w http.ResponseWriter, req *http.Request) {
		a, err := r.resolve(req.Context(), req.PathValue("name"))
		switch {
		case err != nil:
			http.Error(w, err.Error(), http.StatusBadGateway)
		case !a.found:
			http.Error(w, "there is no such service", http.StatusNotFound)
		}
	})
	return serve(ctx, mux)
}

func (r *resolver) resolve(ctx context.Context, name string) (answer, error) {
	r.mu.Lock()
	a, ok := r.answers[name]
	r.mu.Unlock()
	if ok && a.holds() {
		return a, nil
	}
	_, err := call(ctx, http.MethodGet, "http://"+r.registry+"/services/"+name, "")
	if err != nil && !errors.Is(err, status(http.StatusNotFound)) {
		return answer{}, err
	}
	a = answer{found: err == nil}
	if a.found || !r.keepMisses {
		a.until = time.Now().Add(2 * time.Second)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.answers[name] = a
	return a, nil
}
