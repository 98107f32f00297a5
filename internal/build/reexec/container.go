package reexec

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/processes"
	"github.com/terrella-go/terrella/internal/build/launcher"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// moveIntoContainer runs the tests in a Linux container and ends the process, if the user wants that. A binary that
// somebody runs by hand or in a debugger stays where it is.
func moveIntoContainer() {
	wanted, err := launcher.Wanted()
	if err == nil {
		err = checkOrder()
	}
	if err != nil {
		fail(err)
	}
	undecided := runtime.GOOS == "darwin" && os.Getenv(launcher.Variable) == ""
	if !wanted && !undecided || os.Getenv(rebuiltEnv) != "" {
		return
	}
	switch movable := byGo(os.Args) || byTest2JSON(); {
	case movable && wanted:
		move()
	case movable:
		Notify("terrella: on macOS, a node's use of packages net and os is not simulated. For that, run " +
			launcher.SetupCommand + " once; if you don't need it, set " + launcher.Variable + "=off\n")
	case wanted && patched.Version() == "": // its workers are patched, so they don't repeat this
		Notify("terrella: this test stays outside of the container, since it was started directly or by a debugger. " +
			"To run it there, use go test or terrella replay --debug\n")
	}
}

// byTest2JSON reports whether go tool test2json has started this process, as it does for GoLand's Run button. With the
// Debug button, a debugger stands between the two.
func byTest2JSON() bool {
	p, ok := processes.Parent(os.Getpid())
	return ok && len(p.Args) > 0 && filepath.Base(p.Args[0]) == "test2json"
}

// move runs the tests in the container. It returns only for a patched binary that can't be built again.
func move() {
	start, undo := time.Now(), whenStopped()
	o, err := trace(os.Args)
	if err == nil && o.by == nil {
		o.dir = began.dir // an editor may leave PWD as it has found it
		err = o.verifyAside()
	}
	if err != nil && patched.Version() != "" && !byGo(os.Args) {
		undo()
		NotifyOnce("terrella: this test stays outside of the container, since its binary can't be built again. " +
			"To run it there, use go test\n")
		return
	} else if err != nil {
		fail(err)
	}
	how, _ := json.Marshal(order{o.dir, o.flags, o.what, thisBuild()}) // these are strings
	// Without this file the go command does not repeat the result, which depends on a container that it can't see.
	args := slices.DeleteFunc(slices.Clone(os.Args), func(arg string) bool {
		return strings.HasPrefix(arg, "-test.testlogfile=")
	})
	args[0] = filepath.Base(args[0]) // the container need not see this binary
	var notices io.Writer = os.Stderr
	if f := stderrOfGo(); f != nil {
		notices = f
	}
	code, err := launcher.Job{
		Dir: began.dir, Package: module + "/internal/build/reexec/inside", Source: o.dir,
		Args: append([]string{string(how)}, args...), Uses: o.flags, Notices: notices,
		Ready: func() {
			undo()
			if o.by != nil {
				fmt.Fprint(os.Stderr, shortOfTime(args, time.Since(start)))
			}
		},
	}.Run()
	if err != nil {
		fail(err)
	}
	os.Exit(code)
}

// verifyAside is verify in a temporary directory. A binary does not record all flags that it was built with.
func (o *origin) verifyAside() error {
	dir, err := os.MkdirTemp("", "terrella-verify-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := o.verify(filepath.Join(dir, "stock")); err != nil {
		return fmt.Errorf("%w\nTo run it in the container with all its flags, use go test", err)
	}
	return nil
}

// afterTimeout says what to do when go test has ended a test during its second build.
func afterTimeout() string {
	if wanted, _ := launcher.Wanted(); wanted || launcher.Inside() {
		return "The container keeps the packages that it has compiled, so the next run gets further. " +
			"To build in advance, without a limit, run " + launcher.SetupCommand + " in this module."
	}
	return "The build goes on in the background, and is kept: run the test again in a minute.\n" + remedy
}

// Inside is the main function of the command inside. Its arguments are an order, and then those of the test.
func Inside() {
	var how *order
	if len(os.Args) >= 3 {
		how = parseOrder(os.Args[1])
	}
	if how == nil {
		fail(errors.New("this program is started by tests that move into a container"))
	}
	began.args = os.Args[2:]
	binary, err := how.origin().rebuildWith(link.Wanted(began.dir), nil)
	if err == nil {
		err = errors.Join(os.Setenv(orderEnv, os.Args[1]), launcher.ReportReady())
	}
	if err == nil {
		err = fmt.Errorf("cannot run the test in the container: %w", replaceProcess(binary, began.args, os.Environ()))
	}
	fail(err)
}
