//go:build ignore

package worlds

import (
	"io"
	"net"
	"testing"

	"github.com/hashicorp/yamux"

	"github.com/terrella-go/terrella/sim"
)

// A client gets its answer, whether or not it closes its side of the stream first.
func TestWorld(t *testing.T) {
	inWorlds(t, func(w *sim.World) {
		a, b := net.Pipe()
		server, _ := yamux.Server(a, nil)
		client, _ := yamux.Client(b, nil)
		defer client.Close()
		go func() {
			for s, err := server.Accept(); err == nil; s, err = server.Accept() {
				io.CopyN(s, s, 4)
				s.Close()
			}
		}()
		together(1, 3, func() {
			s, _ := client.Open()
			defer s.Close()
			if io.WriteString(s, "ping"); oneIn(6) {
				s.Close()
			}
			if answer, _ := io.ReadAll(s); string(answer) != "ping" {
				w.Fatalf("a wrong answer: %q", answer)
			}
		})
	})
}
