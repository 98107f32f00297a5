package sim_test

import (
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

func ExampleWorld_Main() {
	var t *testing.T // that of your test
	sim.Test(t, func(w *sim.World) {
		api := w.Main("api", "./cmd/api@v1.4.0", "-listen=:80")
		time.Sleep(10 * time.Second)
		api.UpgradeTo("./cmd/api")
	})
}

func ExampleWorld_Deploy() {
	var t *testing.T // that of your test
	sim.Test(t, func(w *sim.World) {
		w.Deploy(sim.Deployment{Name: "migrate", Program: "./cmd/migrate", Job: true, Restart: sim.RestartNever})
		w.Deploy(sim.Deployment{Name: "mailer", Program: "./cmd/mailer", Restart: sim.RestartOnFailure})
		api := w.Deploy(sim.Deployment{
			Name: "api", Program: "./cmd/api", Args: []string{"-config=api.yaml"}, Env: []string{"PORT=80"},
			Dir: "/etc/api", Files: os.DirFS("testdata/root"), Replicas: 3, Restart: sim.RestartAlways,
			Health: func(n *sim.Node) error {
				r, err := http.Get("http://" + n.Name() + "/health")
				if err == nil {
					r.Body.Close()
				}
				return err
			},
		})
		w.Inject(sim.Storm{Nodes: api, Versions: []string{"./cmd/api@HEAD~1", "./cmd/api"}})
		w.Run(time.Minute)
	})
}
