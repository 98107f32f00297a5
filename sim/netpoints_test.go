package sim_test

import (
	"context"
	"io"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// Two goroutines each write a header and a body to one connection of a node's Net. Another goroutine can
// come between two writes, so some worlds must show a torn frame.
func TestWritesToOneConnectionInterleave(t *testing.T) {
	seen := make(map[string]bool)
	sim.Config{Runs: 100}.Test(t, func(w *sim.World) {
		done := make(chan struct{})
		w.Node("a", func(_ context.Context, n *sim.Node) error {
			defer close(done)
			l, err := n.Net().Listen("tcp", ":1")
			if err != nil {
				return err
			}
			c, err := n.Net().Dial("tcp", "localhost:1")
			if err != nil {
				return err
			}
			var writers sync.WaitGroup
			for _, frame := range []string{"Aa", "Bb"} {
				writers.Go(func() {
					io.WriteString(c, frame[:1])
					io.WriteString(c, frame[1:])
				})
			}
			writers.Wait()
			s, err := l.Accept()
			if err != nil {
				return err
			}
			got := make([]byte, 4)
			_, err = io.ReadFull(s, got)
			seen[string(got)] = true
			return err
		})
		<-done
	})
	delete(seen, "AaBb")
	delete(seen, "BbAa")
	if len(seen) == 0 {
		t.Error("no world has torn a frame")
	}
}
