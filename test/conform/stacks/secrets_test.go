package stacks

import (
	"os/exec"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

// The failure has the values of settings without their names, so only the settings tell that they are secrets.
func TestSecretSettingsAreMasked(t *testing.T) {
	up := func(w *sim.World) {
		compose.Up(w, "testdata/secrets.yaml", compose.EnvFile("testdata/secrets.env"))
		w.Deploy(sim.Deployment{Name: "deployed", Program: probe, Env: []string{"API_TOKEN=covert-variable"}})
		w.Main("started", probe, "job", "--password", "covert-argument")
	}
	worlds(t, up) // which links the program, as the process that fails could not
	fails(t, func(w *sim.World) {
		up(w)
		w.Fatal("saw covert-renamed covert-in-a-url covert-file covert-variable covert-argument of postgres")
	}, "saw *** *** *** *** *** of postgres")
}

func TestSecretOptionsOfServersAreMasked(t *testing.T) {
	if _, err := exec.LookPath("redis-server"); err != nil {
		t.Skip("Redis is not installed")
	}
	fails(t, func(w *sim.World) {
		services.Redis(w, "cache", services.Setting("requirepass", "covert-option"))
		w.Fatal("saw covert-option there")
	}, "saw *** there")
}
