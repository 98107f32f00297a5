package setup

import (
	"errors"
	"fmt"
	"os"
	"runtime"

	"github.com/spf13/cobra"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/build/launcher"
)

// ContainerCommand returns the verb container.
func ContainerCommand() *cobra.Command {
	var options launcher.Options
	var result struct {
		console.Reply
		Go      string `json:"go,omitempty"`
		Removed bool   `json:"removed,omitempty"`
	}
	cmd := &cobra.Command{
		Use:   "container setup | remove | run command [argument...]",
		Short: "Set up a Linux container for the tests, as macOS needs",
		Long: `Container lets go test and terrella run in Linux, with the container engine that you already have.
It is experimental.

setup builds an image with your exact Go release, PostgreSQL and Redis, and compiles in it what the
tests of your module need. Its flags add to those of earlier setups. On macOS, tests and commands
then move into a container by themselves. On Linux they do so with ` + launcher.Variable + `=on.

run runs any command in that container, in the same directory. Put -- before a command with flags.

remove removes the containers, the images and the caches that were made.

Exit codes:
  0  success
  2  the arguments are wrong
  3  there is no engine, it has failed, or its containers can't run real programs
  run has the exit code of its command`,
		Example: "  terrella container setup\n  terrella container setup --package mariadb-server\n" +
			"  terrella container run go install github.com/go-delve/delve/cmd/dlv@latest",
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var text string
			switch {
			case runtime.GOOS == "windows":
				return console.Environment(errors.New("on Windows, run Terrella in WSL, which needs no container"))
			case len(args) > 1 && args[0] == "run" && !cmd.Flags().Changed("json"):
				return runInContainer(launcher.Job{Args: args[1:], Fetch: true})
			case len(args) >= 3 && args[0] == "receive" && launcher.Inside():
				return receive(cmd.OutOrStdout(), args[1], args[2], args[3:])
			case len(args) == 1 && args[0] == "probe" && launcher.Inside():
				return probe()
			case len(args) == 1 && args[0] == "prepare" && launcher.Inside():
				if err := prepare(); err != nil {
					return console.Environment(err)
				}
				return nil
			case len(args) == 1 && args[0] == "setup":
				if result.Go, err = launcher.Setup(options, cmd.ErrOrStderr()); err != nil {
					return console.Environment(err)
				}
				if err := checkRealPrograms(cmd.ErrOrStderr()); err != nil {
					return err
				}
				text, err = buildInAdvance(cmd.ErrOrStderr())
				if err != nil {
					return err
				}
				text = "The container for " + result.Go + " is ready. " + text
				if runtime.GOOS != "darwin" {
					text += "\nTo use it, set " + launcher.Variable + "=on."
				}
			case len(args) == 1 && args[0] == "remove":
				if result.Removed, err = launcher.Remove(); err != nil {
					return console.Environment(err)
				}
				if text = "No container was set up."; result.Removed {
					text = "Removed the containers, their images and their caches."
				}
			default:
				return console.Usage("want terrella container setup, remove, or run with a command and without --json")
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), text)
			return console.OutputError(err)
		},
	}
	f := cmd.Flags()
	f.StringVar(&options.Engine, "engine", "", "the `command` of the engine (default: docker, or else podman)")
	f.StringVar(&options.Base, "base", "", "the `image` to build on, with apt and your Go release (default: golang)")
	f.StringSliceVar(&options.Packages, "package", nil, "install this Debian `package` too")
	f.StringArrayVar(&options.Writable, "writable", nil, "let the container write to this `directory` too")
	console.WithJSON(cmd, &result)
	return cmd
}

// MoveIntoContainer runs the command with these arguments in the container, and returns how it has ended.
func MoveIntoContainer(subcommand string, args []string) *console.ExitError {
	// The demo makes a directory wherever a new user happens to be.
	return runSelfInContainer(launcher.Job{Args: args, Fetch: true, Trusted: subcommand == "demo"})
}

// runSelfInContainer runs a job whose program is this command.
func runSelfInContainer(j launcher.Job) *console.ExitError {
	source, err := self.Source()
	if err != nil {
		return console.Environment(err)
	}
	j.Package, j.Source = self.Module+"/cmd/terrella", source
	return runInContainer(j)
}

func runInContainer(j launcher.Job) *console.ExitError {
	var err error
	if j.Dir, err = os.Getwd(); err != nil {
		return console.Environment(err)
	}
	if j.Output == nil {
		j.Ports = true
		j.Terminal = console.IsTerminal(os.Stdin) && console.IsTerminal(os.Stdout) && console.IsTerminal(os.Stderr)
	}
	code, err := j.Run()
	if err != nil {
		return console.Environment(err)
	}
	return &console.ExitError{Code: code}
}
