//go:build linux

package sim_test

import (
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/sim"
)

func postOrder(c *http.Client, url string)  { postNothing(c, url) }
func postRefund(c *http.Client, url string) { postNothing(c, url) }

func postNothing(c *http.Client, url string) {
	if response, err := c.Post(url, "text/plain", strings.NewReader("{}")); err == nil {
		io.Copy(io.Discard, response.Body) // else Close may send a frame of its own
		response.Body.Close()
	}
}

// Two goroutines send at the same moments through one client. Each has its own server, which shows
// whose request a write really is.
func TestRequestHasTheCallPathOfItsCaller(t *testing.T) {
	for _, version := range []int{1, 2} {
		seeds, run := sim.Worlds(t, sim.Config{Runs: 20}, func(w *sim.World) {
			protocols := new(http.Protocols)
			protocols.SetHTTP1(version == 1)
			protocols.SetUnencryptedHTTP2(version == 2)
			for _, name := range []string{"orders", "refunds"} {
				w.Node(name, func(context.Context, *sim.Node) error {
					return (&http.Server{Addr: ":80", Protocols: protocols}).ListenAndServe()
				}).MarkExternal()
			}
			w.Node("shop", func(ctx context.Context, _ *sim.Node) error {
				client := &http.Client{Transport: &http.Transport{Protocols: protocols}}
				// The frames that set up a connection belong to no request, so their caller is only guessed.
				postOrder(client, "http://orders/")
				time.Sleep(time.Second)
				postRefund(client, "http://refunds/")
				for range time.Tick(time.Second) {
					go postOrder(client, "http://orders/")
					go postRefund(client, "http://refunds/")
				}
				return nil
			})
			w.Inject(sim.Storm{})
			w.Run(5 * time.Second)
		})
		for _, seed := range seeds {
			o, _ := run(plan.Case{Seed: seed, Given: true}, worker.Options{ListCallSites: new(worker.Survey)})
			callers := make(map[string][]string)
			for _, at := range o.Sweep.Sites {
				if at.File != "" && !slices.Contains(callers[at.Purpose], at.Name) {
					callers[at.Purpose] = append(callers[at.Purpose], at.Name)
				}
			}
			orders, refunds := callers["to orders"], callers["to refunds"]
			if len(orders) != 1 || len(refunds) != 1 || orders[0] == refunds[0] {
				t.Errorf("HTTP/%d at seed %#x: the sites are %q; want one for each caller", version, seed, callers)
			}
		}
	}
}
