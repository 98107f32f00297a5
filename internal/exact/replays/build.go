package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/toolchain"
	"github.com/terrella-go/terrella/internal/worker"
)

// builds makes the test binaries of packages, each once.
type builds struct {
	dir  string
	made map[string]*build
}

// A build is a test binary.
type build struct {
	worker.Program
	hash string // of the binary: results of another one don't count
}

// of returns the test binary of a package, as it is or with its tests edited.
func (bs *builds) of(pkg string, edited bool) (*build, error) {
	name := filepath.Base(pkg)
	if edited {
		name += "-edited"
	}
	if b := bs.made[name]; b != nil {
		return b, nil
	}
	dir, err := filepath.Abs(pkg)
	if err != nil {
		return nil, err
	}
	tc, err := toolchain.In(dir)
	if err != nil {
		return nil, err
	}
	b := &build{Program: worker.Program{Binary: filepath.Join(bs.dir, name+".test"), Dir: dir, Cores: 1}}
	args := []string{"test", "-c", "-vet=off", "-o", b.Binary}
	if edited {
		overlay, err := writeEdits(dir, filepath.Join(bs.dir, name))
		if err != nil {
			return nil, err
		}
		args = append(args, "-overlay", overlay)
	}
	fmt.Printf("building %s\n", name)
	if out, err := tc.Go(dir, append(args, ".")...).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("cannot build the tests of %s: %w\n%s", pkg, err, out)
	}
	data, err := os.ReadFile(b.Binary)
	if err != nil {
		return nil, err
	}
	b.hash = fmt.Sprintf("%s-%.6x", name, sha256.Sum256(data))
	if bs.made == nil {
		bs.made = make(map[string]*build)
	}
	bs.made[name] = b
	return b, nil
}
