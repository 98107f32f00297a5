//go:build linux

package sim_test

import (
	"context"
	"errors"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// A node that was asked to stop may end with any error.
func TestErrorAfterStopIsNoFailure(t *testing.T) {
	sim.Config{Runs: 4}.Test(t, func(w *sim.World) {
		var errs []error
		note := func(err error) error {
			errs = append(errs, err)
			return err
		}
		web := w.Node("web", func(ctx context.Context, _ *sim.Node) error {
			server := &http.Server{Addr: ":80"}
			context.AfterFunc(ctx, func() { server.Close() })
			return note(server.ListenAndServe())
		})
		own := w.Node("own", func(ctx context.Context, _ *sim.Node) error {
			<-ctx.Done()
			return note(net.ErrClosed)
		})
		program := w.Program("program", func() {
			ctx, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
			<-ctx.Done()
			note(nil)
			os.Exit(1)
		})
		time.Sleep(time.Second)
		web.Stop()
		own.Stop()
		program.Stop()
		if len(errs) != 3 || !errors.Is(errs[0], http.ErrServerClosed) {
			w.Errorf("the nodes have ended with %v; want all three, the first with ErrServerClosed", errs)
		}
	})
}

// The request excuses no panic, and nothing that the next process does.
func TestStopExcusesNoMore(t *testing.T) {
	failures := map[string]string{
		"panic":                     "^panic in node a: while stopping",
		"error of the next process": "^node a returned an error: use of closed network connection",
		"exit of the next process":  "^node a: its process ended with exit code 1",
	}
	for name, boot := range map[string]func(context.Context, *sim.Node) error{
		"panic": func(ctx context.Context, n *sim.Node) error {
			if <-ctx.Done(); n.Incarnation() == 0 {
				panic("while stopping")
			}
			return nil
		},
		"error of the next process": func(ctx context.Context, n *sim.Node) error {
			if n.Incarnation() == 0 {
				<-ctx.Done()
			}
			return net.ErrClosed
		},
		"exit of the next process": func(ctx context.Context, n *sim.Node) error {
			if n.Incarnation() == 0 {
				<-ctx.Done()
			}
			os.Exit(1)
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Config{Runs: 1, Planted: true, Expect: failures[name]}.Test(t, func(w *sim.World) {
				n := w.Node("a", boot)
				time.Sleep(time.Second)
				n.Stop()
				n.Restart()
				time.Sleep(time.Second)
			})
		})
	}
}
