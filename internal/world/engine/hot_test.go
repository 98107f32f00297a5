package engine_test

import (
	"context"
	"crypto/sha256"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/engine"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

func TestAHotFunctionIsNamedByItsCall(t *testing.T) {
	var samples atomic.Int64
	// hashing returns a world in which two nodes each compute for so many samples.
	hashing := func(wanted int64) func(api.World) {
		hash := func(context.Context, api.Node) error {
			data := make([]byte, 1<<20)
			kernel.Unmarked(0, func() {
				for enough := samples.Load() + wanted; samples.Load() < enough; {
					data[0] = sha256.Sum256(data)[0]
				}
			})
			return nil
		}
		return func(w api.World) {
			w.Node("a", hash)
			w.Node("b", hash)
			w.Run(time.Second)
		}
	}
	engine.Metered(t, false, nil, hashing(0)) // fills caches
	without := engine.Metered(t, false, nil, hashing(0))
	with := engine.Metered(t, true, func() { samples.Add(1) }, hashing(10))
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
