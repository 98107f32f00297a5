// Command ci runs everything that must pass before a change lands: in the library and in each
// module below it. Run it from the module's root:
//
//	go run ./internal/ci
//
// One more step needs an emulator of the other processor: -emulator=qemu-aarch64 compares worlds on
// arm64 with those on amd64.
//
// Beyond `go vet` and `go test` it checks that what is said of seeds is true: that the same worlds
// come out of processes with other numbers of cores and another pace of the collector.
package main

import (
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/toolchain"
)

func main() {
	only := flag.String("only", "", "run the steps whose name holds this `text`")
	emulator := flag.String("emulator", "", "compare worlds on linux/amd64 and linux/arm64, with this `command` to run what this machine is not")
	flag.Parse()
	if err := run(*only, *emulator); err != nil {
		fmt.Fprintf(os.Stderr, "ci: %v\n", err)
		os.Exit(1)
	}
	fmt.Println("ci: all steps passed")
}

type step struct {
	name string
	run  func(w io.Writer) error
	// alone says that it does not run beside others: they need what it leaves, or it keeps all cores busy.
	alone bool
}

func run(only, emulator string) error {
	modules, err := findModules(".")
	if err != nil {
		return err
	}
	releases := sync.OnceValues(fetchReleases)
	steps := []step{
		{name: "format", run: func(io.Writer) error { return checkFormat() }},
		// The tests of package toolchain try the edits on all toolchains that the module cache holds.
		{"fetch Go releases", func(io.Writer) error {
			_, err := releases()
			return err
		}, true},
	}
	for _, dir := range modules {
		if filepath.ToSlash(dir) == browserModule {
			steps = append(steps, step{"browser", needBrowser, true})
		}
		// Vet looks at all that tests are built from: here at millions of lines.
		if filepath.ToSlash(dir) != realModule {
			steps = append(steps, step{"vet " + dir, func(w io.Writer) error { return goCommand(w, dir, "vet", "./...") }, dir == "."})
		}
		steps = append(steps, step{"test " + dir, func(w io.Writer) error { return goCommand(w, dir, testFlags(dir)...) }, dir == "."})
	}
	steps = append(steps,
		step{name: "staticcheck", run: func(w io.Writer) error { return staticcheck(w, ".", lintBaseline) }},
		step{name: "doctor", run: func(w io.Writer) error {
			r, err := releases()
			return doctor(w, r, err)
		}},
		step{name: "same worlds each way on all releases", run: func(w io.Writer) error {
			r, err := releases()
			return eachWay(w, r, err)
		}},
		step{name: "kernel under the race detector", run: func(w io.Writer) error {
			return command(w, ".", nil, "go", "test", noVet, "-race", "./internal/kernel")
		}},
		step{name: "simulator under the race detector", run: simulatorUnderRace},
		step{name: "kernel on the oldest release", run: func(w io.Writer) error {
			r, err := releases()
			return kernelOn(w, r, err)
		}},
		step{name: "worlds of programs that are linked otherwise", run: linkedOtherwise},
		step{name: "same worlds in two processes", run: func(w io.Writer) error {
			return command(w, ".", nil, "go", "run", "./internal/exact", "-runs=25")
		}},
		step{name: "fuzz the readers of what others write", run: fuzzReaders})
	for _, system := range systems {
		steps = append(steps, step{name: "build " + system, run: func(w io.Writer) error { return buildFor(w, system) }})
	}
	if emulator != "" {
		steps = append(steps, step{name: "same worlds on arm64", run: func(w io.Writer) error { return compareArm64(w, emulator) }})
	}
	chosen := slices.DeleteFunc(steps, func(s step) bool { return !strings.Contains(s.name, only) })
	var failed []string
	for i := 0; i < len(chosen); {
		n := 1
		for !chosen[i].alone && i+n < len(chosen) && !chosen[i+n].alone {
			n++
		}
		failed = append(failed, runBeside(chosen[i:i+n], i, len(chosen))...)
		i += n
	}
	if len(failed) > 0 {
		return fmt.Errorf("%d of %d steps failed: %s", len(failed), len(chosen), strings.Join(failed, ", "))
	}
	return nil
}

// atATime is how many steps run beside each other.
const atATime = 2

// runBeside runs steps, and returns the names of those that fail. What one prints stays together.
func runBeside(steps []step, before, all int) (failed []string) {
	var mu sync.Mutex
	var wait sync.WaitGroup
	slots := make(chan bool, atATime)
	for i, s := range steps {
		slots <- true
		wait.Go(func() {
			defer func() { <-slots }()
			var out io.Writer = os.Stdout
			var held bytes.Buffer
			if len(steps) > 1 {
				out = &held
			}
			fmt.Fprintf(out, "ci: [%d/%d] %s\n", before+i+1, all, s.name)
			began := time.Now()
			result := "passed"
			err := s.run(out)
			if err != nil {
				fmt.Fprintf(out, "ci: %s: %v\n", s.name, err)
				result = "FAILED"
			}
			fmt.Fprintf(out, "ci: [%d/%d] %s %s in %v\n", before+i+1, all, s.name, result, time.Since(began).Round(time.Second))
			mu.Lock()
			defer mu.Unlock()
			os.Stdout.Write(held.Bytes())
			if err != nil {
				failed = append(failed, s.name)
			}
		})
	}
	wait.Wait()
	return failed
}

// uncached are modules whose tests look at what belongs to another module: the command, the
// workflow files. The go command would not see that it has changed, and repeat results from its
// cache.
var uncached = []string{"cmd/terrella/e2e", "internal/ci/lint", "internal/ci/release", "mcp"}

// realModule tests large programs, which take long.
const realModule = "examples/real"

// goCommand runs a go command in a module. The examples and nats are compiled once, by Terrella's
// toolchain: plain go test would compile them, and the libraries that they need, a second time.
func goCommand(w io.Writer, dir string, args ...string) error {
	if name := filepath.ToSlash(dir); name != "nats" && !strings.HasPrefix(name, "examples/") {
		return command(w, dir, environment(dir), "go", args...)
	}
	t, err := toolchain.In(dir)
	if err != nil {
		return err
	}
	return command(w, dir, append(t.Env(), environment(dir)...), t.Command, args...)
}

// testFlags returns the arguments of go test in a module. The time is for machines that are slower,
// or busy with other things. Go vet has looked at the module before, and at more.
func testFlags(dir string) []string {
	flags := []string{"test", "-timeout=30m", noVet}
	switch name := filepath.ToSlash(dir); {
	case name == ".":
		// These take longest. Started last, they would leave a core idle.
		flags = append(flags, "./sim", "./internal/toolchain")
	case name == realModule:
		return append(flags, "./...", "-sim.runs=2")
	case slices.Contains(uncached, name):
		flags = append(flags, "-count=1")
	}
	return append(flags, "./...")
}

const noVet = "-vet=off"

// environment returns the variables that the go command gets in a module. Pebble links a compressor
// written in C where it can, and does not use it in the tests: compiling that takes minutes. Programs on
// nodes can't call C.
func environment(dir string) []string {
	if slices.Contains([]string{"examples/pebble", realModule}, filepath.ToSlash(dir)) {
		return []string{"CGO_ENABLED=0"}
	}
	return nil
}

// findModules returns the folders that hold a module, the root first.
func findModules(root string) ([]string, error) {
	var dirs []string
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && (d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".") && path != root) {
			return filepath.SkipDir
		}
		if d.Name() == "go.mod" {
			dirs = append(dirs, filepath.Dir(path))
		}
		return nil
	})
	slices.SortFunc(dirs, func(a, b string) int {
		return cmp.Or(strings.Count(a, "/")-strings.Count(b, "/"), strings.Compare(a, b))
	})
	return dirs, err
}

func command(w io.Writer, dir string, env []string, name string, args ...string) error {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = w, w
	return cmd.Run()
}

func checkFormat() error {
	files, err := exec.Command("git", "ls-files", "*.go").Output()
	if err != nil {
		return fmt.Errorf("git ls-files: %w", err)
	}
	out, err := exec.Command("gofmt", append([]string{"-l"}, strings.Fields(string(files))...)...).CombinedOutput()
	if err != nil || len(out) > 0 {
		return fmt.Errorf("gofmt would change these files, or failed (%v):\n%s", err, out)
	}
	return nil
}
