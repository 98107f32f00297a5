package services

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
)

// A scoreboard keeps the best score of each player on its disk.
type scoreboard struct {
	mu   sync.Mutex
	best map[string]int
}

func (s *scoreboard) run(ctx context.Context) error {
	s.best = make(map[string]int)
	if err := load("scores", &s.best); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /scores/{player}", func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		score, err := strconv.Atoi(string(body))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		if err := s.add(r.PathValue("player"), score); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	})
	mux.HandleFunc("GET /scores/{player}", func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		fmt.Fprint(w, s.best[r.PathValue("player")])
	})
	return serve(ctx, mux)
}

func (s *scoreboard) add(player string, score int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := s.best[player]
	if score <= old {
		return nil
	}
	s.best[player] = score
	if err := save("scores", s.best); err != nil {
		s.best[player] = old
		return err
	}
	return nil
}

// A scoreCache stands before a scoreboard, and remembers its answers. New scores go through it, too. Each of them ends
// what the cache remembers of that player.
type scoreCache struct {
	board  string
	fillIn bool // the mistake: what the board answers is remembered even if a new score has come meanwhile

	mu    sync.Mutex
	known map[string]string
	news  int // scores that came
}

func (c *scoreCache) run(ctx context.Context) error {
	c.known = make(map[string]string)
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /scores/{player}", c.put)
	mux.HandleFunc("GET /scores/{player}", c.get)
	return serve(ctx, mux)
}

func (c *scoreCache) put(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	_, err = call(r.Context(), http.MethodPut, "http://"+c.board+r.URL.Path, string(body))
	c.mu.Lock()
	delete(c.known, r.PathValue("player"))
	c.news++
	c.mu.Unlock()
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
}

func (c *scoreCache) get(w http.ResponseWriter, r *http.Request) {
	player := r.PathValue("player")
	c.mu.Lock()
	score, ok := c.known[player]
	news := c.news
	c.mu.Unlock()
	if !ok {
		var err error
		score, err = call(r.Context(), http.MethodGet, "http://"+c.board+r.URL.Path, "")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		c.mu.Lock()
		if news == c.news || c.fillIn {
			c.known[player] = score
		}
		c.mu.Unlock()
	}
	fmt.Fprint(w, score)
}
