package services

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"sync"
	"time"
)

// A profile is what a user tells of himself, with the number of the change.
type profile struct {
	Change int
	Text   string
}

// A profileServer keeps a profile. It is the first one, which is asked for changes, or follows another.
type profileServer struct {
	follows string

	mu      sync.Mutex
	profile profile
}

func (s *profileServer) run(ctx context.Context) error {
	if err := load("profile", &s.profile); err != nil {
		return err
	}
	if s.follows != "" {
		go s.follow(ctx)
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /profile", s.change)
	mux.HandleFunc("GET /profile", func(w http.ResponseWriter, _ *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		_ = json.NewEncoder(w).Encode(s.profile)
	})
	return serve(ctx, mux)
}

// change makes the next change. Any other comes late, or from a user who has not seen the latest profile.
func (s *profileServer) change(w http.ResponseWriter, r *http.Request) {
	var next profile
	if err := json.NewDecoder(r.Body).Decode(&next); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if next.Change != s.profile.Change+1 {
		http.Error(w, "there is another change", http.StatusConflict)
		return
	}
	if err := save("profile", next); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.profile = next
}

// follow copies the profile of another server five times a second.
func (s *profileServer) follow(ctx context.Context) {
	for ctx.Err() == nil {
		if p, err := readProfile(ctx, s.follows); err != nil {
			log.Printf("%s does not answer: %v", s.follows, err)
		} else {
			s.mu.Lock()
			s.profile = p
			s.mu.Unlock()
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func readProfile(ctx context.Context, server string) (p profile, err error) {
	answer, err := call(ctx, http.MethodGet, "http://"+server+"/profile", "")
	if err == nil {
		err = json.Unmarshal([]byte(answer), &p)
	}
	return p, err
}

// A profileClient is what users have on their machines.
type profileClient struct {
	servers []string // the one for changes first
	takeAny bool     // the mistake: when a server does not answer, the next one may know less than the user has seen

	seen int // the latest change
}

func (c *profileClient) change(ctx context.Context, text string) error {
	next := profile{c.seen + 1, text}
	body, err := json.Marshal(next)
	if err != nil {
		return err
	}
	if _, err := call(ctx, http.MethodPut, "http://"+c.servers[0]+"/profile", string(body)); err != nil {
		return err
	}
	c.seen = next.Change
	return nil
}

// read asks one server after the other.
func (c *profileClient) read(ctx context.Context) (string, error) {
	for _, server := range c.servers {
		p, err := readProfile(ctx, server)
		if err != nil {
			continue
		}
		if p.Change >= c.seen || c.takeAny {
			c.seen = max(c.seen, p.Change)
			return p.Text, nil
		}
	}
	return "", errors.New("no server has the latest profile")
}
