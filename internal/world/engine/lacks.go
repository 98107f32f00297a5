package engine

import (
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"
	"strconv"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/place"
)

// An existing test may fail only because its world lacks a server or a variable. So the world notes what the test
// has looked for in vain, and terrella flaky names that instead of blaming the test.

// dockerCommands are the programs by which a test asks for containers without Docker's API.
var dockerCommands = []string{"docker", "docker-compose", "podman", "podman-compose", "nerdctl"}

// noteMiss is told what the node of an existing test does not have.
func (it *integration) noteMiss(what machine.Missing, name string) {
	const most = 256
	add := func(list *[]string, text string) (added bool) {
		it.w.mu.Lock()
		defer it.w.mu.Unlock()
		if added = len(*list) < most && !slices.Contains(*list, text); added {
			*list = append(*list, text)
		}
		return added
	}
	kernel.Unmarked(0, func() {
		switch noted := &it.noted; what {
		case machine.MissingVariable:
			if !add(&it.lookedFor, name) { // a program may ask in a loop, and a stack is costly
				return
			}
			asker := askerOfVariable()
			if place.RunsOwnCode(kernel.Frame{Func: asker}) {
				add(&noted.Unset, name)
			} else if !source.Standard(asker, source.TestPackage()) && !initializesLibrary() {
				add(&noted.UnsetForLibraries, name)
			}
		case machine.MissingProgram:
			if slices.Contains(dockerCommands, path.Base(name)) {
				add(&noted.Unreached, "the command "+path.Base(name))
			}
		case machine.MissingHost:
			add(&it.unknown, name)
			add(&noted.Unreached, name)
		case machine.MissingAddress:
			add(&noted.Unreached, name)
		case machine.MissingFile:
			if isRealSocket(name) { // go test would find it, and go on to dial it
				add(&noted.Unreached, name)
			}
		}
	})
}

// isRealSocket reports whether the real machine has a Unix socket at a path.
func isRealSocket(name string) (is bool) {
	kernel.OnRealMachine(func() {
		info, err := os.Stat(name)
		is = err == nil && info.Mode().Type() == fs.ModeSocket
	})
	return is
}

// askerOfVariable returns the function that is calling os.Getenv, or one of its relatives.
func askerOfVariable() string {
	pcs := make([]uintptr, 32)
	for frames, more := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if pkg := source.PackageOf(f.Function); !source.Machinery(f.Function) && pkg != "os" && pkg != "syscall" {
			return f.Function
		}
	}
	return ""
}

// missedPorts returns the ports that an existing test has dialled, and that were never open: those of its own machine,
// and those that a stand-in lacks although it has come up, such as the console of MinIO.
func (it *integration) missedPorts() (addresses []string) {
	if it.test == nil {
		return nil
	}
	for _, port := range hooks.OfHost(it.test.Host).Ports().Missed {
		addresses = append(addresses, localPort(port))
	}
	for _, n := range it.w.nodes.All() {
		if !n.Server || n.Host == nil {
			continue
		}
		if ports := hooks.OfHost(n.Host).Ports(); ports.Ever != nil {
			for _, port := range ports.Lacking {
				addresses = append(addresses, n.Name+":"+strconv.Itoa(port))
			}
		}
	}
	return addresses
}

// openedPorts returns the ports at which an existing test has listened.
func (it *integration) openedPorts() (addresses []string) {
	if it.test != nil {
		for _, port := range hooks.OfHost(it.test.Host).Ports().Ever {
			addresses = append(addresses, localPort(port.Number))
		}
	}
	return addresses
}

func localPort(port int) string { return "localhost:" + strconv.Itoa(port) }
