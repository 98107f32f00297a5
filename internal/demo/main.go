// Command demo runs terrella demo in a clone, and is the quickest way to see it for the first time:
//
//	go run ./internal/demo
//
// With empty caches, go run ./cmd/terrella demo compiles most of Terrella twice: in silence for the command, and again
// with the patched toolchain for the test. This program is small, says what it is waiting for, and builds only the demo
// and its test, both with the patched toolchain.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"github.com/terrella-go/terrella/internal/build/toolchain"
)

const (
	command = "github.com/terrella-go/terrella/cmd/terrella"
	alone   = command + "/internal/demo/alone"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if runtime.GOOS != "linux" || os.Getenv("TERRELLA_CONTAINER") == "on" { // only the whole command can use a container
		return show(exec.Command("go", append([]string{"run", command, "demo"}, args...)...))
	}
	tc, err := toolchain.In(".")
	if err != nil {
		return err
	}
	compile := tc.Go(".", "list", "-export", alone)
	compile.Env = toolchain.ForCompilers(compile.Env)
	progress := toolchain.NewProgress(os.Stderr)
	progress.Ordinary = true
	if out, err := progress.Run(compile); err != nil {
		return fmt.Errorf("cannot build the command: %w\n%s", err, out)
	}
	return show(tc.Go(".", append([]string{"run", alone}, args...)...))
}

func show(demo *exec.Cmd) error {
	demo.Stdout, demo.Stderr = os.Stdout, os.Stderr
	return demo.Run()
}
