//go:build linux

package etcd

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/measure"
	"github.com/terrella-go/terrella/sim"
)

// BenchmarkStorm runs three servers through a minute of a storm.
func BenchmarkStorm(b *testing.B) {
	measure.Speed(b, func(w *sim.World) {
		start(w)
		startWriters(w)
		w.Inject(sim.Storm{})
		w.Run(time.Minute)
	})
}
