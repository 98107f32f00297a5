//go:build linux

package sim_test

import (
	"context"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkRequest is a TCP request and its reply, of one byte each, with package net and with the
// nodes' Net.
func BenchmarkRequest(b *testing.B) {
	compareSystem(b, func(w *sim.World, direct bool) func(*sim.Node, int) error {
		listen := func(n *sim.Node) (net.Listener, error) { return net.Listen("tcp", ":80") }
		dial := func(n *sim.Node) (net.Conn, error) { return net.Dial("tcp", "system:80") }
		name := "system"
		if direct {
			listen = func(n *sim.Node) (net.Listener, error) { return n.Net().Listen("tcp", ":80") }
			dial = func(n *sim.Node) (net.Conn, error) { return n.Net().Dial("tcp", "direct:80") }
			name = "direct"
		}
		w.Node(name, func(ctx context.Context, n *sim.Node) error {
			l, err := listen(n)
			if err != nil {
				return err
			}
			c, err := l.Accept()
			if err != nil {
				return err
			}
			return answerBytes(c)
		})
		var c net.Conn
		return func(n *sim.Node, requests int) (err error) {
			if c == nil {
				if c, err = dial(n); err != nil {
					return err
				}
			}
			var one [1]byte
			for range requests {
				if _, err := c.Write(one[:]); err != nil {
					return err
				}
				if _, err := c.Read(one[:]); err != nil {
					return err
				}
			}
			return nil
		}
	})
}

func answerBytes(c net.Conn) error {
	var one [1]byte
	for {
		if _, err := c.Read(one[:]); err != nil {
			return err
		}
		if _, err := c.Write(one[:]); err != nil {
			return err
		}
	}
}

// BenchmarkWriteSync is a write of 4 KiB and a sync, with package os and with the node's Disk.
func BenchmarkWriteSync(b *testing.B) {
	type file interface {
		io.WriterAt
		Sync() error
	}
	compareSystem(b, func(_ *sim.World, direct bool) func(*sim.Node, int) error {
		var f file
		return func(n *sim.Node, writes int) (err error) {
			switch {
			case f != nil:
			case direct:
				f, err = disk.Create(n.Disk(), "direct")
			default:
				f, err = os.Create("system")
			}
			if err != nil {
				return err
			}
			page := make([]byte, 4096)
			for i := range writes {
				if _, err := f.WriteAt(page, int64(i)%256*4096); err != nil {
					return err
				}
				if err := f.Sync(); err != nil {
					return err
				}
			}
			return nil
		}
	})
}

// compareSystem has a node do the same b.N times by the standard library and directly, in turns, so
// that what else the machine does falls on both. It reports the ratio of their processor times.
func compareSystem(b *testing.B, load func(w *sim.World, direct bool) func(n *sim.Node, times int) error) {
	const turn = 1000
	var spent [2]time.Duration
	inTest(b, func(t *testing.T) {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			if err := w.Net().SetLinks(simnet.Link{Latency: simnet.Constant(time.Millisecond)}); err != nil {
				w.Fatal(err)
			}
			spent = [2]time.Duration{}
			loads := [2]func(*sim.Node, int) error{load(w, false), load(w, true)}
			next, done := make(chan int), make(chan error)
			w.Node("program", func(ctx context.Context, n *sim.Node) error {
				for i := range next {
					done <- loads[i](n, turn)
				}
				return nil
			})
			for range max(2, 2*b.N/turn) {
				for i := range loads {
					began := processorTime()
					next <- i
					if err := <-done; err != nil {
						w.Fatal(err)
					}
					spent[i] += processorTime() - began
				}
			}
			close(next)
		})
	})
	b.ReportMetric(float64(spent[0])/float64(spent[1]), "system/direct")
}

func processorTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		panic(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// inTest runs f as a test: worlds want a testing.T, and a benchmark has none.
func inTest(b *testing.B, f func(*testing.T)) {
	all := func(string, string) (bool, error) { return true, nil }
	if !testing.RunTests(all, []testing.InternalTest{{Name: b.Name(), F: f}}) {
		b.Fatal("the world failed")
	}
}
