package engine

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/machine/goproc"
	"github.com/terrella-go/terrella/internal/world/node"
	"github.com/terrella-go/terrella/internal/world/place"
)

// Existing implements [api.Engine].
func (engine) Existing(t *testing.T, c api.Config, test func(*testing.T)) {
	t.Helper()
	testConfig{Config: c}.runExisting(t, test, nil, nil)
}

// runExisting runs a test after some others. Begin returns the servers of a world, and is nil for a test without any.
func (c testConfig) runExisting(t *testing.T, test func(*testing.T), earlier []string,
	begin func(any) control.Servers) {
	t.Helper()
	name := runtime.FuncForPC(reflect.ValueOf(test).Pointer()).Name()
	name = name[strings.LastIndexByte(name, '.')+1:]
	if earlier != nil {
		name = "(" + strings.Join(earlier, "|") + "|" + name + ")"
	}
	c.testExisting(t, begin, func(w *World, start func(string, ...string) *Node) {
		<-start(name).node.Process().Exited
		w.mu.Lock()
		ran := w.t != nil // package testing asks for it when it runs tests
		w.mu.Unlock()
		if !ran {
			w.T().Skip("the process ends before it runs any test")
		}
	})
}

// testExisting runs worlds that have a node for the package's tests. Run is called when their servers are up. It starts
// the tests that a pattern matches, with some flags.
func (c testConfig) testExisting(
	t *testing.T, begin func(any) control.Servers, run func(w *World, start func(pattern string, flags ...string) *Node),
) {
	t.Helper()
	if !goproc.Hosted {
		t.Fatalf("sim: existing tests need simulated machines, which there are on Linux. %s", installed.ToLinux())
	}
	read := packageFiles
	if begin != nil {
		read = repositoryFiles
	}
	files, err := read()
	if err != nil {
		t.Fatalf("sim: the files of the package can't be read: %v", err)
	}
	if c.MaxTime == 0 {
		c.MaxTime = 10 * time.Minute // as go test -timeout
	}
	if c.MaxStill == 0 {
		c.MaxStill = existingMaxStill
	}
	if c.Start.IsZero() {
		c.Start = testsBegin
	}
	c.existing = true
	c.test(t, api.Func{Call: func(world api.World) {
		w := world.(*World)
		w.integration.mayLookFor = initializesLibrary // the processes of servers initialize the test's packages too
		o := disk.Options{Files: files}
		if !w.config.ExactTime {
			o.Latency = usualDisk
		}
		var n *Node
		if begin == nil {
			w.SetDisks(o)
			n = w.addNode(node.Options{Name: "test"})
		} else {
			n = w.integration.addNodeWithServers(begin(w.handle), o)
		}
		w.integration.test, n.node.Machine.Misses = n.node, w.integration.noteMiss
		n.node.Machine.NoChildren = true // they would not find the files that they have under go test
		around := w.surround(n.node)
		run(w, func(pattern string, flags ...string) *Node {
			tests := launchOf(func() {
				around.enter()
				if err := os.Chdir(packageFolder); err != nil {
					panic(err)
				}
				kernel.Main()
			}, append([]string{filepath.Base(os.Args[0]), "-test.run=^" + pattern + "$"}, flags...))
			tests.Tests = true
			n.start(tests)
			kernel.Group(0).Hide() // a test that looks for leaks must not find this goroutine
			if begin != nil {
				w.integration.servers.Run()
			}
			return n
		})
	}})
}

// initializesLibrary reports whether the current goroutine runs the initialization of a package of another module.
// Some libraries look for optional programs then, whether or not the test uses them.
func initializesLibrary() bool {
	pcs := make([]uintptr, 100)
	for frames, more := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if initFunction.MatchString(f.Function) && !source.Machinery(f.Function) {
			return !place.RunsOwnCode(kernel.Frame{Func: f.Function})
		}
	}
	return false
}

var initFunction = regexp.MustCompile(`[^)]\.init(\.\d+)?$`)

// existingMaxStill is more than the default of other tests: some move gigabytes without a pause.
const existingMaxStill = 10_000_000

// packageFolder is where the tests of this process run.
var packageFolder, _ = os.Getwd()

// maxTestFile is the size of a file that the disks of tests do not hold any more.
const maxTestFile = 16 << 20

// packageFiles returns what the disks of nodes hold that run tests of this package.
var packageFiles = sync.OnceValues(func() (*hooks.Image, error) {
	return hooks.Images.New(func(to any) error {
		d := to.(*disk.Disk)
		if err := copyFolder(d, packageFolder, func(string) bool { return true }); err != nil {
			return err
		}
		//lint:ignore SA1019 package time looks for its zones there, whether or not the folder still exists
		zones := filepath.Join(runtime.GOROOT(), "lib", "time")
		if err := copyFolder(d, zones, func(string) bool { return true }); err != nil && !os.IsNotExist(err) {
			return err
		}
		root := project.ModuleRoot(packageFolder)
		if root == "" {
			return nil
		}
		return copyFolder(d, root, func(name string) bool {
			return filepath.Dir(name) == root || strings.Contains(name, string(filepath.Separator)+"testdata"+string(filepath.Separator))
		})
	})
})

// copyFolder copies a folder of the real machine to the same place of a disk, with the files that are wanted.
func copyFolder(d *disk.Disk, from string, wanted func(name string) bool) error {
	return filepath.WalkDir(from, func(name string, e fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrPermission) && name != from { // such as the volume of a container
			return nil
		} else if err != nil {
			return err
		}
		to := strings.TrimPrefix(filepath.ToSlash(name), "/")
		switch {
		case e.IsDir() && (e.Name() == ".git" || e.Name() == "node_modules"):
			return filepath.SkipDir
		case e.IsDir():
			return d.MkdirAll(to, 0o755)
		case !wanted(name):
			return nil
		case e.Type()&fs.ModeSymlink != 0:
			target, err := os.Readlink(name)
			if err == nil {
				_ = d.Symlink(target, to) // it may be there from another copy
			}
			return err
		}
		info, err := e.Info()
		if err != nil || !e.Type().IsRegular() || info.Size() > maxTestFile {
			return err
		}
		data, err := os.ReadFile(name)
		if errors.Is(err, fs.ErrPermission) {
			return nil
		} else if err != nil {
			return err
		}
		return disk.WriteFile(d, to, data, info.Mode()|0o600)
	})
}
