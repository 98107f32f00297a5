//go:build linux

package provision

import (
	"context"
	"fmt"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	simnet "github.com/terrella-go/terrella/net"
)

// becomeClient makes the first goroutine of a world what a test's function is in its own. It gets variables of its own,
// and keeps the files of the real machine, but uses the simulated network.
func becomeClient(network *simnet.Network) {
	const own = kernel.Group(0)
	host, _ := network.AddHost("test") // the name is valid
	own.NewVariables(false)
	own.SetProcess(goproc.New(&machine.Machine{Name: "test", Host: host, Print: func(string) {}}), false)
	kernel.Initialize()
}

// runClient runs the step's client once its script asks for that. It does nothing if the script ends before.
func (s Step) runClient(d *disk.Disk, ended <-chan struct{}) error {
	for _, err := d.Stat(asked); err != nil; _, err = d.Stat(asked) {
		select {
		case <-ended:
			return nil
		case <-time.After(10 * time.Millisecond):
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	if err := s.Client(ctx); err != nil {
		return err
	}
	return disk.WriteFile(d, answered, nil, 0o644)
}

// panicked returns the error for a panic of a client.
func panicked(v any) error {
	if frames := kernel.PanicStack().Frames; len(frames) > 0 {
		return fmt.Errorf("panic at %s:%d: %v", frames[0].File, frames[0].Line, v)
	}
	return fmt.Errorf("panic: %v", v)
}
