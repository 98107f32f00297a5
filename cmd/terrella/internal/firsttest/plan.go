package firsttest

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/cmd/terrella/internal/setup"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/reexec/link"
)

// plan works out how the stack starts.
func (s *stackTest) plan() error {
	if s.Files != nil {
		if err := prepareReader(); err != nil {
			return console.Environment(err)
		}
	}
	settle := s.Choose
	if s.named {
		settle = s.Settle
	}
	if err := settle(); err != nil {
		return console.Usage("--with: %w", err)
	}
	return nil
}

// showPlan also has the user answer its questions, if asks is set.
func (s *stackTest) showPlan(to io.Writer, asks bool) {
	if !asks {
		s.Show(to)
		s.ShowQuestions(to)
		return
	}
	s.Ask(planner.Terminal{
		In: os.Stdin, Out: to,
		Pull: func(args []string) error {
			cmd := setup.PullCommand()
			cmd.SetArgs(args)
			cmd.SetOut(to)
			cmd.SilenceErrors, cmd.SilenceUsage = true, true
			return cmd.Execute()
		},
		Generate: func(root string) error {
			cmd := exec.Command("go", "generate", "./...")
			cmd.Dir, cmd.Stdout, cmd.Stderr = root, to, to
			if err := cmd.Run(); err != nil {
				return fmt.Errorf("go generate has failed: %w", err)
			}
			return nil
		},
	})
}

// prepareReader lets package compose find the reader of compose files that belongs to this command. The user's module
// may not require Terrella yet.
func prepareReader() error {
	origin, err := self.Find()
	if err == nil {
		link.UseSource(origin.Clone, origin.Version)
		_, err = setup.ComposeReader()
	}
	return err
}

// again returns the command that writes the test with the answers so far. Args are those of init, without --with.
func (s *stackTest) again(args []string) string {
	words := []string{self.Command(), "init"}
	for _, arg := range args {
		words = append(words, shell.Quote(arg))
	}
	for _, o := range s.Given {
		words = append(words, "--with", shell.Quote(o.String()))
	}
	for _, f := range s.fakes {
		if f.Given {
			words = append(words, "--with", shell.Quote(f.String()))
		}
	}
	return strings.Join(words, " ")
}

// errOpen ends init for a plan with which no world can start. The file is that of the test.
func (s *stackTest) errOpen(file string) error {
	text := "Your programs can't start yet, so nothing was compiled. Settle the points above, and run init again."
	if s.Files != nil {
		text += "\nYou can also add an option to compose.Up in " + file + ", but init then finds no requests for you."
	}
	return &console.ExitError{Code: console.ExitFailed, Next: s.command, Err: errors.New(text)}
}
