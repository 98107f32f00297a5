package setup

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/build/launcher"
	"github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/build/toolchain/gotest"
	"github.com/terrella-go/terrella/internal/report/decode/traffic"
)

// buildInAdvance fills the container's caches, because editors end a test long before a first build is over. It returns
// a sentence about the result. The container works without that build, so only an interruption is an error.
func buildInAdvance(progress io.Writer) (string, error) {
	fmt.Fprintln(progress, "terrella: building in the container what tests need, which takes several minutes at first")
	end := runSelfInContainer(launcher.Job{Args: []string{"container", "prepare"}, Output: progress, Fetch: true})
	if end.Code == console.ExitClean {
		return "What tests need has been built in advance.", nil
	} else if end.Code > console.ExitSignal {
		return "", end
	} else if end.Err != nil {
		fmt.Fprintln(progress, "terrella:", end.Err)
	}
	return "Not everything could be built in advance, so the first test may take several minutes.", nil
}

// prepare is the container's side of buildInAdvance. It compiles, and runs none of the user's code.
func prepare() error {
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	tc, err := toolchain.In(dir)
	if err != nil {
		return err
	}
	var found modulePackages
	var failures []error
	if dir = project.ModuleRoot(dir); dir != "" {
		found, err = listPackages(dir)
		failures = append(failures, err)
	}
	if found.tests == nil { // a first test will need the same parts of the standard library
		source, err := self.Source()
		if err == nil {
			err = compile(tc.Go(source), "testing", self.Module+"/sim")
		}
		return errors.Join(append(failures, err)...)
	}
	stock := exec.Command("go")
	stock.Dir = dir
	failures = append(failures,
		compile(stock, "-mod=readonly", self.Module+"/internal/build/reexec/inside"),
		compile(tc.Go(dir), append([]string{"-test", "-tags=" + gotest.EngineTag}, found.tests...)...))
	if found.programs != nil { // with -e, since no test may need a program that is broken
		failures = append(failures, compile(tc.Go(dir), append([]string{"-e"}, found.programs...)...))
	}
	if found.compose {
		_, err = ComposeReader()
		failures = append(failures, err)
	}
	_, err = ownTool(strings.TrimPrefix(traffic.Decoder, self.Module+"/"), "decodes protocols")
	return errors.Join(append(failures, err)...)
}

// compile has a go command put packages into its build cache, without linking them.
func compile(cmd *exec.Cmd, args ...string) error {
	cmd.Args = slices.Concat(cmd.Args, []string{"list", "-export", "-buildvcs=false", `-f={{""}}`}, args)
	cmd.Env = toolchain.ForCompilers(cmd.Environ())
	progress := toolchain.NewProgress(toolchain.Notices)
	progress.Ordinary = true
	out, err := progress.Run(cmd)
	if err != nil {
		return fmt.Errorf("cannot build in advance: %w\n%s", err, bytes.TrimSpace(out))
	}
	return nil
}

// modulePackages are the packages of a module that worlds may need.
type modulePackages struct {
	tests    []string // whose tests import package sim
	programs []string
	compose  bool // a test reads compose files
}

func listPackages(dir string) (modulePackages, error) {
	var output bytes.Buffer
	cmd := exec.Command("go", "list", "-e", "-test", "-buildvcs=false",
		`-f={{if and (eq .Name "main") (not .ForTest)}}{{.ImportPath}} {{join .Deps " "}}{{end}}`, "./...")
	cmd.Dir, cmd.Stderr = dir, &output
	out, err := cmd.Output()
	if err != nil {
		return modulePackages{}, fmt.Errorf("go list: %w\n%s", err, bytes.TrimSpace(output.Bytes()))
	}
	return parsePackages(string(out)), nil
}

// parsePackages reads lines that each have a main package and its dependencies.
func parsePackages(list string) (found modulePackages) {
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		if name, isTest := strings.CutSuffix(words[0], ".test"); !isTest {
			found.programs = append(found.programs, name)
		} else if slices.Contains(words, self.Module+"/sim") {
			found.tests = append(found.tests, name)
			found.compose = found.compose || slices.Contains(words, self.Module+"/sim/compose")
		}
	}
	return found
}
