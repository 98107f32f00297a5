package services

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// idle is after how much time without a request a user is logged out.
const idle = 20 * time.Second

// Logins are the users that are logged in. They are kept in memory alone.
type logins struct {
	wallClock bool // the mistake: a login is over when the wall clock says so, too

	mu    sync.Mutex
	until map[string]time.Time // by key
}

func (l *logins) run(ctx context.Context) error {
	l.until = make(map[string]time.Time)
	mux := http.NewServeMux()
	mux.HandleFunc("POST /logins", func(w http.ResponseWriter, _ *http.Request) {
		l.mu.Lock()
		defer l.mu.Unlock()
		key := rand.Text()
		l.until[key] = time.Now().Add(idle)
		fmt.Fprint(w, key)
	})
	mux.HandleFunc("DELETE /logins/{key}", func(_ http.ResponseWriter, r *http.Request) {
		l.mu.Lock()
		defer l.mu.Unlock()
		delete(l.until, r.PathValue("key"))
	})
	mux.HandleFunc("GET /account/{key}", l.account)
	return serve(ctx, mux)
}

// account shows the account of a user who is logged in, which keeps him logged in.
func (l *logins) account(w http.ResponseWriter, r *http.Request) {
	l.mu.Lock()
	defer l.mu.Unlock()
	key := r.PathValue("key")
	until, ok := l.until[key]
	if !ok {
		http.Error(w, "log in first", http.StatusUnauthorized)
		return
	}
	if time.Now().After(until) || l.wallClock && time.Now().Unix() > until.Unix() {
		delete(l.until, key)
		http.Error(w, "you have been away for too long", http.StatusGone)
		return
	}
	l.until[key] = time.Now().Add(idle)
	fmt.Fprint(w, "your account")
}
