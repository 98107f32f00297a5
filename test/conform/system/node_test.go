//go:build linux

package system

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"testing"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/prng"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// onNode runs a program on a node of two worlds, and returns what it printed in each.
func onNode(t *testing.T, p program) (printed []string) {
	t.Helper()
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		var out bytes.Buffer
		done := make(chan struct{})
		w.Node("node", func(context.Context, *sim.Node) error {
			defer close(done)
			inNewFolder(func() { p.run(&out) })
			return nil
		})
		<-done
		printed = append(printed, life{output: out.Bytes(), end: "exit status 0"}.String())
	})
	return printed
}

func inNewFolder(f func()) {
	check(os.Mkdir("/tmp/program", 0o755))
	check(os.Chdir("/tmp/program"))
	f()
}

// watchedOnNode runs a program on a simulated machine without the node around it, which would judge
// how the process ends.
func watchedOnNode(t *testing.T, p program) []string {
	t.Helper()
	var out, printed bytes.Buffer
	end := "exit status 0"
	r := kernel.Run(kernel.Config{Seed: 1, MaxSteps: 1_000_000}, func() {
		network, err := simnet.New(simnet.Config{Seed: 1})
		check(err)
		defer network.Close()
		hooks.OfNetwork(network).Configure(hooks.NetworkConfig{})
		host, err := network.AddHost("node")
		check(err)
		d := disk.New(disk.Options{Seed: 1})
		group, done := kernel.NewGroup(), make(chan struct{})
		m := &machine.Machine{
			Name: "node", Host: host, Number: 1,
			Disk:  func() *disk.Disk { return d },
			Print: func(line string) { printed.WriteString(line + "\n") },
			Exit: func(code int, reason string) {
				if end = fmt.Sprint("exit status ", code); reason != "" {
					end = "signal: " + reason
				}
				close(done)
				group.Kill()
			},
		}
		process := goproc.New(m)
		defer m.Release()
		group.SetProcess(process, goproc.Hosted)
		group.Go(prng.Seed(1), func() {
			inNewFolder(func() { p.run(&out) })
			os.Exit(0)
		})
		<-done
		process.End()
	})
	if r.Outcome != kernel.Done {
		t.Errorf("the world ended with %v", r.Outcome)
	}
	return []string{life{out.Bytes(), printed.Bytes(), end}.String()}
}
