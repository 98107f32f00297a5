package hashiraft

import (
	"fmt"
	"testing"
	"time"

	"github.com/terrella-go/terrella/examples/internal/planted"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
	"pgregory.net/rapid"
)

// allLogs is more than a world's entries. A server whose log is ahead of a snapshot that it is sent panics in raft 1.8.0, or asks
// for that snapshot for ever (issue 697 of hashicorp/raft). With a snapshot every 64 entries storms find that first.
const allLogs = 1 << 16

// TestDefaultStorm is TestHashiRaft with the library's own storm, whose plan shrinks. With
// HASHIRAFT_FORGET_VOTES=1 it finds the bug. Time is exact: a server that is late moves all elections
// after that, and the plan would seldom get small.
func TestDefaultStorm(t *testing.T) {
	sim.Config{Runs: 8, ExactTime: true}.Test(t, farApart(false))
}

// TestForgetfulVoters has the bug of [Config.ForgetVotes]. The default storm has to find it.
func TestForgetfulVoters(t *testing.T) {
	if testing.Short() {
		t.Skip("long: searches for a rare bug")
	}
	sim.Config{Planted: true, Expect: unsafeVote, Runs: 5000}.Test(t, farApart(true))
}

// TestFaithfulVoters is TestForgetfulVoters without the bug. Eight worlds would seldom notice the
// bug, so it first replays a kept plan that does; see TestFix.
func TestFaithfulVoters(t *testing.T) { sim.Config{Runs: 8}.Test(t, farApart(false)) }

// farApart returns a world whose servers are as on three continents: elections take a while.
func farApart(forget bool) func(*sim.World) {
	return func(w *sim.World) {
		if err := w.Net().SetLinks(simnet.Link{Latency: simnet.Constant(100 * time.Millisecond)}); err != nil {
			w.Fatal(err)
		}
		c := newCluster(w, 3+2*w.Rand("cluster").IntN(2), Config{TrailingLogs: allLogs, ForgetVotes: forget})
		pauses := rapid.IntRange(100, 5000)
		var writers []*writer
		for i := range 3 {
			writers = append(writers, c.writeAfter(fmt.Sprintf("register%d", i), func() time.Duration {
				return time.Duration(sim.Draw(w, pauses, "pause in ms")) * time.Millisecond
			}))
		}
		c.weather(writers)
	}
}

// weather takes the cluster through the default storm, and checks it afterwards. Raft panics when it
// can't write down its term, so the disks work.
func (c *cluster) weather(writers []*writer) {
	w := c.w
	w.Inject(sim.Storm{Without: []string{"io-error", "disk-full"}})
	w.Run(stormTime)
	w.Heal()
	for _, wr := range writers {
		w.Eventually(healTime, "acknowledged writes are there: "+wr.register, wr.check)
	}
	w.Eventually(healTime, "the servers agree", c.agree)
}

// Each fault moves the elections that follow. So how small the plan gets depends on the seed, and
// the test only demands that it shrinks.
func TestForgottenVoteShrinks(t *testing.T) {
	planted.Check(t, planted.Bug{
		Test: "TestDefaultStorm", Env: "HASHIRAFT_FORGET_VOTES=1", Nodes: []string{"a", "b", "c"},
	})
}

// unsafeVote is the failure that TestForgetfulVoters expects.
const unsafeVote = `^(election safety|log matching|state-machine safety|leader completeness): `
