package planted

import (
	"context"
	"log"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func TestGivesUpOnAFullDisk(t *testing.T) {
	sim.Config{Runs: 3, ExactTime: true}.Test(t, func(w *sim.World) {
		w.Node("a", func(ctx context.Context, _ *sim.Node) error {
			time.Sleep(2 * time.Second)
			if err := os.WriteFile("state", []byte("x"), 0o644); err != nil {
				log.Fatal(err)
			}
			<-ctx.Done()
			return nil
		})
		w.Inject(sim.Plan{"disk-full a at 1s for 2s"})
		time.Sleep(time.Minute)
	})
}
