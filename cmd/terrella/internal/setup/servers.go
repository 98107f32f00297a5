package setup

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/world/machine/native/stub"
)

// examineServers checks that real programs and the installed servers run in worlds. Many tests need none.
// So what is missing gets a note, and only a server that is installed and does not work is a failure.
func (d *doctor) examineServers(tc *build.Toolchain, dir string) error {
	if err := stub.Probe(); err != nil {
		d.line(note, "real programs", "this system can't run them in a world: "+err.Error())
		return nil
	}
	d.ok("real programs", "can run in a world")
	binary := ""
	for _, server := range []struct {
		name string
		find func() (string, error)
	}{{"PostgreSQL", installed.Postgres}, {"Redis", installed.Redis}} {
		at, err := server.find()
		if err != nil {
			d.line(note, server.name, err.Error())
			continue
		}
		if binary == "" {
			d.line("", "servers", "building their check ...")
			binary = filepath.Join(dir, "servers.exe")
			const tests = self.Module + "/sim/services/internal/selfcheck"
			if out, err := tc.Build("test", "-c", "-vet=off", "-o", binary, tests); err != nil {
				return d.fail("servers", fmt.Errorf("go test -c: %w\n%s", err, bytes.TrimSpace(out)))
			}
		}
		cmd := exec.Command(binary, "-test.run=^Test"+server.name+"$", "-sim.verify", "-sim.dir=", "-sim.shrinktime=0")
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); err != nil {
			return d.fail(server.name, fmt.Errorf("%s does not work in a world: %w\n%s", at, err, out))
		}
		d.ok(server.name, "%s; a replica survives a power failure and is promoted, the same in two runs", at)
	}
	return nil
}
