package services_test

import (
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

var flatWorlds = flag.Int("flat.worlds", 20, "run so many worlds of each server in TestUseStaysFlat")

// A use is what this process has of the machine.
type use struct {
	descriptors, mappings int
	heap                  uint64
}

func measure() use {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	files, _ := os.ReadDir("/proc/self/fd")
	maps, _ := os.ReadFile("/proc/self/maps")
	return use{len(files), strings.Count(string(maps), "memfd:"), m.HeapAlloc}
}

func TestUseStaysFlat(t *testing.T) {
	if testing.Short() {
		t.Skip("long: runs many worlds")
	}
	for _, kind := range []struct {
		name   string
		need   func(testing.TB)
		start  func(*sim.World, string, ...services.Option) *services.Server
		option services.Option
		write  string
	}{
		{"Postgres", needPostgres, services.Postgres, schema, insert},
		{"Redis", needRedis, services.Redis, services.AppendOnly("always"), appendOne},
	} {
		t.Run(kind.name, func(t *testing.T) {
			kind.need(t)
			const rounds = 10
			var first use
			for round := range rounds {
				t.Run(fmt.Sprint(round), func(t *testing.T) {
					sim.Config{Runs: max(*flatWorlds/rounds, 1)}.Test(t, func(w *sim.World) {
						s := kind.start(w, "db", kind.option)
						once(s, kind.write, 1)
						s.Crash()
					})
				})
				now := measure()
				if t.Logf("%+v", now); round == 0 {
					first = now
				}
				const slack = 2 << 20
				// On a busy machine, the last world may stay in memory for a moment. What has leaked stays for good.
				for tries := 10; tries > 0 && now.heap > first.heap+slack; tries-- {
					time.Sleep(100 * time.Millisecond)
					now = measure()
				}
				if now.descriptors != first.descriptors || now.mappings != first.mappings || now.heap > first.heap+slack {
					t.Fatalf("after the first tenth of the worlds it was %+v", first)
				}
			}
		})
	}
}
