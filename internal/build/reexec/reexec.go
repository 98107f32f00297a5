package reexec

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// rebuiltEnv is set in the environment of a rebuilt binary's process, to what identity says of the
// binary that it stands in for.
const rebuiltEnv = "TERRELLA_REBUILT"

// Init is called by init functions of packages whose tests need the patched runtime. In a test
// binary without it, or with that of another version of Terrella, Init does not return. Elsewhere
// it does nothing.
//
// It also returns on a release of Go that can't be patched, so that the tests without worlds still run. The others
// have to ask [Unpatched].
func Init() { begin(true) }

// RebuildWithEngine is Init for a binary that lacks the engine of package sim, and so has to be built again even if it
// has the patched runtime.
func RebuildWithEngine() { begin(false) }

func begin(isComplete bool) {
	if !testing.Testing() {
		return
	}
	obstacle = toolchain.Supported(runtime.Version())
	if obstacle != nil {
		return
	}
	moveIntoContainer()
	original, rebuilt := os.LookupEnv(rebuiltEnv)
	switch version := patched.Version(); {
	case version == toolchain.Version() && !isComplete: // GOFLAGS may have lost the tag of terrella env
		fail(become(os.Args))
	case version == toolchain.Version():
		wasRebuilt = wasRebuilt || rebuilt
		os.Unsetenv(rebuiltEnv) // for processes that the tests start
		os.Unsetenv(toldEnv)
		cache.UseProgram()
		if !rebuilt && !link.Done() && link.Wanted(began.dir) != nil && byGo(os.Args) {
			fail(become(os.Args))
		}
		if rebuilt && !isBuiltLike(original) && !link.Done() {
			fail(fmt.Errorf("this test was built a second time, with the patched runtime, "+
				"and is not the same any more:\nit was %s\nand is %s\n%s", oneLine(original), oneLine(identity()), remedy))
		}
	case rebuilt:
		fail(fmt.Errorf("this test was built with the patched runtime, and does not have it: "+
			"its version is %q, not %q\n%s",
			version, toolchain.Version(), remedy))
	case version != "" && !byGo(os.Args):
		fail(errors.New("this test was built by a terrella command that is older or newer than the module " + module + " that the test uses. " +
			"Install the command again, from the source of that module:\n" +
			"cd \"$(go list -m -f '{{.Dir}}' " + module + ")\" && go install ./cmd/terrella"))
	default:
		err := become(os.Args)
		if version != "" || !errors.As(err, new(*toolchain.MovedError)) {
			fail(err)
		}
		obstacle = fmt.Errorf("%w\n%s", err, toolchain.Advice())
	}
}

// obstacle is why Init has left this binary without the patched runtime.
var obstacle error

// Unpatched says why this process can't run worlds. It returns nil if it can.
func Unpatched() error {
	if obstacle != nil || patched.Version() != "" {
		return obstacle
	}
	return errors.New("this test binary was built without the patched runtime; run it with `go test` or `terrella test`")
}

const module = "github.com/terrella-go/terrella"

// Require ends a test binary whose toolchain is that of another version of Terrella. It is for tests
// that know nothing of this package, which can't be built again from here.
func Require() {
	if patched.Version() != toolchain.Version() {
		fail(errors.New("the source of Terrella has changed since the command was built that has built these tests: build it again"))
	}
}

// remedy is what helps if a second build is not possible.
const remedy = `Have the go command build it with the patched runtime at once: ` +
	`run eval "$(terrella env)" before go test, or use terrella test`

func fail(err error) {
	fmt.Fprintf(os.Stderr, "terrella: %v\n", err)
	os.Exit(exitEnvironment)
}

// exitEnvironment is the command's exit code for trouble with the environment.
const exitEnvironment = 3

// identity returns what the go command has noted in this binary: the package, the modules with
// their versions, and most flags. The engine's tag makes no difference to it.
func identity() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "of unknown origin"
	}
	info.Settings = slices.DeleteFunc(info.Settings, func(s debug.BuildSetting) bool { return s.Key == "-tags" })
	return info.String() + thisBuild().tagsWithEngine() + "\n"
}

// isBuiltLike reports whether this binary has all of another identity. It may have more, since the engine brings
// modules of its own.
func isBuiltLike(original string) bool {
	own := slices.Collect(strings.Lines(identity()))
	for line := range strings.Lines(original) {
		if !slices.Contains(own, line) {
			return false
		}
	}
	return true
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

// become builds the patched binary and turns this process into it. It returns only in failure.
func become(args []string) error {
	o, err := trace(args)
	if err != nil {
		return fmt.Errorf("%w\n%s", err, remedy)
	}
	defer whenStopped()()
	start := time.Now()
	binary, err := o.rebuildWith(link.Wanted(began.dir), nil)
	if err != nil {
		return err
	}
	if o.by != nil {
		fmt.Fprint(os.Stderr, shortOfTime(args, time.Since(start)))
	}
	if o.userDir != "" {
		os.Setenv(shell.DirVariable, o.userDir)
	}
	err = replaceProcess(binary, args, append(os.Environ(), rebuiltEnv+"="+identity()))
	return fmt.Errorf("cannot run the test binary with the patched runtime: %w", err)
}

// whenStopped says what is going on if the go command ends the process, until the function that it
// returns is called. The go command does so a minute after the time-out of the tests, in which it
// counts the second build.
func whenStopped() (undo func()) {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGQUIT)
	go func() {
		if _, ok := <-stop; ok {
			// The go command that builds has no part in this process's end.
			fail(errors.New("go test has ended this test, whose -timeout was over, " +
				"while it was built with the patched runtime.\n" + afterTimeout()))
		}
	}()
	return func() { signal.Stop(stop); close(stop) }
}

// grace is how long the go command lets a test binary run beyond its -timeout, at least.
const grace = time.Minute

// shortOfTime returns a warning if the second build took so long that the go command will end the tests before their
// own time is over. That end is a bare dump of stacks, which the rebuilt binary has no way to explain.
func shortOfTime(args []string, build time.Duration) string {
	var timeout time.Duration
	for _, arg := range args {
		if value, ok := strings.CutPrefix(arg, "-test.timeout="); ok {
			timeout, _ = time.ParseDuration(value) // else package testing refuses it
		}
	}
	if timeout <= 0 || build <= grace {
		return ""
	}
	return fmt.Sprintf("terrella: building this test with the patched runtime took %v, which go test counts against -timeout=%v.\n"+
		"If it ends the tests with SIGQUIT, run them again: the build is kept.\n", build.Round(time.Second), timeout)
}
