package setup

import (
	_ "embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/plan"
	patched "github.com/terrella-go/terrella/internal/toolchain"
	"github.com/terrella-go/terrella/internal/worker"
)

//go:embed first_stack_test.go.txt
var firstStackTest string

// A stackTest is what goes into the first test of a compose file, or of the programs under cmd.
type stackTest struct {
	Package  string
	Compose  string // the file, seen from the test; "" without one
	Options  []worker.Remedy
	Programs []stackProgram
	Empty    bool // nothing starts
	Calm     bool // it has no storm
}

type stackProgram struct {
	Name, Path string
	Why        string // it is left out; "" if it is not
}

// composeFiles are the names that Docker looks for, in its order.
var composeFiles = []string{"compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"}

// findStack returns the test for the stack that a directory belongs to, nil if there is none. A directory with
// Go code is a package first, and only a compose file in it counts.
func findStack(dir, pkg string) *stackTest {
	abs, err := filepath.Abs(dir)
	if err != nil {
		return nil
	}
	root := project.ModuleRoot(abs)
	seen := func(name string) string {
		rel, _ := filepath.Rel(abs, name) // both are absolute
		return filepath.ToSlash(rel)
	}
	places := []string{abs}
	if !hasCode(abs) && root != "" {
		for at := abs; at != root; places = append(places, at) {
			at = filepath.Dir(at)
		}
		for _, below := range []string{"deploy", "deployments", "docker"} {
			places = append(places, filepath.Join(root, below))
		}
	}
	for _, at := range places {
		for _, name := range composeFiles {
			if _, err := os.Stat(filepath.Join(at, name)); err == nil {
				return &stackTest{Package: pkg, Compose: seen(filepath.Join(at, name))}
			}
		}
	}
	if hasCode(abs) || root == "" {
		return nil
	}
	s := &stackTest{Package: pkg}
	commands, _ := fs.Glob(os.DirFS(root), "cmd/*")
	for _, name := range commands {
		at := filepath.Join(root, name)
		if pkg, _ := packageName(at); pkg == "main" && hasCode(at) {
			s.Programs = append(s.Programs, stackProgram{Name: path.Base(name), Path: "./" + name})
		}
	}
	if s.Programs == nil {
		return nil
	}
	return s
}

// hasCode reports whether a directory has Go files other than tests.
func hasCode(dir string) bool {
	files, _ := fs.Glob(os.DirFS(dir), "*.go")
	return slices.ContainsFunc(files, func(name string) bool { return !strings.HasSuffix(name, "_test.go") })
}

// maxTries is how often init runs a world to see what starts.
const maxTries = 20

// fit runs the test without a storm, and leaves out what does not start, until it passes. Write writes the file anew.
func (s *stackTest) fit(to io.Writer, tc *build.Toolchain, test string, write func() error) error {
	s.Calm = true
	for try := 0; try < maxTries && !s.Empty; try++ {
		if err := write(); err != nil {
			return err
		}
		r, err := tryOneWorld(tc, test)
		if err != nil {
			return err
		}
		if r.passed {
			break
		}
		left := s.leaveOut(r)
		if left == nil {
			fmt.Fprintf(to, "The test does not pass yet:\n%s\n", outside.Lines(strings.TrimSpace(r.output)))
			break
		}
		for _, why := range left {
			fmt.Fprintf(to, "It does without this: %s.\n", why)
		}
	}
	s.Calm = false
	return write()
}

// An attempt is what came of one world.
type attempt struct {
	passed  bool
	output  string
	notes   []worker.Note
	failure *plan.File // nil unless the world ran, and failed
}

func tryOneWorld(tc *build.Toolchain, test string) (*attempt, error) {
	tmp, err := build.Temporary("init")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	journal := filepath.Join(tmp, "journal")
	cmd := tc.GoCommand("test", "-vet=off", "-run=^"+test+"$", ".",
		"-sim.runs=1", "-sim.dir="+tmp, "-sim.shrinktime=0")
	cmd.Env = append(cmd.Environ(), worker.Journal+"="+journal)
	p := patched.NewProgress(console.Screen)
	p.Ordinary = true
	out, err := p.Run(cmd)
	a := &attempt{passed: err == nil, output: string(out)}
	a.notes, _ = worker.ReadJournal(journal) // there is none without notes
	if files, _ := fs.Glob(os.DirFS(tmp), "*/*.json"); files != nil {
		a.failure, _ = plan.ReadFile(filepath.Join(tmp, files[0])) // else the output tells
	}
	return a, nil
}

// leaveOut takes out of the test what has kept a world from passing, and returns the reasons. It returns nil if it
// can't tell what that is.
func (s *stackTest) leaveOut(a *attempt) (reasons []string) {
	var remedies []worker.Remedy
	for _, n := range a.notes {
		remedies = append(remedies, n.Remedies...)
		if s.Empty = n.Refused != "" && n.Remedies == nil && s.Options != nil; s.Empty {
			return []string{"no service is left"}
		}
	}
	if f := a.failure; f != nil && f.Node != "" {
		why, _, _ := strings.Cut(f.Message, "\n")
		remedies = append(remedies, worker.Remedy{Code: fmt.Sprintf("compose.Skip(%q)", f.Node), Problem: why})
		if i := slices.IndexFunc(s.Programs, func(p stackProgram) bool { return p.Name == f.Node }); i >= 0 {
			s.Programs[i].Why = outside.Line(why)
			s.Empty = !slices.ContainsFunc(s.Programs, func(p stackProgram) bool { return p.Why == "" })
		}
	}
	for _, r := range remedies {
		if !slices.ContainsFunc(s.Options, func(o worker.Remedy) bool { return o.Code == r.Code }) {
			r.Problem = outside.Line(r.Problem)
			s.Options, reasons = append(s.Options, r), append(reasons, r.Problem)
		}
	}
	return reasons
}
