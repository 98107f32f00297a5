package effects

import (
	"context"
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/terrella-go/terrella/sim/workload"
)

// A cashier is correct, but notes each try of a charge, and shows those notes to whoever asks.
type cashier struct {
	mu    sync.Mutex
	tries []try
}

type try struct {
	Order  string `json:"order"`
	Worked bool   `json:"worked"`
}

func (c *cashier) charge(order string) {
	for worked := false; !worked; time.Sleep(3 * time.Second) {
		worked = charge(order) == nil
		c.mu.Lock()
		c.tries = append(c.tries, try{order, worked})
		c.mu.Unlock()
	}
}

func (c *cashier) notes() json.RawMessage {
	c.mu.Lock()
	defer c.mu.Unlock()
	text, _ := json.Marshal(append([]try{}, c.tries...)) // it is plain data
	return text
}

// TestCashier is what the next test runs.
func TestCashier(t *testing.T) {
	var ignore []string
	if json.Unmarshal([]byte(os.Getenv("CASHIER_IGNORES")), &ignore) != nil {
		t.Skip("TestAdviceHasAllEntriesAtOnce runs this one in processes of its own")
	}
	sim.Test(t, func(w *sim.World) {
		c, mux := new(cashier), http.NewServeMux()
		mux.HandleFunc("POST /orders/{key}", func(_ http.ResponseWriter, r *http.Request) { go c.charge(r.PathValue("key")) })
		mux.HandleFunc("GET /tries", func(w http.ResponseWriter, _ *http.Request) { w.Write(c.notes()) })
		services.API(w, "http://pay.example", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe(":80", mux) })
		state := func(context.Context, *workload.HTTP) (any, error) { return map[string]any{"tries": c.notes()}, nil }
		workload.Run(w, workload.System[*workload.HTTP]{Servers: []string{"api"}, Connect: workload.ConnectHTTP},
			workload.Serial[*workload.HTTP]{
				Requests: []string{"POST /orders/$value", "GET /tries"}, State: state, Ignore: ignore,
				Storm: sim.Storm{Kinds: []string{"reset-conns"}},
			})
	})
}

func TestAdviceHasAllEntriesAtOnce(t *testing.T) {
	long(t)
	if runtime.GOOS != "linux" {
		t.Skip("package net is simulated only on Linux")
	}
	run := func(entries string) ([]byte, error) {
		self, _ := os.Executable() // without it, the command fails
		cmd := exec.Command(self, "-test.run=^TestCashier$", "-sim.dir=none", "-sim.shrinktime=0")
		cmd.Env = append(os.Environ(), "CASHIER_IGNORES=["+entries+"]")
		return cmd.CombinedOutput()
	}
	out, err := run("")
	advice := regexp.MustCompile(`If this is harmless.*Ignore: \[\]string\{(.*"GET /tries.*)\}`).FindSubmatch(out)
	if err == nil || advice == nil {
		t.Fatalf("want a failure whose advice also covers the GET request:\n%s", out)
	}
	if out, err := run(string(advice[1])); err != nil {
		t.Errorf("the test still fails with %s:\n%s", advice[1], out)
	}
}
