package setup

import (
	_ "embed"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	patched "github.com/terrella-go/terrella/internal/toolchain"
)

//go:embed first_stack_test.go.txt
var firstStackTest string

// A stackTest is what goes into the first test of a compose file, or of the programs under cmd.
type stackTest struct {
	Package  string
	Compose  string // the file, seen from the test; "" without one
	Options  []stackOption
	Programs []stackProgram
	Empty    bool // nothing starts
	Calm     bool // it has no storm
}

type stackOption struct{ Code, Why string }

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
	root := tree.ModuleRoot(abs)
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
func (s *stackTest) fit(to io.Writer, dir, test string, write func() error) error {
	s.Calm = true
	for try := 0; try < maxTries && !s.Empty; try++ {
		if err := write(); err != nil {
			return err
		}
		cmd := exec.Command("go", "test", "-vet=off", "-run=^"+test+"$", ".", "-sim.runs=1", "-sim.dir=none", "-sim.shrinktime=0")
		cmd.Dir = dir
		p := patched.NewProgress(console.Screen)
		p.Ordinary = true
		out, err := p.Run(cmd)
		if err == nil {
			break
		}
		left := s.leaveOut(string(out))
		if left == nil {
			fmt.Fprintf(to, "The test does not pass yet:\n%s\n", outside.Lines(strings.TrimSpace(string(out))))
			break
		}
		for _, why := range left {
			fmt.Fprintf(to, "It does without this: %s.\n", why)
		}
	}
	s.Calm = false
	return write()
}

var (
	// refusal matches a problem of a compose file, and the option that removes it.
	refusal = regexp.MustCompile(`(?m)^\s*(\S+: .*)\n\s+add (compose\.(?:Skip|Ignore)\("[^"\n]*"(?:, "[^"\n]*")?\))`)
	// failedNode matches the sentence of a report that names the node to blame.
	failedNode = regexp.MustCompile(`(?m)^.*?((?:panic in (?:goroutine \d+ of )?)?node ([^\s:]+)` +
		`(?::| has failed| has ended| is not ready| is unhealthy| is not done| stays down).*)$`)
)

// leaveOut changes the test for what a run of it has printed, and returns the reasons. It returns nil if it can't tell
// what to change.
func (s *stackTest) leaveOut(output string) (reasons []string) {
	option := func(code, why string) {
		if !slices.ContainsFunc(s.Options, func(o stackOption) bool { return o.Code == code }) {
			s.Options, reasons = append(s.Options, stackOption{code, outside.Line(why)}), append(reasons, outside.Line(why))
		}
	}
	for _, m := range refusal.FindAllStringSubmatch(output, -1) {
		option(m[2], m[1])
	}
	if s.Empty = strings.Contains(output, "it has no service to start"); s.Empty {
		return []string{"all services"}
	}
	m := failedNode.FindStringSubmatch(output)
	switch {
	case reasons != nil || m == nil:
	case s.Compose != "":
		option(fmt.Sprintf("compose.Skip(%q)", m[2]), m[1])
	default:
		for i := range s.Programs {
			if p := &s.Programs[i]; p.Name == m[2] && p.Why == "" {
				p.Why = outside.Line(m[1])
				reasons = append(reasons, p.Why)
			}
		}
		s.Empty = !slices.ContainsFunc(s.Programs, func(p stackProgram) bool { return p.Why == "" })
	}
	return reasons
}
