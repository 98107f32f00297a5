package hashiraft

import (
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// TestManyWriters: ten clients keep the leader busy through the default storm. Eight worlds would
// seldom notice the bug of TestFastHeartbeats, so it first replays a kept plan that does; see TestFix.
func TestManyWriters(t *testing.T) {
	sim.Config{Runs: 8}.Test(t, manyWriters(false))
}

// TestFastHeartbeats is TestManyWriters with the bug that raft 1.8.0 has; see [Config.FastHeartbeats]. Its worlds have to find it.
func TestFastHeartbeats(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: divergingLogs, Runs: 2000}.Test(t, manyWriters(true))
}

func manyWriters(fast bool) func(*sim.World) {
	return func(w *sim.World) {
		c := newCluster(w, 3, Config{TrailingLogs: allLogs, FastHeartbeats: fast})
		var writers []*writer
		for i := range 10 {
			writers = append(writers, c.write(fmt.Sprintf("register%d", i), 150*time.Millisecond))
		}
		c.weather(writers)
	}
}

// divergingLogs is the failure that TestFastHeartbeats expects.
const divergingLogs = `^(log matching|state-machine safety|leader completeness): `
