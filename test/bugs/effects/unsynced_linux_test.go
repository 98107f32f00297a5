package effects

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// These programs keep each ticket as an entry of a directory. Whatever the seed, a sweep has to notice if they
// confirm it before it is synced.

func syncPath(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Sync()
}

func ticketOffice(issue func(name string) error) func(*sim.World) {
	return func(w *sim.World) {
		w.Node("api", func(context.Context, *sim.Node) error {
			mux := http.NewServeMux()
			mux.HandleFunc("PUT /tickets/{name}", func(rw http.ResponseWriter, r *http.Request) {
				if issue("ticket-"+r.PathValue("name")) != nil {
					rw.WriteHeader(http.StatusServiceUnavailable)
				}
			})
			mux.HandleFunc("GET /tickets", func(rw http.ResponseWriter, _ *http.Request) {
				names, _ := filepath.Glob("ticket-*")
				json.NewEncoder(rw).Encode(map[string][]string{"tickets": append([]string{}, names...)})
			})
			return http.ListenAndServe(":80", mux)
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"PUT /tickets/$value", "GET /tickets"}})
	}
}

func TestEntryThatIsNotSynced(t *testing.T) {
	long(t)
	for name, create := range map[string]func(string) error{
		"an empty file": func(name string) error { return os.WriteFile(name, nil, 0o644) },
		"a file":        func(name string) error { return os.WriteFile(name, []byte("paid"), 0o644) },
		"a directory":   func(name string) error { return os.MkdirAll(name, 0o755) },
	} {
		for seed := range uint64(3) {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				sim.Config{Seed: seed + 1, Planted: true, Expect: "^lost effect"}.Test(t, ticketOffice(create))
			})
		}
		t.Run(name+"/synced", func(t *testing.T) {
			sim.Test(t, ticketOffice(func(name string) error {
				if err := create(name); err != nil {
					return err
				}
				return errors.Join(syncPath(name), syncPath("."))
			}))
		})
	}
}

func createSynced(name string) error {
	return errors.Join(os.WriteFile(name, nil, 0o644), syncPath(name))
}

func TestRenameThatIsNotSynced(t *testing.T) {
	sim.Config{Planted: true, Expect: "^lost effect"}.Test(t, ticketOffice(func(name string) error {
		if err := createSynced("new-" + name); err != nil {
			return err
		}
		return os.Rename("new-"+name, name)
	}))
}
