package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

// demo measures the demo of the last commit, first with empty caches and then with restored ones.
func demo(tree string) (map[string]float64, error) {
	dir, err := os.MkdirTemp("", "terrella-speed-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	dir = filepath.Join(dir, "caches")
	first, err := runInClone(tree, dir, "run", "./internal/demo")
	if err != nil {
		return nil, err
	}
	_, err = run(dir, [][]string{ // as a CI job does, with new times of all files
		{"tar", "-C", dir, "-cf", dir + ".tar", "go", "cache"},
		{"rm", "-rf", dir},
		{"mkdir", dir},
		{"tar", "-C", dir, "-xmf", dir + ".tar"},
	})
	if err != nil {
		return nil, err
	}
	again, err := runInClone(tree, dir, "run", "./internal/demo")
	return map[string]float64{
		"empty-real": first.real.Seconds(), "empty-cpu": first.cpu.Seconds(),
		"restored-real": again.real.Seconds(), "restored/empty": again.cpu.Seconds() / first.cpu.Seconds(),
	}, err
}

// A cost is the time that a command has taken.
type cost struct{ real, cpu time.Duration }

// quickTests measures the README's test command for the last commit, with empty caches.
func quickTests(tree string) (map[string]float64, error) {
	dir, err := os.MkdirTemp("", "terrella-speed-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	took, err := runInClone(tree, dir, "run", "./internal/ci")
	return map[string]float64{"cpu": took.cpu.Seconds()}, err
}

// firstTest measures the first plain go test of a package with a world: with empty caches, and then in another clone.
// That one finds the toolchain and the standard library in the caches, but none of its module's packages.
func firstTest(tree string) (map[string]float64, error) {
	dir, err := os.MkdirTemp("", "terrella-speed-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	test := []string{"test", "-run=^TestPass$", "./sim/testdata/planted"}
	empty, err := runInClone(tree, dir, test...)
	if err != nil {
		return nil, err
	}
	other := filepath.Join(dir, "other")
	moved, err := run(dir, [][]string{
		{"git", "clone", "--quiet", "--shared", tree, other},
		append([]string{"go", "-C", other}, test...),
	})
	return map[string]float64{"empty": empty.cpu.Seconds(), "new-module": moved.cpu.Seconds()}, err
}

// firstInit measures the first terrella init of examples/stack. As after go install, the caches have only what building
// the command has left there.
func firstInit(tree string) (map[string]float64, error) {
	dir, err := os.MkdirTemp("", "terrella-speed-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	clone, terrella := filepath.Join(dir, "clone"), filepath.Join(dir, "terrella")
	took, err := run(dir, [][]string{
		{"git", "clone", "--quiet", "--shared", tree, clone},
		{"go", "-C", clone, "build", "-o", terrella, "./cmd/terrella"},
		{"env", "-C", filepath.Join(clone, "examples", "stack"), terrella, "init", "first"},
	})
	return map[string]float64{"cpu": took.cpu.Seconds()}, err
}

// runInClone runs a go command in a new clone of a tree's last commit.
func runInClone(tree, dir string, args ...string) (cost, error) {
	clone := filepath.Join(dir, "clone")
	return run(dir, [][]string{
		{"git", "clone", "--quiet", "--shared", tree, clone},
		append([]string{"go", "-C", clone}, args...),
	})
}

// run runs commands whose caches are in a directory, but for that of modules. It returns the cost of the last.
func run(dir string, commands [][]string) (last cost, _ error) {
	for _, args := range commands {
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Env = append(os.Environ(),
			"GOCACHE="+filepath.Join(dir, "go"), "XDG_CACHE_HOME="+filepath.Join(dir, "cache"))
		began := time.Now()
		if out, err := cmd.CombinedOutput(); err != nil {
			return cost{}, fmt.Errorf("%s: %w\n%s", cmd, err, out)
		}
		last = cost{time.Since(began), cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()}
	}
	return last, nil
}
