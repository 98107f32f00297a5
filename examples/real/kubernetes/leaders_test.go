// Package kubernetes tests client-go, by which the controllers of Kubernetes agree on who leads.
package kubernetes

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/terrella-go/terrella/sim"
)

// TestLeaders: at most one of three controllers leads, and one does after the storm. The storm does
// not pause processes: one that stands still for longer than the lease lasts can't know that another
// leads.
//
// With RELEASE=1 controllers give the lease back when they no longer lead.
func TestLeaders(t *testing.T) {
	release := os.Getenv("RELEASE") != ""
	sim.Test(t, func(w *sim.World) {
		api := new(apiServer)
		w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe(":8080", api) })
		var nodes []*sim.Node
		var leads sync.Map // by node, the incarnation that leads
		for _, name := range []string{"a", "b", "c"} {
			nodes = append(nodes, w.Node(name, func(ctx context.Context, n *sim.Node) error {
				return control(ctx, name, release, func(yes bool) {
					if yes {
						leads.Store(n, n.Incarnation())
					} else {
						leads.Delete(n)
					}
				})
			}))
		}
		leaders := func() (found []string) {
			for _, n := range nodes {
				if incarnation, _ := leads.Load(n); n.Running() && incarnation == n.Incarnation() {
					found = append(found, n.Name())
				}
			}
			return found
		}
		w.Invariant("one leader", func() error {
			if found := leaders(); len(found) > 1 {
				return fmt.Errorf("%v lead", found)
			}
			return nil
		})
		w.Inject(sim.Storm{Without: []string{"pause", "suspend"}})
		w.Run(3 * time.Minute)
		w.Heal()
		w.Eventually(time.Minute, "there is a leader", func() error {
			if len(leaders()) == 0 {
				return errors.New("nobody leads")
			}
			return nil
		})
	})
}

// control runs a controller, which stands for election again and again.
func control(ctx context.Context, name string, release bool, leads func(bool)) error {
	client, err := coordination.NewForConfig(&rest.Config{
		Host: "http://api:8080", ContentConfig: rest.ContentConfig{ContentType: "application/json"},
	})
	if err != nil {
		return err
	}
	for ctx.Err() == nil {
		leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
			Lock: &resourcelock.LeaseLock{
				LeaseMeta:  meta.ObjectMeta{Namespace: "default", Name: "controller"},
				Client:     client,
				LockConfig: resourcelock.ResourceLockConfig{Identity: name},
			},
			LeaseDuration:   15 * time.Second, // these are the times that Kubernetes uses itself
			RenewDeadline:   10 * time.Second,
			RetryPeriod:     2 * time.Second,
			ReleaseOnCancel: release,
			Callbacks: leaderelection.LeaderCallbacks{
				OnStartedLeading: func(context.Context) { leads(true) },
				OnStoppedLeading: func() { leads(false) },
			},
		})
	}
	return ctx.Err()
}
