//go:build linux

package provision

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	simnet "github.com/terrella-go/terrella/net"
)

// An entry script usually prepares its data, and then replaces itself with the server. At such an exec, the disk and a
// machine.Start often hold the container's whole state. So the container is started once in a world of its own, until
// it shows itself to other machines. The last such exec before that is its shortcut.

// A container gets so much virtual time, and so many system calls, to reach its shortcut.
const mostPreparing, mostCalls = 2 * time.Minute, 3_000_000

// ownAddress is that of the container meanwhile. A shortcut is useless if it has kept this address.
const ownAddress = "10.254.253.252"

// A firstStart is a shortcut as the cache has it. It has no files if the container has no shortcut.
type firstStart struct {
	Files []hooks.RootFile
	Start machine.Start
	Takes time.Duration
	Lines []string

	cutShort bool // the real machine may have ended the search for it, so the cache does not keep it
}

// rehearse starts the container, outside of any world.
func (c Container) rehearse() (found firstStart, err error) {
	var d *disk.Disk
	var files *hooks.Image
	var dialled bool
	var lines []string
	m := &machine.Machine{
		Name: c.Hostname, Number: 1, MoreHosts: c.Hosts, FromImage: true,
		Disk: func() *disk.Disk { return d }, Dials: func() { dialled = true },
		Print: func(line string) { lines = append(lines, line) },
	}
	defer m.Release()
	isAlone := func() bool {
		isPublic := func(p hooks.Port) bool { return !p.Loopback }
		return !dialled && !slices.ContainsFunc(hooks.OfHost(m.Host).Ports().Ever, isPublic)
	}
	var began time.Time
	var started bool
	var calls int
	m.Supervisor = machine.Supervisor{
		Watchdog: mostComputing,
		Fail: func(string, string, string) { // a world that meets that too will report it
			found.cutShort = true
			kernel.Stop()
		},
		Called: func(machine.RealCall) {
			if calls++; calls == mostCalls {
				kernel.Stop()
			}
		},
		Starts: func(s machine.Start) {
			if started && isAlone() { // the first program is the entry script itself
				files, found.Start, found.Takes = hooks.OfDisk(d).Image(), s, kernel.Since(began)
				found.Lines = slices.Clone(lines)
			}
			started = true
		},
	}
	// Replicas must not draw the same ids, whether from random numbers or from the time.
	seed := fnv.New64a()
	seed.Write([]byte(c.Hostname))
	kernel.Run(kernel.Config{Seed: seed.Sum64(), Strategy: kernel.FIFO, Start: c.Time, MaxTime: mostPreparing}, func() {
		d, began = disk.New(disk.Options{Now: time.Now, Files: c.Root}), kernel.WorldTime()
		time.Sleep(time.Duration(seed.Sum64() % uint64(50*time.Millisecond)))
		network, _ := simnet.New(simnet.Config{}) // the zero configuration and the name are valid
		m.Host, _ = network.AddHost("setup")
		if err = hooks.OfHost(m.Host).FixAddress(netip.MustParseAddr(ownAddress)); err != nil {
			return
		}
		group, p, done := kernel.NewGroup(), goproc.New(m), make(chan error, 1)
		group.SetProcess(p, goproc.Hosted)
		group.Go(0, func() { done <- p.RunContainer(context.Background(), c.Start, 0, c.Init) })
		for len(done) == 0 && isAlone() {
			time.Sleep(10 * time.Millisecond)
		}
		if len(done) > 0 {
			if err = <-done; errors.As(err, new(*goproc.EndError)) {
				err = nil
			}
		}
		kernel.Stop()
	})
	if files != nil {
		found.Files = hooks.Images.FilesOfRoot(files)
	}
	if found.keepsAddress() {
		return firstStart{cutShort: found.cutShort}, err
	}
	return found, err
}

// keepsAddress reports whether the container has noted its address anywhere. A world gives it another.
func (s firstStart) keepsAddress() bool {
	address := []byte(ownAddress)
	for _, f := range s.Files {
		var before []byte // the address may lie across two blocks
		for _, b := range f.Blocks {
			border := append(before, b.Data[:min(len(b.Data), len(ownAddress))]...)
			if f.Name != "etc/hosts" && (bytes.Contains(b.Data, address) || bytes.Contains(border, address)) {
				return true
			}
			before = slices.Clone(b.Data[max(0, len(b.Data)-len(ownAddress)):])
		}
	}
	return strings.Contains(fmt.Sprint(s.Start.Args, s.Start.Env), ownAddress)
}
