//go:build linux

package sim_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkScale compares a world with one of ten times the nodes, and with one of ten times the duration. The nodes
// form a ring. Each asks the next ten times a second, and the next writes a file. Each node has the same share of a
// storm. Memory is what the world keeps alive at its end.
//
//	go test -run xxx -bench Scale -benchtime 3x ./sim
func BenchmarkScale(b *testing.B) {
	const nodes, duration = 10, time.Minute
	cost := func(nodes int, d time.Duration) (cpu, memory float64) {
		inTest(b, func(t *testing.T) {
			sim.Config{Runs: b.N}.Test(t, func(w *sim.World) {
				before, began := liveHeap(), processorTime()
				ring(w, nodes)
				w.Inject(sim.Storm{Every: 20 * time.Second / time.Duration(nodes), Length: 200 * time.Millisecond})
				w.Run(d)
				cpu += (processorTime() - began).Seconds()
				memory += liveHeap() - before
			})
		})
		return cpu, memory
	}
	cpu, memory := cost(nodes, duration)
	wideCPU, wideMemory := cost(10*nodes, duration)
	longCPU, longMemory := cost(nodes, 10*duration)
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(wideCPU/cpu, "nodes-x-time")
	b.ReportMetric(wideMemory/memory, "nodes-x-memory")
	b.ReportMetric(longCPU/cpu, "duration-x-time")
	b.ReportMetric(longMemory/memory, "duration-x-memory")
}

func ring(w *sim.World, nodes int) {
	for i := range nodes {
		w.Node(fmt.Sprint("n", i), func(ctx context.Context, _ *sim.Node) error {
			go http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if f, err := os.Create("last"); err == nil {
					f.WriteString(r.URL.Path)
					f.Sync()
					f.Close()
				}
			}))
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				askTill("POST", fmt.Sprintf("http://n%d/pay", (i+1)%nodes))
			}
			return nil
		})
	}
}

func liveHeap() float64 {
	runtime.GC()
	var m runtime.MemStats
	kernel.Outside(func() { runtime.ReadMemStats(&m) }) // a world shows figures that never change
	return float64(m.HeapAlloc)
}
