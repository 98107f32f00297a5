package firsttest

import (
	_ "embed"
	"fmt"
	"io"
	"path/filepath"
	"text/template"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/worker"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

//go:embed first_stack_test.go.txt
var firstStackTest string

var stackTemplates = template.Must(template.New("test").Parse(firstStackTest))

// A stackTest is what goes into the first test of a compose file, or of the programs under cmd.
type stackTest struct {
	planner.Stack
	file    string // as the user would name it
	test    string // the name of its function
	edited  bool   // the file is the user's now, and stays as it is
	named   bool   // the user or an earlier run has chosen the compose files
	command string // that would write it again

	lastSeen string // the text of the file when init last read or wrote it

	goLine, kept string // of a module of its own, and what that leaves alone; "" if it needs none

	Package      string
	Remedies     []worker.Remedy       // the options that worlds have called for
	PanicIsCrash string                // why it is set; "" if it is not
	Start        laterStart            // zero if worlds begin as usual
	Calm         bool                  // it has no storm
	ran          results.ServiceCounts // nil until the programs have started

	fakes    []fake
	unserved []string // the outside hosts for which no fake has worked

	recordings []string
	recorded   []routes.Route
	unfollowed []string // warnings about the references of OpenAPI files
	answers    answers
	found      explore.Findings
}

// findStack returns the test for the stack that a directory belongs to, nil if there is none. Files are the compose
// files that the user has named.
func findStack(dir string, files []string) *stackTest {
	if s := planner.Find(dir, files); s != nil {
		return &stackTest{Stack: *s}
	}
	return nil
}

// setApart returns the directory for the test. That is no package with code, since each node would run its init
// functions. The test gets a module of its own if the go line of the user's is too old to raise, or if Terrella
// would end up in its vendor directory.
func (s *stackTest) setApart(dir string) string {
	root := project.ModuleRoot(s.Dir)
	descend := func() { dir, s.Dir = filepath.Join(dir, planner.OwnDir), filepath.Join(s.Dir, planner.OwnDir) }
	if tree.HasCode(s.Dir) {
		descend()
	}
	line, tooOld := build.GoLine(root)
	kept := "vendor directory stays as it is"
	if tooOld {
		line, kept = build.OldestGo, fmt.Sprintf("go.mod keeps its line \"go %s\"", line)
	} else if line == "" || !build.IsVendored(root) {
		return dir
	}
	// A new go.mod would take all packages below it out of the user's module.
	hasPackages := s.Dir == root
	tree.Walk(s.Dir, 100, func(name string) { hasPackages = hasPackages || filepath.Ext(name) == ".go" })
	if hasPackages && filepath.Base(s.Dir) != planner.OwnDir {
		descend()
	}
	if project.ModuleRoot(s.Dir) != s.Dir {
		s.goLine, s.kept = line, kept
	}
	return dir
}

// writeModule writes the test's own go.mod, if it needs one.
func (s *stackTest) writeModule(to io.Writer, dir string) error {
	if s.goLine == "" {
		return nil
	}
	file := filepath.Join(dir, "go.mod")
	if err := wholefile.Write(file, []byte("module "+planner.OwnDir+"\n\ngo "+s.goLine+"\n")); err != nil {
		return err
	}
	fmt.Fprintf(to, "%s is written: the test has a module of its own, so that your %s.\n", file, s.kept)
	return nil
}

// Compose returns the first compose file, "" without one.
func (s *stackTest) Compose() string {
	if s.Files == nil {
		return ""
	}
	return s.Seen(s.Files[0])
}

// MoreFiles returns the other compose files.
func (s *stackTest) MoreFiles() (names []string) {
	for _, name := range s.Files[1:] {
		names = append(names, s.Seen(name))
	}
	return names
}

type stackProgram struct{ Name, Path string }

// Deployed returns the programs of a test without a compose file.
func (s *stackTest) Deployed() (all []stackProgram) {
	for _, dir := range s.Programs() {
		all = append(all, stackProgram{filepath.Base(dir), s.Program(dir)})
	}
	return all
}
