package images

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/images"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/workload"
)

// password is that of the compose file.
const password = "for-tests-only"

// need skips a test whose image has not been pulled.
func need(t *testing.T, image string) {
	t.Helper()
	if testing.Short() {
		t.Skip("long: each world starts a large server several times")
	}
	if !images.Cached(image) {
		t.Skipf("run `terrella pull %s` first", image)
	}
}

// storm returns a world in which clients write to one server of the compose file during a storm. It fails if a write
// that has succeeded is missing at the end.
func storm[C any](service string, faults sim.Storm, s workload.System[C], writes workload.Writes[C]) func(*sim.World) {
	return func(w *sim.World) {
		compose.Up(w, "compose.yaml", compose.Profiles(service), compose.Images(service))
		w.Inject(faults)
		s.Every, s.MaxValue, s.Duration = 500*time.Millisecond, 64, 10*time.Second
		workload.Run(w, s, writes)
	}
}
