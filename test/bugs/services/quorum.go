package services

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"sync"
)

// A revision is a text and its number. Later ones have higher numbers.
type revision struct {
	Number int
	Text   string
}

// A replica keeps the latest revision of a document. A revision is saved when more than half of the replicas have it.
// Readers ask more than half of them, so they find it.
type replica struct {
	name      string
	names     []string // of all replicas
	countSelf bool     // the mistake: the replica that saves a revision counts itself among those that it asks, too

	mu     sync.Mutex
	latest revision
}

func (r *replica) run(ctx context.Context) error {
	if err := load("latest", &r.latest); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /document/{number}", r.save)
	mux.HandleFunc("GET /document", r.read)
	mux.HandleFunc("PUT /copy", func(w http.ResponseWriter, req *http.Request) {
		var v revision
		if err := json.NewDecoder(req.Body).Decode(&v); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := r.keep(v); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	mux.HandleFunc("GET /copy", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(r.kept())
	})
	return serve(ctx, mux)
}

func (r *replica) kept() revision {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.latest
}

// keep writes a revision to the disk, unless there is a later one.
func (r *replica) keep(v revision) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if v.Number <= r.latest.Number {
		return nil
	}
	if err := save("latest", v); err != nil {
		return err
	}
	r.latest = v
	return nil
}

// save has more than half of the replicas keep a revision.
func (r *replica) save(w http.ResponseWriter, req *http.Request) {
	number, err := strconv.Atoi(req.PathValue("number"))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	text, err := io.ReadAll(req.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	v := revision{number, string(text)}
	if err := r.keep(v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	body, err := json.Marshal(v)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	others := r.others()
	if r.countSelf {
		others = r.names
	}
	if _, err := r.ask(req.Context(), others, http.MethodPut, string(body)); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	}
}

// read returns the latest revision that more than half of the replicas know.
func (r *replica) read(w http.ResponseWriter, req *http.Request) {
	latest := r.kept()
	answers, err := r.ask(req.Context(), r.others(), http.MethodGet, "")
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	for _, answer := range answers {
		var v revision
		if err := json.Unmarshal([]byte(answer), &v); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		if v.Number > latest.Number {
			latest = v
		}
	}
	_ = json.NewEncoder(w).Encode(latest)
}

func (r *replica) others() []string {
	return slices.DeleteFunc(slices.Clone(r.names), func(name string) bool { return name == r.name })
}

// ask asks other replicas for their copies, or to keep one. It returns when they are more than half, together with the
// replica that asks. The rest get the request, too.
func (r *replica) ask(ctx context.Context, names []string, method, body string) (answers []string, err error) {
	type result struct {
		answer string
		err    error
	}
	results := make(chan result, len(names))
	for _, name := range names {
		go func() {
			answer, err := call(context.WithoutCancel(ctx), method, "http://"+name+"/copy", body)
			results <- result{answer, err}
		}()
	}
	for range names {
		if got := <-results; got.err != nil {
			err = got.err
		} else if answers = append(answers, got.answer); 1+len(answers) > len(r.names)/2 {
			return answers, nil
		}
	}
	return nil, fmt.Errorf("too few replicas answer: %w", err)
}
