//go:build linux

package programs

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// Generated sequences of calls about users and owners have the same results in an image as on the real kernel.
func TestUsersAreThoseOfLinux(t *testing.T) {
	sequences := "1000"
	if testing.Short() {
		sequences = "40"
	}
	program, dir := compile(t, "apart/users"), t.TempDir()
	const lacksRights = 3 // its exit code
	native := exec.Command(program, dir, sequences)
	if out, err := native.CombinedOutput(); native.ProcessState.ExitCode() == lacksRights {
		t.Skip("the real kernel can only be asked by root, with the capabilities of a container")
	} else if err != nil {
		t.Fatalf("on the real kernel: %v %s", err, out)
	}
	want, err := os.ReadFile(filepath.Join(dir, "output"))
	if err != nil {
		t.Fatal(err)
	}
	const image = "terrella.test/users"
	imagetest.Install(t, image, images.Config{Cmd: []string{"users", "/data", sequences}, Volumes: []string{"/data"}},
		imagetest.Programs(t, program)...)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		n := services.Image(w, "node", image)
		for n.Running() {
			time.Sleep(time.Second)
		}
		got, _ := disk.ReadFile(n.Disk(), "data/output") // a missing file differs too
		if d := difference(string(want), string(got)); d != "" {
			w.Errorf("a node answers differently:\n%s", d)
		}
	})
}
