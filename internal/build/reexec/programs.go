package reexec

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

// began is how this process was started. Tests may change all of it.
var began = struct {
	args, env []string
	dir       string
}{slices.Clone(os.Args), os.Environ(), workingDirectory()}

func workingDirectory() string {
	if dir := os.Getenv("PWD"); dir != "" && slices.Contains(os.Args, "-test.paniconexit0") && byGo(os.Args) {
		return dir // wherever an init function has gone since
	}
	dir, _ := os.Getwd() // the go command will say what is wrong
	return dir
}

// libraryToolchain is the directory of the toolchain whose standard library holds this copy of Terrella, if one does.
var libraryToolchain string

// UseLibrary is called by tests that have Terrella from their toolchain, and not from their module. It says where that
// toolchain and Terrella's main module are. The version is "" for a clone.
func UseLibrary(toolchain, source, version string) {
	libraryToolchain = toolchain
	link.UseSource(source, version)
}

// pauseAlarm keeps a short -timeout from ending a build with a dump of goroutines. The go command still ends the test a
// minute later, which whenStopped explains.
var pauseAlarm = patched.Func("testing.simPauseAlarm", func() (restart func()) { return func() {} })

// Link returns a test binary that holds more programs than this one. Worker says that another process has
// started this one, to run its worlds.
func Link(missing []link.Program, worker bool) (binary string, err error) {
	// All workers of a campaign are to run the same code, whatever is edited meanwhile.
	self, _ := os.Executable()
	beside := self + ".linked"
	shares := worker && !cache.Holds(self)
	if shares {
		if unlock, err := wholefile.Lock(beside, time.Hour); err == nil { // else each of them compiles the programs
			defer unlock()
		}
		if _, err := os.Stat(beside); err == nil {
			return beside, nil
		}
	}
	o, err := trace(began.args)
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, remedy)
	}
	if o.by == nil && !o.ordered {
		o.dir = began.dir
	}
	fmt.Fprintln(o.notices(), "terrella: linking the test with the programs that it runs; it then starts again")
	defer whenStopped()()
	defer pauseAlarm()()
	needed := link.Union(link.Held(), missing)
	binary, err = o.rebuildWith(link.Union(needed, link.Wanted(began.dir)), needed)
	if err != nil {
		return "", fmt.Errorf("%w%s", err, otherRevisions(missing))
	}
	forgetSuperseded(missing)
	if shares && cache.Keep(binary, beside) == nil {
		return beside, nil
	}
	return binary, nil
}

// otherRevisions returns a line that names those of some programs which are not from the working tree, or "".
func otherRevisions(programs []link.Program) string {
	var paths []string
	for _, p := range programs {
		if strings.HasPrefix(p.Path, ".") && strings.Contains(p.Path, "@") {
			paths = append(paths, p.Path)
		}
	}
	if paths == nil {
		return ""
	}
	return "\nThe test needs the release of another git revision too, which has to compile: " + strings.Join(paths, ", ")
}

// forgetSuperseded keeps the binary from growing with each commit from which a test deploys.
func forgetSuperseded(latest []link.Program) {
	link.Remember(began.dir, slices.DeleteFunc(link.Wanted(began.dir), func(old link.Program) bool {
		return slices.ContainsFunc(latest, func(p link.Program) bool { return p.Supersedes(old) })
	}))
}

// StartAgain turns this process into another test binary, with the arguments that it began with and some
// more variables. It returns only in failure.
func StartAgain(binary string, env ...string) error {
	env = append(slices.Clip(env), told())
	all := slices.DeleteFunc(slices.Clone(began.env), func(v string) bool {
		name, _, _ := strings.Cut(v, "=")
		replaces := func(v string) bool { return strings.HasPrefix(v, name+"=") }
		return name == rebuiltEnv || slices.ContainsFunc(env, replaces)
	})
	if err := os.Chdir(began.dir); err != nil {
		return err
	}
	return replaceProcess(binary, began.args, append(all, env...))
}

// rebuildWith is rebuild with the programs that the tests may want. One of these may be gone or broken by now.
// Then the binary gets only those that it needs for certain.
func (o *origin) rebuildWith(wanted, needed []link.Program) (binary string, err error) {
	name := filepath.Base(began.args[0])
	if binary, err = o.rebuild(name, wanted); err != nil && len(wanted) > len(needed) {
		wanted = needed
		binary, err = o.rebuild(name, needed)
	}
	if err == nil && !slices.Equal(wanted, link.Wanted(began.dir)) {
		link.Remember(began.dir, wanted)
	}
	return binary, err
}

// overlay returns the flags that link programs into the test. It writes their files into dir.
func (o *origin) overlay(tc *toolchain.Toolchain, programs []link.Program, dir string) ([]string, error) {
	if len(programs) == 0 {
		return nil, nil
	}
	if o.what[0] == filesPath {
		return nil, errors.New("a test that runs programs by their paths must be named by its package, not by its files")
	}
	goCommand := func(dir string, args ...string) *exec.Cmd {
		cmd := exec.Command(tc.Command, args...)
		cmd.Dir, cmd.Env = dir, o.env
		cmd.Env = append(cmd.Environ(), append(tc.Env(), "PWD="+dir)...)
		return cmd
	}
	flags := append(slices.Clip(o.flags), o.built.tagsWithEngine())
	overlay, err := link.Build{Go: goCommand, Dir: began.dir, Flags: flags}.Overlay(programs)
	if err != nil {
		return nil, err
	}
	flag, err := overlay.Write(dir)
	return []string{flag}, err
}

// Tool returns an ordinary binary of a program, as [link.Build.Tool] does.
func Tool(program string) (string, error) {
	goCommand := func(dir string, args ...string) *exec.Cmd {
		if args[0] == "build" {
			Notify("terrella: building " + program + ", which is done once\n")
		}
		return ordinaryGo(dir, args...)
	}
	return link.Build{Go: goCommand, Dir: began.dir}.Tool(program)
}

func ordinaryGo(dir string, args ...string) *exec.Cmd {
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env = dir, append(toolchain.ForCompilers(began.env), "PWD="+dir)
	return cmd
}

// Sources returns a build that can tell what the programs of this test are made of.
func Sources() link.Build { return link.Build{Go: ordinaryGo, Dir: began.dir} }

// Home returns the directory of the package whose tests this process runs.
func Home() string { return began.dir }

// KeepFromCache has the go command run this test again next time. It would repeat the result after a
// program has changed, since it does not know that the test is built from that.
func KeepFromCache() {
	if f := flag.Lookup("test.testlogfile"); f != nil && f.Value.String() != "" {
		_ = os.Remove(f.Value.String()) // it is gone after the first call
	}
}
