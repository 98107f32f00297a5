package services

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"sync"
	"time"
)

// fresh is how long a copy of the news may be shown.
const fresh = 2 * time.Second

// A newsroom writes the news.
type newsroom struct {
	mu   sync.Mutex
	news string
}

func (n *newsroom) run(ctx context.Context) error {
	if err := load("news", &n.news); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /news", func(w http.ResponseWriter, r *http.Request) {
		text, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		n.mu.Lock()
		defer n.mu.Unlock()
		if err := save("news", string(text)); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		n.news = string(text)
	})
	mux.HandleFunc("GET /news", func(w http.ResponseWriter, _ *http.Request) {
		n.mu.Lock()
		defer n.mu.Unlock()
		w.Header().Set("Expires", time.Now().Add(fresh).UTC().Format(http.TimeFormat))
		fmt.Fprint(w, n.news)
	})
	return serve(ctx, mux)
}

// A kiosk shows copies of the news.
type kiosk struct {
	newsroom string
	expires  bool // the mistake: a copy is shown until the time in its header, which is of the newsroom's clock

	mu    sync.Mutex
	copy  string
	until time.Time
}

func (k *kiosk) run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /news", func(w http.ResponseWriter, r *http.Request) {
		k.mu.Lock()
		defer k.mu.Unlock()
		if time.Now().After(k.until) {
			if err := k.fetch(r.Context()); err != nil {
				log.Printf("the news are old: %v", err)
				http.Error(w, err.Error(), http.StatusBadGateway)
				return
			}
		}
		fmt.Fprint(w, k.copy)
	})
	return serve(ctx, mux)
}

// fetch takes a copy from the newsroom.
func (k *kiosk) fetch(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	until := time.Now().Add(fresh)
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+k.newsroom+"/news", nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if k.expires {
		if until, err = http.ParseTime(resp.Header.Get("Expires")); err != nil {
			return err
		}
	}
	k.copy, k.until = string(text), until
	return nil
}
