//go:build ignore

package testing

import (
	"context"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	_ "unsafe" // for linkname
)

// A world has a T of its own, made at its first use. Package sim, which knows worlds, gives it a
// simTest: what becomes of all that the test logs and reports. Subtests share it. Otherwise it is
// an ordinary T: it has its own context, cleanups, subtests and folders, which end with the world.

// A simTest connects a T with its world. Package sim declares it again.
type simTest struct {
	world    any                                    // the value that the world was given to keep
	write    func(text []byte)                      // takes whole lines of output
	failed   func() bool                            // reports whether the world has failed
	fail     func(message string, at runtime.Frame) // records a failure
	panicked func(v any)                            // ends the world for a panic
	end      func()                                 // ends the world as failed
	skip     func(output string)                    // ends the world as skipped
	onNode   func(f func()) func()                  // has f run on the current goroutine's node
	choose   func() string                          // names the only test that a process runs; may be nil
	folders  []string                               // to be removed after the world
	reported bool                                   // what is written now was told by fail
	own      bool                                   // the T is that of a process which runs tests itself
}

// Write is how output of the T gets to the world. Only the turn protects a simTest, so the race
// detector does not look at the functions that change one.
//
//go:norace
func (s *simTest) Write(text []byte) (int, error) {
	if !s.reported {
		s.write(text)
	}
	return len(text), nil
}

//go:linkname runtime_simValue runtime.simValue
func runtime_simValue() any

//go:linkname runtime_simHosted runtime.simHosted
func runtime_simHosted() bool

//go:linkname runtime_simRunsTests runtime.simRunsTests
func runtime_simRunsTests() bool

//go:linkname runtime_simBeginsTest runtime.simBeginsTest
func runtime_simBeginsTest()

//go:linkname runtime_simUnmarked runtime.simUnmarked
func runtime_simUnmarked(rand uint64) (outer uint64)

//go:linkname runtime_simMarked runtime.simMarked
func runtime_simMarked(outer uint64)

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() {
	runtime_simAddOffer("testing.simNew", simNew)
	runtime_simAddOffer("testing.simFinish", simFinish)
	runtime_simAddOffer("testing.simEnded", simEnded)
	runtime_simAddOffer("testing.simInstead", func(f func([]InternalTest) []InternalTest) { simInstead = f })
}

// simInstead returns the tests that run in place of those of the program. If it is nil, those run.
var simInstead func([]InternalTest) []InternalTest

// simStart is called by a main function that is about to run the program's tests. If there are
// others to run, it runs them, and does not return. Those of the program are for processes of
// worlds.
func simStart(deps testDeps, tests []InternalTest) {
	if simInstead == nil || runtime_simValue() != nil {
		return
	}
	others := simInstead(tests)
	simInstead = nil
	os.Exit(MainStart(deps, others, nil, nil, nil).Run())
}

// simProcessTest returns what the tests of a process report to: the world that they run in, if any.
func simProcessTest() *simTest {
	w, ok := runtime_simValue().(interface{ T() *T })
	if !ok {
		return nil
	}
	own := *w.T().sim
	own.own = true
	return &own
}

// simChosen returns those of a process's tests that its world wants. It is called after TestMain has prepared them.
func simChosen(tests []InternalTest) []InternalTest {
	s := simProcessTest()
	if s == nil || s.choose == nil {
		return tests
	}
	name := s.choose()
	return slices.DeleteFunc(slices.Clone(tests), func(t InternalTest) bool { return t.Name != name })
}

// simNew returns the T of a world that the test outer runs.
func simNew(outer *T, s *simTest) *T {
	ctx, cancel := context.WithCancel(context.Background())
	t := &T{
		common: common{
			barrier:   make(chan bool),
			signal:    make(chan bool, 1),
			name:      outer.name,
			level:     1,
			w:         s,
			chatty:    &chattyPrinter{w: s, lastName: outer.name},
			ctx:       ctx,
			cancelCtx: cancel,
			sim:       s,
		},
		// There is no deadline, which would be of real time, and no filter: -run and -skip choose among
		// tests, and what a world does follows from its seed alone.
		tstate: newTestState(runtime.GOMAXPROCS(0), &matcher{filter: simpleMatch{}, skip: alternationMatch{}, subNames: map[string]int32{}}),
	}
	t.modulePath, t.importPath = outer.modulePath, outer.importPath // they name the folder of artifacts
	t.setOutputWriter()
	return t
}

// simFinish does in a world what comes after a test's function: it runs the parallel subtests, and
// the cleanups.
func simFinish(t *T) {
	if len(t.sub) == 0 && len(t.cleanups) == 0 {
		// It may be there for a line in the log only, which must not show in the schedule.
		defer runtime_simMarked(runtime_simUnmarked(0))
	}
	if len(t.sub) > 0 {
		t.tstate.release()
		close(t.barrier)
		for _, sub := range t.sub {
			<-sub.signal
		}
	}
	t.runCleanup(normalPanic)
}

// simEnded is called when the world of t has ended, outside of it.
func simEnded(t *T) {
	t.done = true
	for _, dir := range t.sim.folders {
		os.RemoveAll(dir)
	}
}

// simHere returns what a call of a method of c acts on: in a world its T, if c is not of that world.
func (c *common) simHere() *common {
	v := runtime_simValue()
	if v == nil || c.sim != nil && c.sim.world == v || runtime_simRunsTests() {
		return c
	}
	if w, ok := v.(interface{ T() *T }); ok {
		return &w.T().common
	}
	return c
}

func (t *T) simHereT() *T {
	if c := t.common.simHere(); c != &t.common {
		return runtime_simValue().(interface{ T() *T }).T()
	}
	return t
}

func (o *outputWriter) simHere() *outputWriter {
	if o != nil && o.c != nil {
		if c := o.c.simHere(); c != o.c {
			return c.o
		}
	}
	return o
}

// simFails tells the world of a failure, at the first caller that is no helper. It is called by
// methods that the test calls, and returns the message.
//
//go:norace
func (c *common) simFails(message string) string {
	if c.sim != nil && !c.sim.failed() {
		defer runtime_simMarked(runtime_simUnmarked(0))
		c.mu.Lock()
		at := c.frameSkip(2)
		c.mu.Unlock()
		c.sim.fail(message, at)
		c.sim.reported = message != ""
	}
	return message
}

// simSaid is called when a text has been logged.
//
//go:norace
func (c *common) simSaid() {
	if c.sim != nil {
		c.sim.reported = false
	}
}

// simFailed reports whether c is the T of a world that has failed.
func (c *common) simFailed() bool { return c.sim != nil && c.parent == nil && c.sim.failed() }

func (c *common) simEnds() {
	if c.sim != nil {
		c.sim.end()
	}
}

// simSkips ends the world if it is skipped as a whole, and hands over what is not yet printed. A subtest just ends.
func (c *common) simSkips() {
	if c.sim != nil && (c.parent == nil || c.sim.own && c.parent.parent == nil) {
		c.sim.skip(string(c.output))
	}
}

// simPanics is called while the panic lasts.
func (c *common) simPanics(v any) {
	if c.sim != nil {
		c.sim.panicked(v)
	}
}

// simCleanup returns a function that does f where it was asked for: files and sockets of a node are the
// node's.
func (c *common) simCleanup(f func()) func() {
	if c.sim != nil && !c.sim.own && runtime_simHosted() {
		return c.sim.onNode(f)
	}
	return f
}

// simNodeDir makes a temporary folder on the disk of the current goroutine's node.
func (c *common) simNodeDir() string {
	dir, err := os.MkdirTemp("", "test")
	if err != nil {
		c.Fatalf("TempDir: %v", err)
	}
	return dir
}

// simFolder has a temporary folder removed after the world, which may end before its cleanups.
//
//go:norace
func (c *common) simFolder() {
	if c.sim != nil && !c.sim.own && !slices.Contains(c.sim.folders, c.tempDir) {
		c.sim.folders = append(c.sim.folders, c.tempDir)
	}
}

// simArtifacts makes the folder for artifacts. Worlds share one, and each begins with an empty one:
// the flag -sim.replay keeps those of a failure.
func (c *common) simArtifacts(base string) (string, error) {
	if c.sim == nil || c.sim.own {
		return os.MkdirTemp(base, "")
	}
	dir := filepath.Join(base, "world")
	if err := os.RemoveAll(dir); err != nil {
		return "", err
	}
	return dir, os.Mkdir(dir, 0o777)
}
