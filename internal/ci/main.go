// Command ci runs the tests of the library and of each module below it. Run it from the module's root:
//
//	go run ./internal/ci
//
// That needs only Go and git. It ends with what it has left out, and the flags that include it.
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

	"github.com/terrella-go/terrella/internal/base/cache"
)

func main() {
	for _, t := range tiers {
		flag.BoolVar(&t.on, t.flag, false, "include "+t.what)
	}
	only := flag.String("only", "", "run the steps, of any tier, whose name holds this `text`")
	emulator := flag.String("emulator", "", "compare worlds on linux/amd64 and linux/arm64, with this `command` to run what this machine is not")
	passed := flag.String("resume", "", "note the steps that pass in this `file`, and skip those that it has")
	flag.StringVar(&namedReleases, "releases", "", "with -long, try only these Go `releases`, such as go1.27.3,go1.28.0")
	flag.Parse()
	if err := run(*only, *emulator, *passed); err != nil {
		fmt.Fprintf(os.Stderr, "ci: %v\n", err)
		os.Exit(1)
	}
}

func run(only, emulator, passed string) error {
	integration.on = integration.on || long.on || only != ""
	known.on = known.on || long.on
	// The long tier has toolchains of several releases, which are not to push each other out.
	if long.on && os.Getenv(cache.LimitVariable) == "" {
		os.Setenv(cache.LimitVariable, "8GiB")
	}
	all, err := steps(emulator)
	if err != nil {
		return err
	}
	chosen := choose(all, only)
	if len(chosen) == 0 {
		return fmt.Errorf("no step has %q in its name", only)
	}
	if passed != "" {
		chosen, err = resume(os.Stdout, chosen, passed)
		if err != nil {
			return err
		}
	}
	began := time.Now()
	var failed []string
	for i := 0; i < len(chosen); {
		n := 1
		for !chosen[i].alone && i+n < len(chosen) && !chosen[i+n].alone {
			n++
		}
		failed = append(failed, runBeside(chosen[i:i+n], i, len(chosen))...)
		i += n
	}
	if only == "" {
		fmt.Print(leftOut(), skippedServers())
	}
	if len(failed) > 0 {
		return fmt.Errorf("%d of %d steps failed: %s", len(failed), len(chosen), strings.Join(failed, ", "))
	}
	fmt.Printf("ci: all %d steps passed in %v\n", len(chosen), time.Since(began).Round(time.Second))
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
				fmt.Printf("ci: [%d/%d] %s begins\n", before+i+1, all, s.name)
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

const noVet = "-vet=off"

// environment returns the variables that the go command gets in a module. Pebble links a compressor
// written in C where it can, and does not use it in the tests: compiling that takes minutes. Programs on
// nodes can't call C.
func environment(dir string) []string {
	if slices.Contains([]string{"examples/pebble", "examples/real"}, filepath.ToSlash(dir)) {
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
	slices.SortFunc(dirs, shallowFirst)
	return dirs, err
}

func shallowFirst(a, b string) int {
	return cmp.Or(strings.Count(a, "/")-strings.Count(b, "/"), strings.Compare(a, b))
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
