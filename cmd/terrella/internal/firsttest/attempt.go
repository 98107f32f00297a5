package firsttest

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/internal/base/outside"
	patched "github.com/terrella-go/terrella/internal/build/toolchain"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
)

// An attempt is what came of one world.
type attempt struct {
	passed   bool
	output   string
	remedies []worker.Remedy
	hosts    []worker.OutsideHost
	ran      results.ServiceCounts
	failure  *plan.File // nil unless the world ran, and failed
}

func tryOneWorld(tc *build.Toolchain, test string) (*attempt, error) {
	tmp, err := build.Temporary("init")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	journal := filepath.Join(tmp, "journal")
	cmd := tc.GoTest("-vet=off", "-count=1", "-timeout=0", "-run=^"+test+"$", ".",
		"-sim.runs=1", "-sim.dir="+tmp, "-sim.shrinktime=0")
	cmd.Env = append(cmd.Environ(), worker.Journal+"="+journal, worker.AsksForHosts+"=1")
	defer console.Screen.Watch(func() (string, float64) { return "building your programs, and starting them", 0 })()
	p := patched.NewProgress(console.Screen)
	p.Ordinary = true
	out, err := p.Run(cmd)
	a := &attempt{passed: err == nil, output: string(out)}
	notes, _ := worker.ReadJournal(journal) // there is none without notes
	for _, n := range notes {
		if !a.passed {
			a.remedies = append(a.remedies, n.Remedies...)
		}
		a.hosts = append(a.hosts, n.Outside...)
		if n.Ran != nil {
			a.ran = n.Ran
		}
	}
	if files, _ := fs.Glob(os.DirFS(tmp), "*/*.json"); files != nil {
		a.failure, _ = migrate.ReadFailure(filepath.Join(tmp, files[0])) // else the output tells
	}
	// The file is gone in a moment, so what the report says about it is of no use.
	lines := strings.Split(a.output, "\n")
	isLogged := func(line string) bool { return strings.HasPrefix(line, "    ") } // as package testing indents it
	if i := slices.IndexFunc(lines, isLogged); i > 0 && a.failure != nil {
		lines = lines[i-1:] // a report that takes long has announced itself before that
	}
	if i := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, tmp) }); i > 0 && a.failure != nil {
		for lines = lines[:i]; len(lines) > 0 && strings.TrimSpace(lines[len(lines)-1]) != ""; {
			lines = lines[:len(lines)-1] // the rest of that paragraph
		}
	}
	a.output = strings.TrimSpace(strings.Join(lines, "\n"))
	return a, nil
}

// panicked reports whether a panic on a node has ended the world. An exit would be a crash loop, which has a property.
func (a *attempt) panicked() bool {
	return a.failure.Ended == plan.ByPanic && a.failure.Property == "" && a.failure.Node != ""
}

// serving reports whether a program of the user was still running at the end.
func (a *attempt) serving() bool {
	return slices.ContainsFunc(a.ran, func(s results.ServiceCount) bool {
		return s.Exited == 0 && s.Stuck == 0 && slices.ContainsFunc(s.Runs, isLocal)
	})
}

func isLocal(program string) bool { return strings.HasPrefix(program, ".") }

// verdict returns an error unless the user's programs have started. It says what to change in the file of the test.
func (s *stackTest) verdict(to io.Writer, a *attempt, file string) error {
	why := "Your programs don't start yet, for the reason above."
	switch {
	case s.Empty() || a.passed && a.serving():
		return nil
	case a.passed:
		why = "None of your programs keeps running, so the test would check nothing. They may need arguments."
		fmt.Fprintln(to, outside.Lines(strings.Join(a.ran.Lines(), "\n")))
	default:
		fmt.Fprintf(to, "\n%s\n\n", outside.Lines(a.output))
	}
	advice := []string{why}
	if generate := planner.Generate(s.Top); generate != nil && !a.passed && a.failure == nil {
		advice = append(advice, "If generated code is missing, run `"+generate[0].Command+"` first.")
	}
	if commands := s.DotenvCommands(); commands != nil && (a.passed || a.failure != nil) { // else no program has run
		advice = append(advice, "Your programs have no file .env. If one reads that file itself, "+
			"copy the sample and run init again:")
		for _, command := range commands {
			advice = append(advice, "  "+outside.Line(command))
		}
	}
	advice = append(advice, "Nothing of yours was left out to get around that. You can change this in "+file+":")
	if s.Files == nil {
		advice = append(advice, "  give a deployment Args, Env or Files, or start its servers with package sim/services",
			"  delete the line of a program that is no service")
	} else {
		advice = append(advice, `  compose.Variable("NAME", "value") sets a variable that your shell would have`,
			`  compose.Env("api", "NAME", "value") gives one service a variable`,
			`  compose.Package("api", "../cmd/api", "serve") says which program a service runs, with which arguments`,
			`  compose.Before("api", "migrate", "up") first runs a service with another command`,
			`  compose.Setup("psql", url, "-f", "schema.sql") first runs a command as you would on the host`,
			`  compose.Ignore("api", "healthcheck") does without a health check that can't pass`,
			`  compose.File("test.yaml") adds a compose file, which can mount a missing file or change anything else`)
	}
	if s.fakes != nil {
		advice = append(advice,
			`  services.Response("GET /v1/plans", 200, "[]") gives the fake of an outside host a sample response`)
	}
	if s.Has("Program") {
		advice = append(advice, "  compose.Program takes arguments after the directory; delete it for a program that is no service")
		if _, err := os.Stat(filepath.Join(s.Top, ".env")); err != nil {
			advice = append(advice, "Such a program also gets the variables of "+
				planner.Shown(filepath.Join(s.Top, ".env"))+", which does not exist.")
		}
	}
	if s.Files != nil {
		advice = append(advice, "Or leave the file as it is, and give such a line to init by --with. "+
			"Then it finds the requests too:", "  "+s.command)
	}
	return &console.ExitError{Code: console.ExitFailed, Err: errors.New(strings.Join(advice, "\n"))}
}
