// Package inside has worlds whose state at each moment is known, for commands and debuggers to look at.
package inside

import (
	"context"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

func TestProgram(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Main("counter", "./cmd/counter")
		w.Run(2 * time.Second)
	})
}

// The client adds an order and a visit at 10s, 20s and 30s. The cache is down from 32s to 34s.
func TestServers(t *testing.T) {
	bin, err := installed.Postgres()
	if err != nil {
		t.Fatal(err)
	}
	sim.Test(t, func(w *sim.World) {
		services.Postgres(w, "db", services.Schema("schema.sql"))
		services.Redis(w, "cache", services.Setting("port", "7000"), services.Setting("requirepass", "tiger-lily-42"))
		w.Inject(sim.Plan{"crash cache at 32s for 2s"})
		w.Client(func(context.Context, *sim.Node) {
			for id := 1; id <= 3; id++ {
				time.Sleep(time.Duration(id)*10*time.Second - w.Elapsed())
				insert := fmt.Sprintf("insert into orders values (%d)", id)
				if out, err := exec.Command(filepath.Join(bin, "psql"), "-h", "db", "-U", "postgres", "-c", insert).CombinedOutput(); err != nil {
					w.Fatalf("psql: %v: %s", err, out)
				}
				conn, err := net.Dial("tcp", "cache:7000")
				if err != nil {
					w.Fatal(err)
				}
				fmt.Fprint(conn, "AUTH tiger-lily-42\r\nINCR visits\r\n")
			}
		})
		w.Run(35 * time.Second)
		w.Fatal("an order is missing")
	})
}

func TestCompose(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		compose.Up(w, "compose.yaml")
		w.Run(10 * time.Second)
	})
}
