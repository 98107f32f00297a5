// Command alone is terrella demo without the other subcommands, whose packages take long to compile. The program
// internal/demo builds and runs it.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/demo"
)

func main() {
	cmd := demo.Command()
	cmd.PreRun = console.BeginReply
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	var end *console.ExitError
	if err := cmd.Execute(); err != nil && !errors.As(err, &end) {
		end = console.Usage("%w", err)
	}
	if err := console.PrintReply(os.Stdout, cmd, os.Args[1:], end); err != nil {
		end = console.Environment(err)
	}
	if end != nil {
		fmt.Fprintln(os.Stderr, "terrella:", end)
		os.Exit(end.Code)
	}
}
