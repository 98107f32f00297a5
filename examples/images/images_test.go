package images

import (
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/build/images"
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

// up starts one server of the compose file.
func up(w *sim.World, service string) {
	compose.Up(w, "compose.yaml", compose.Profiles(service), compose.Images(service))
}

// storm has clients write during a storm. It fails the world if a write that has succeeded is missing at the end.
func storm[C any](w *sim.World, faults sim.Storm, s workload.System[C], writes workload.Writes[C]) {
	w.Inject(faults)
	s.Every, s.MaxValue, s.Duration = 500*time.Millisecond, 64, 10*time.Second
	workload.Run(w, s, writes)
}
