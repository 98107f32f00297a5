// Command demo runs terrella demo in a clone, and is the quickest way to see it for the first time:
//
//	go run ./internal/demo
//
// With empty caches, go run ./cmd/terrella demo compiles most of Terrella twice: in silence for the command, and again
// with the patched toolchain for the test. This program is small, says what it is waiting for, and builds both with
// the patched toolchain.
package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"

	"github.com/terrella-go/terrella/internal/toolchain"
)

const command = "github.com/terrella-go/terrella/cmd/terrella"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	args = append([]string{"run", command, "demo"}, args...)
	if runtime.GOOS != "linux" { // the demo moves into a container, which has a toolchain of its own
		return show(exec.Command("go", args...))
	}
	tc, err := toolchain.In(".")
	if err != nil {
		return err
	}
	compile := tc.Go(".", "list", "-export", command)
	compile.Env = toolchain.ForCompilers(compile.Env)
	progress := toolchain.NewProgress(os.Stderr)
	progress.Ordinary = true
	if out, err := progress.Run(compile); err != nil {
		return fmt.Errorf("cannot build the command: %w\n%s", err, out)
	}
	return show(tc.Go(".", args...))
}

func show(demo *exec.Cmd) error {
	demo.Stdout, demo.Stderr = os.Stdout, os.Stderr
	return demo.Run()
}
