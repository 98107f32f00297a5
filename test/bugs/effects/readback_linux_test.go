package effects

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// club has no store that can be read. Only a GET request for the new id shows its members.
func club(forgets bool) func(*sim.World) {
	return func(w *sim.World) {
		members := new(sync.Map)
		w.Node("api", func(context.Context, *sim.Node) error {
			if forgets {
				members = new(sync.Map)
			}
			mux := http.NewServeMux()
			mux.HandleFunc("POST /members", func(w http.ResponseWriter, _ *http.Request) {
				id := rand.Text()
				members.Store(id, true)
				fmt.Fprintf(w, `{"id": %q}`, id)
			})
			mux.HandleFunc("GET /members/{id}", func(w http.ResponseWriter, r *http.Request) {
				if _, ok := members.Load(r.PathValue("id")); !ok {
					w.WriteHeader(http.StatusNotFound)
				}
			})
			return http.ListenAndServe(":80", mux)
		})
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{Requests: []string{"new = POST /members", "GET /members/${new.id}"}})
	}
}

func TestLossThatOnlyItsOwnIDShows(t *testing.T) {
	sim.Config{Planted: true, Expect: `^lost effect: .*GET /members`}.Test(t, club(true))
}

func TestWriteThatIsReadBackByItsID(t *testing.T) { sim.Test(t, club(false)) }
