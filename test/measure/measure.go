// Package measure has what the measuring commands of this repository share. They all do three things:
//
//   - They build test binaries with Terrella's toolchain, from a [Package] of the repository or from a [Module] that
//     pins released libraries.
//   - They run worlds of a test in a [Worker].
//   - They store each result as soon as they have it, so that an interrupted run can resume. [Once] stores a single
//     result, and [Series] a list that grows.
package measure

import (
	"context"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
)

// Main runs a command in the root of the repository, until it ends or is interrupted. If it fails, Main prints the
// error and exits with code 1.
func Main(name string, run func(context.Context) error) {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := GoToRoot()
	if err == nil {
		err = run(ctx)
	}
	stop()
	if err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		os.Exit(1)
	}
}

// GoToRoot leaves the directory of this module, in which go run -C test starts a command.
func GoToRoot() error {
	dir, err := os.Getwd()
	if err != nil || filepath.Base(dir) != "test" {
		return err
	}
	return os.Chdir("..")
}
