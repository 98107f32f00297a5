package compose

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/reexec"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
)

// translate returns what runs the commands of a service, and the names of those that nothing can run. Tag is that of
// the service's image.
func translate(steps []stack.Step, tag string) (translated []control.Step, missing []string) {
	for _, from := range steps {
		s := control.Step{Args: from.Args, Env: from.Env, Unset: from.Unset, Dir: from.Dir}
		s.Until, s.MayFail = from.Until, from.MayFail
		name := commandName(from.Args[0])
		switch {
		case from.Stdin != "" && (from.Program != "" || find(from.Args[0]) == ""):
			missing = append(missing, from.Args[0]+" with a text as its input")
		case from.Program != "":
			s.Program = programOf(from)
		case name == "migrate":
			s.Program = migrate(tag)
		case builtins[name] != nil && builtins[name](from.Args) != nil:
			s.Func = builtins[name](from.Args)
		case image.Tools[name] != nil:
			s.Func = toolStep(image.Tools[name], from.Args)
		case find(from.Args[0]) != "":
			s.Func = toolStep(installedTool(from.Stdin), append([]string{find(from.Args[0])}, from.Args[1:]...))
		default:
			missing = append(missing, from.Args[0])
		}
		translated = append(translated, s)
	}
	return translated, missing
}

func programOf(s stack.Step) control.Program {
	return control.Program{Path: relative(s.Program), Tags: strings.Join(s.Tags, ","), Files: strings.Join(s.GoFiles, ",")}
}

func commandName(command string) string { return strings.TrimSuffix(path.Base(command), ".sh") }

// relative returns the directory of a program as the test would write it. A release stays as it is.
func relative(program string) string {
	if dir, revision, isOfRevision := strings.Cut(program, atSign); isOfRevision {
		return relative(dir) + "@" + revision
	}
	if rel, err := filepath.Rel(reexec.Home(), program); err == nil && filepath.IsAbs(program) {
		if rel = filepath.ToSlash(rel); rel != "." && !strings.HasPrefix(rel+"/", "../") {
			return "./" + rel
		}
		return rel
	}
	return program
}

// migrate returns the program of the image migrate/migrate.
func migrate(tag string) control.Program {
	version := "v4.19.0"
	if strings.HasPrefix(tag, "v4.") && strings.Count(tag, ".") == 2 {
		version = tag
	}
	return control.Program{Path: "github.com/golang-migrate/migrate/v4/cmd/migrate@" + version, Tags: "postgres,mysql"}
}

func toolStep(tool image.Tool, args []string) func(context.Context) error {
	return func(ctx context.Context) error { return tool(ctx, slices.Clone(args)) }
}

// find returns the installed program of a command, "" if there is none. A client of PostgreSQL is the one beside
// the server.
func find(command string) string {
	name := path.Base(command)
	if bin, err := installed.Postgres(); err == nil {
		if found, err := exec.LookPath(filepath.Join(bin, name)); err == nil {
			return found
		}
	}
	found, _ := exec.LookPath(name)
	return found
}

// installedTool runs a program of the real machine on the node, with a text as its input.
func installedTool(input string) image.Tool {
	return func(ctx context.Context, args []string) error {
		cmd := exec.CommandContext(ctx, args[0], args[1:]...)
		cmd.Stdin = strings.NewReader(input)
		var said strings.Builder
		cmd.Stdout, cmd.Stderr = &said, &said
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		err := cmd.Run()
		os.NewFile(1, "log").WriteString(said.String()) // the test may have replaced os.Stdout
		if exit := new(exec.ExitError); errors.As(err, &exit) {
			lines := strings.Split(strings.TrimSpace(said.String()), "\n")
			return fmt.Errorf("%s: %w: %s", path.Base(args[0]), err, lines[len(lines)-1])
		}
		return err
	}
}
