package sim_test

import (
	"context"
	"crypto/sha256"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

func TestAHotFunctionIsNamedByItsCall(t *testing.T) {
	var samples atomic.Int64
	// hashing returns a world in which two nodes each compute for so many samples.
	hashing := func(wanted int64) func(*sim.World) {
		hash := func(context.Context, *sim.Node) error {
			data := make([]byte, 1<<20)
			kernel.Unmarked(0, func() {
				for enough := samples.Load() + wanted; samples.Load() < enough; {
					data[0] = sha256.Sum256(data)[0]
				}
			})
			return nil
		}
		return func(w *sim.World) {
			w.Node("a", hash)
			w.Node("b", hash)
			w.Run(time.Second)
		}
	}
	sim.Metered(t, false, nil, hashing(0)) // fills caches
	without := sim.Metered(t, false, nil, hashing(0))
	with := sim.Metered(t, true, func() { samples.Add(1) }, hashing(10))
	if with.Schedule != without.Schedule || with.Events != without.Events {
		t.Errorf("the world gives %+v when its stacks are read, and else %+v", with, without)
	}
	for name := range with.CPU.Functions {
		if strings.HasPrefix(name, "sha256.Sum256 (hot_test.go:") {
			return
		}
	}
	t.Errorf("the hash is not among the functions %v", with.CPU.Functions)
}
