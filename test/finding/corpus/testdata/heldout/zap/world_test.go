//go:build ignore

package worlds

import (
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/zap/zapcore"

	"github.com/terrella-go/terrella/sim"
)

// A buffered log has all lines once it has been stopped.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		var out strings.Builder
		log := &zapcore.BufferedWriteSyncer{WS: zapcore.AddSync(&out), Size: 256, FlushInterval: 100 * time.Millisecond}
		var writers sync.WaitGroup
		for range 3 {
			writers.Go(func() {
				for range 20 {
					time.Sleep(rand.N(50 * time.Millisecond))
					if _, err := log.Write([]byte("a request was served\n")); err != nil {
						w.Errorf("Write: %v", err)
					}
				}
			})
		}
		writers.Wait()
		if err := log.Stop(); err != nil {
			w.Errorf("Stop: %v", err)
		}
		if lines := strings.Count(out.String(), "\n"); lines != 60 {
			w.Errorf("the log has %d lines; want 60", lines)
		}
	})
}
