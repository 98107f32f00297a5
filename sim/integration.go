package sim

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/worker"
	"github.com/terrella-go/terrella/sim/internal/control"
)

// An integration is what a world has for an existing test with servers.
type integration struct {
	servers control.Servers // nil if it has none

	// What follows is guarded by the world's lock.
	noted   worker.Servers
	unknown []string // the names that the test has looked up in vain
}

// serversNoted returns what the test has asked for. A difference may quote its settings.
func (w *World) serversNoted() worker.Servers {
	s := w.integration.noted
	s.Differences = slices.Clone(s.Differences)
	for i, text := range s.Differences {
		s.Differences[i] = w.secrets().Mask(text)
	}
	return s
}

// addNodeWithServers starts the servers of a test, and returns its node. Only that gets a disk with these options.
func (w *World) addNodeWithServers(servers control.Servers, o disk.Options) *Node {
	w.integration.servers = servers
	env := servers.Start()
	n := w.addNode(&Node{name: "test", ownDisk: &o})
	n.machine.Variables = append(n.machine.Variables, env...)
	n.machine.Misses = func(name string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.integration.unknown = append(w.integration.unknown, name)
	}
	// Docker's client libraries look for optional programs as they are initialized, whatever the test does.
	n.machine.Refused = func(err error) {
		if library := initializingLibrary(); library != "" {
			worldControl{w}.NoteDifference(fmt.Sprintf("as %s is initialized: %v", library, err))
		} else {
			n.noteRefusal(err)
		}
	}
	servers.Attach(n)
	return n
}

// initializingLibrary returns the package of another module whose initialization the current goroutine runs, or "".
func initializingLibrary() string {
	pcs := make([]uintptr, 100)
	for frames, more := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		alone := kernel.Stack{Frames: []kernel.Frame{{Func: f.Function}}}
		if initFunction.MatchString(f.Function) && !runsOwnCode(alone) {
			return source.PackageOf(f.Function)
		}
	}
	return ""
}

var initFunction = regexp.MustCompile(`[^)]\.init(\.\d+)?$`)

// repositoryFiles is packageFiles for an integration test, whose migrations and settings may lie anywhere in its
// repository.
var repositoryFiles = sync.OnceValues(func() (*hooks.Image, error) {
	files, err := packageFiles()
	module := cmp.Or(project.ModuleRoot(packageFolder), packageFolder)
	if err != nil {
		return nil, err
	}
	return hooks.Extend(files, func(to any) error {
		return copyFolder(to.(*disk.Disk), cmp.Or(project.RepositoryRoot(module), module), func(name string) bool {
			const maxOutside = 1 << 20 // the repository may have much else
			if filepath.Ext(name) == ".go" || strings.HasPrefix(name, filepath.Join(module, "vendor")+"/") {
				return false
			}
			info, err := os.Lstat(name)
			return err == nil && (info.Size() <= maxOutside || strings.HasPrefix(name, module+"/"))
		})
	})
})
