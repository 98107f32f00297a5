package main

import (
	"fmt"
	"path/filepath"

	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/test/measure"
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
	p := measure.Package{Dir: dir}
	if edited {
		overlay, err := writeEdits(dir, filepath.Join(bs.dir, name))
		if err != nil {
			return nil, err
		}
		p.Flags = []string{"-overlay", overlay}
	}
	fmt.Printf("building %s\n", name)
	program, err := p.Build(filepath.Join(bs.dir, name+".test"))
	if err != nil {
		return nil, err
	}
	hash, err := measure.Hash(program)
	if err != nil {
		return nil, err
	}
	b := &build{*program, name + "-" + hash}
	if bs.made == nil {
		bs.made = make(map[string]*build)
	}
	bs.made[name] = b
	return b, nil
}
