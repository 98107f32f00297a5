package sim

import (
	"math/rand/v2"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/api"
	simnet "github.com/terrella-go/terrella/net"
)

// A World is one run of a test: nodes, the network between them, a clock and a seed. All its
// goroutines may call its methods. Assertion libraries accept it in place of a testing.TB. The
// first failure is reported.
type World struct{ engine api.World }

// Seed returns the seed of this world.
func (w *World) Seed() uint64 { return w.engine.Seed() }

// Now returns the world's time, in UTC, whatever the clocks of nodes show.
func (w *World) Now() time.Time { return w.engine.Now() }

// Elapsed returns the virtual time since the world began.
func (w *World) Elapsed() time.Duration { return w.engine.Elapsed() }

// Net returns the network between the nodes.
func (w *World) Net() *simnet.Network { return w.engine.Net() }

// SetDisks chooses the file system, drive, size and latency of disks that nodes ask for from now
// on. Storms draw no other models then. The world decides Seed and Now, so the options must not have those.
func (w *World) SetDisks(o disk.Options) { w.engine.SetDisks(o) }

// Rand returns random numbers by seed and name, the same in each call.
func (w *World) Rand(name string) *rand.Rand { return w.engine.Rand(name) }

// Run lets virtual time pass, and then ends the contexts of the clients. If a server with the option
// services.Platform is failing over by then, Run goes on until that is done.
func (w *World) Run(d time.Duration) { w.engine.Run(d) }

// Decode makes packets readable in recorded runs: decode returns the text for a payload, or false
// for one that it does not know.
func (w *World) Decode(decode func(payload []byte) (text string, ok bool)) { w.engine.Decode(decode) }
