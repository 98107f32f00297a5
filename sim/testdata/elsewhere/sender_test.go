//go:build linux

package elsewhere_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// The test's function sends the real time. Only the server that gets it behaves differently.
func TestSendsTheRealTime(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		w.Node("echo", func(ctx context.Context, _ *sim.Node) error {
			l, _ := net.Listen("tcp", ":7")
			c, _ := l.Accept()
			line, _ := bufio.NewReader(c).ReadString('\n')
			w.Log(line)
			<-ctx.Done()
			return nil
		})
		time.Sleep(time.Second)
		c, err := net.Dial("tcp", "echo:7")
		if err != nil {
			w.Fatal(err)
		}
		defer c.Close()
		var now syscall.Timeval
		syscall.Gettimeofday(&now)
		fmt.Fprintf(c, "%020d\n", now.Nano())
		time.Sleep(time.Second)
	})
}

var serial = 100_000

// Each run sends another number of the same length, and nobody reads it.
func TestSendsASerialNumber(t *testing.T) {
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			c, _ := net.Dial("udp", "localhost:7")
			serial++
			fmt.Fprint(c, serial)
			<-ctx.Done()
			return nil
		})
		time.Sleep(time.Second)
	})
}
