package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// TestShop starts the last commit, and upgrades to the working tree in the middle of a storm.
func TestShop(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		stack := compose.Up(w, "../compose.yaml", compose.Version("HEAD"))
		var placed []string
		w.Client(func(ctx context.Context, _ *sim.Node) {
			for n := 1; ctx.Err() == nil; n++ {
				order := fmt.Sprint("order-", n)
				if _, err := call("POST", "/orders/"+order); err == nil {
					placed = append(placed, order)
				}
				time.Sleep(time.Second)
			}
		})
		w.Inject(sim.Storm{})
		time.Sleep(20 * time.Second)
		if err := stack.Upgrade(""); err != nil {
			w.Log(err) // the storm may keep a node down
		}
		w.Run(30 * time.Second)
		w.Heal()
		w.Eventually(3*time.Minute, "every order ships once", func() error {
			for _, order := range placed {
				if times, err := call("GET", "/orders/"+order+"/shipments"); times != "1" {
					return fmt.Errorf("%s has shipped %q times (error: %v)", order, times, err)
				}
			}
			return nil
		})
	})
}

func call(method, path string) (string, error) {
	request, _ := http.NewRequest(method, "http://api:8080"+path, nil)
	r, err := (&http.Client{Timeout: 3 * time.Second}).Do(request)
	if err != nil {
		return "", err
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if r.StatusCode != http.StatusOK {
		return "", fmt.Errorf("%s: %s", r.Status, body)
	}
	return string(body), err
}
