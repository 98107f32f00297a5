//go:build linux

package sim_test

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"testing"
	"time"

	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkFirstProgram runs firstProgram for a virtual second each time, and reports the processor
// time of a virtual hour. It compares a request with two outside of worlds: one over the loopback,
// and one over net.Pipe, which costs little more than package http itself.
//
//	go test -run xxx -bench FirstProgram -benchtime 3600x ./sim
func BenchmarkFirstProgram(b *testing.B) {
	b.Run("default", func(b *testing.B) { busyHour(b, nil) })
	b.Run("20ms", func(b *testing.B) { busyHour(b, &simnet.Link{Latency: simnet.Constant(20 * time.Millisecond)}) })
}

// busyHour measures firstProgram with the given links, or the default ones for nil.
func busyHour(b *testing.B, link *simnet.Link) {
	var seconds, answers float64
	inTest(b, func(t *testing.T) {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			if link != nil {
				if err := w.Net().SetLinks(*link); err != nil {
					w.Fatal(err)
				}
			}
			began := processorTime()
			answers = float64(firstProgram(w, time.Duration(b.N)*time.Second))
			seconds = (processorTime() - began).Seconds()
		})
	})
	hours := float64(b.N) / 3600
	b.ReportMetric(0, "ns/op") // it would include the comparisons
	b.ReportMetric(seconds/hours, "cpu-s/hour")
	b.ReportMetric(answers/hours, "requests/hour")

	server := httptest.NewServer(http.HandlerFunc(greet))
	defer server.Close()
	b.ReportMetric(seconds/answers/secondsPerRequest(b, server.Client(), server.URL), "x-loopback")

	pipes := make(pipeListener)
	go server.Config.Serve(pipes)
	defer server.Config.Close()
	client := &http.Client{Transport: &http.Transport{DialContext: pipes.dial}}
	b.ReportMetric(seconds/answers/secondsPerRequest(b, client, "http://pipe"), "x-pipe")
}

// secondsPerRequest returns the processor time of a request outside of worlds. It uses one processor,
// so that no time of spinning threads is counted.
func secondsPerRequest(b *testing.B, client *http.Client, url string) float64 {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	const requests = 50_000
	began := processorTime()
	for range requests {
		if !greeted(client, url) {
			b.Fatalf("%s does not answer", url)
		}
	}
	return (processorTime() - began).Seconds() / requests
}

// A pipeListener accepts the pipes that its dial method makes.
type pipeListener chan net.Conn

func (l pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	l <- server
	return client, nil
}

func (l pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l pipeListener) Close() error {
	close(l)
	return nil
}

func (pipeListener) Addr() net.Addr { return &net.UnixAddr{Name: "pipe"} }
