// Package clitest holds the tests that run the built command, and the packages that they run it on.
package clitest

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	// The go command caches a result until the test binary changes. So the binary depends on all
	// that the command is built from.
	_ "github.com/terrella-go/terrella/cmd/terrella/internal/fuzz"
	_ "github.com/terrella-go/terrella/cmd/terrella/internal/setup"
	_ "github.com/terrella-go/terrella/cmd/terrella/internal/triage"
)

// noteSources tells the go command that results depend on package main, which can't be imported,
// and on testdata. It notes only the files that a running test looks at.
var noteSources = sync.OnceFunc(func() {
	names, _ := filepath.Glob("../../*.go")
	for _, name := range names {
		_, _ = os.Stat(name)
	}
	_ = filepath.WalkDir("testdata", func(name string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(name, ".go") {
			_, _ = os.Stat(name)
		}
		return err
	})
})
