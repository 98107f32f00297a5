package schedules

import (
	"context"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestCluster: two clients send one packet each to a server, which keeps the first. Both orders are tried.
func TestCluster(t *testing.T) {
	first := make(map[string]int)
	sim.Exhaustive(t, func(w *sim.World) {
		got := make(chan string, 2)
		w.Node("server", func(ctx context.Context, n *sim.Node) error {
			conn, err := n.Net().ListenPacket("udp", ":7")
			if err != nil {
				return err
			}
			buf := make([]byte, 10)
			for range 2 {
				size, _, err := conn.ReadFrom(buf)
				if err != nil {
					return err
				}
				got <- string(buf[:size])
			}
			return conn.Close()
		})
		w.Run(time.Second)
		for _, name := range []string{"a", "b"} {
			w.Node(name, func(ctx context.Context, n *sim.Node) error {
				conn, err := n.Net().Dial("udp", "server:7")
				if err != nil {
					return err
				}
				if _, err := conn.Write([]byte(name)); err != nil {
					return err
				}
				return conn.Close()
			})
		}
		first[<-got]++
		<-got
		w.Run(time.Second)
	})
	if first["a"] == 0 || first["b"] == 0 {
		t.Errorf("the first packet: %v; want each order", first)
	}
}
