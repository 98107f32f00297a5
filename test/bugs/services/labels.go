package services

import (
	"context"
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

// A printer prints a label for each request, and lists all that it has printed.
type printer struct {
	mu      sync.Mutex
	printed []string // parcels
}

func (p *printer) run(ctx context.Context) error {
	if err := load("printed", &p.printed); err != nil {
		return err
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /labels/{parcel}", func(w http.ResponseWriter, r *http.Request) {
		p.mu.Lock()
		defer p.mu.Unlock()
		printed := append(p.printed, r.PathValue("parcel"))
		if err := save("printed", printed); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		p.printed = printed
	})
	mux.HandleFunc("GET /labels", func(w http.ResponseWriter, _ *http.Request) {
		p.mu.Lock()
		defer p.mu.Unlock()
		fmt.Fprint(w, strings.Join(p.printed, "\n"))
	})
	return serve(ctx, mux)
}

// A counter takes parcels, and has a label printed for each.
type counter struct {
	printer   string
	tryAlways bool // the mistake: a request that may have been carried out is sent again
}

func (c *counter) run(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /parcels/{parcel}", func(w http.ResponseWriter, r *http.Request) {
		if err := c.label(r.Context(), r.PathValue("parcel")); err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
		}
	})
	return serve(ctx, mux)
}

func (c *counter) label(ctx context.Context, parcel string) (err error) {
	for range 5 {
		_, err = call(ctx, http.MethodPost, "http://"+c.printer+"/labels/"+parcel, "")
		if err == nil {
			return nil
		}
		if !c.tryAlways && !unsent(err) {
			return fmt.Errorf("look whether parcel %s has a label: %w", parcel, err)
		}
		log.Printf("the label of parcel %s is tried again: %v", parcel, err)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(100 * time.Millisecond):
		}
	}
	return err
}

// unsent reports whether a request has failed before it was sent.
func unsent(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}
