package planner

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// This file reads the source of the user's programs, for what the compiler would miss and for the variables that they
// read. It stays within their modules, so it needs no download, and takes a moment where a build takes minutes.

// sources are the packages that have been read.
type sources struct {
	packages map[string]*pkg // by their directories and tags
	asked    []string        // what is missing, and has its question
	settings []string        // the variables that the team sets for its own runs
}

// A pkg is what matters of a package.
type pkg struct {
	name      string
	imports   []*pkg
	names     map[string]bool // the identifiers that it may declare
	missing   []string        // packages, embedded files and functions
	standard  []string        // its imports that seem to be of the standard library
	variables []string        // that it asks package os for, or names in the tags of a struct
	migrates  bool            // it names migrations in an import, an embedded file or another text
}

// questionsAbout returns those that the source of a service's programs raises. Settable says that an option can give it
// variables.
func (s *sources) questionsAbout(one stackplan.Service, settable bool) (all []Question) {
	var unset []string
	isUnset := func(name string) bool { return !slices.Contains(one.Variables, name) }
	for _, c := range one.Commands {
		dir := directoryOf(c)
		if dir == "" {
			continue
		}
		var missing, standard []string
		root := project.ModuleRoot(dir)
		s.read(root, dir, c.Tags).walk(make(map[*pkg]bool), func(p *pkg) {
			missing = append(missing, filter(p.missing, func(m string) bool { return !slices.Contains(s.asked, m) })...)
			unset, standard = append(unset, filter(p.variables, isUnset)...), append(standard, p.standard...)
		})
		if off := switchedOff(root, standard); len(off) > 0 {
			q := Question{Service: one.Name, Blocks: true}
			q.Text = fmt.Sprintf("%s imports %s, which this Go has only with a GOEXPERIMENT. Set that variable "+
				"for init and for the tests", c.Package, some(off))
			all = append(all, q)
		}
		if missing == nil {
			continue
		}
		s.asked = append(s.asked, missing...)
		q := Question{Service: one.Name, Blocks: true, ofCode: true}
		q.Text = fmt.Sprintf("%s can't be compiled without %s", c.Package, some(missing))
		if q.Answers = Generate(root); q.Answers == nil {
			q.Text += ". Run the step of your build that makes what is missing"
		}
		all = append(all, q)
	}
	if unset = slices.Compact(slices.Sorted(slices.Values(unset))); unset != nil && !one.Job {
		q := Question{Service: one.Name}
		q.Text = fmt.Sprintf("%s may read these variables, which are not set: %s", one.Name, some(unset))
		q.Omits = slices.ContainsFunc(unset, func(name string) bool { return slices.Contains(s.settings, name) })
		if settable {
			q.Answers = []Answer{with("Env", one.Name, "NAME", "VALUE")}
		}
		all = append(all, q)
	}
	return all
}

// switchedOff returns those of some packages of the standard library whose files are all left out of a build.
func switchedOff(root string, packages []string) []string {
	const format = `{{if and .Standard .IgnoredGoFiles (not .GoFiles) (not .CgoFiles)}}{{.ImportPath}}{{end}}`
	packages = slices.Compact(slices.Sorted(slices.Values(packages)))
	cmd := exec.Command("go", append([]string{"list", "-e", "-f", format, "--", "errors"}, packages...)...)
	cmd.Dir, cmd.Env = root, append(os.Environ(), "GOOS=linux", "GOPROXY=off")
	out, _ := cmd.Output() // else the build will tell
	return strings.Fields(string(out))
}

func (p *pkg) walk(seen map[*pkg]bool, each func(*pkg)) {
	if !seen[p] {
		seen[p] = true
		each(p)
		for _, other := range p.imports {
			other.walk(seen, each)
		}
	}
}

// read returns the package in a directory of the module in root. It has no name if there is none.
func (s *sources) read(root, dir string, tags []string) *pkg {
	key := fmt.Sprint(dir, tags)
	if s.packages[key] != nil {
		return s.packages[key]
	} else if s.packages == nil {
		s.packages = make(map[string]*pkg)
	}
	context := build.Default
	context.GOOS, context.BuildTags, context.CgoEnabled = "linux", tags, true
	listed, _ := context.ImportDir(dir, 0) // the compiler will say what is wrong
	p := &pkg{name: listed.Name, names: make(map[string]bool)}
	s.packages[key] = p
	for _, pattern := range listed.EmbedPatterns {
		p.migrates = p.migrates || namesMigrations(pattern)
		if found, err := fs.Glob(os.DirFS(dir), strings.TrimPrefix(pattern, "all:")); found == nil && err == nil {
			p.missing = append(p.missing, "the embedded "+Shown(filepath.Join(dir, pattern)))
		}
	}
	module := project.ModulePath(root)
	for _, imported := range listed.Imports {
		rest, ok := strings.CutPrefix(imported+"/", module+"/")
		if first, _, _ := strings.Cut(imported, "/"); !ok && !strings.Contains(first, ".") && imported != "C" {
			p.standard = append(p.standard, imported)
		}
		at := filepath.Join(root, rest)
		if !ok || module == "" || project.ModuleRoot(at) != root || isRequired(root, imported) {
			continue
		}
		if other := s.read(root, at, tags); other.name == "" {
			p.missing = append(p.missing, "the package "+Shown(at))
		} else {
			p.imports = append(p.imports, other)
		}
	}
	called, sure := make(map[string]bool), len(listed.InvalidGoFiles) == 0
	for _, name := range slices.Concat(listed.GoFiles, listed.CgoFiles) {
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		sure = err == nil && p.note(f, called) && sure
	}
	for _, name := range slices.Sorted(maps.Keys(called)) {
		if sure && !p.names[name] && types.Universe.Lookup(name) == nil {
			p.missing = append(p.missing, fmt.Sprintf("the function %s of %s", name, Shown(dir)))
		}
	}
	return p
}

// isRequired reports whether a package lies in another module, although its path begins with that of the one in root.
func isRequired(root, imported string) bool {
	text, _ := outside.ReadFile(filepath.Join(root, "go.mod"), largestSource)
	words, own := strings.Fields(string(text)), project.ModulePath(root)
	for ; len(imported) > len(own); imported = path.Dir(imported) {
		if slices.Contains(words, imported) {
			return true
		}
	}
	return false
}

// note adds what one file has to a package, and the plain names that it calls to called. A name that occurs only in
// calls is declared nowhere. Note reports false if that does not hold, since the file imports names with a dot.
func (p *pkg) note(f *ast.File, called map[string]bool) (sure bool) {
	sure = !slices.ContainsFunc(f.Imports, func(i *ast.ImportSpec) bool { return i.Name != nil && i.Name.Name == "." })
	callees := make(map[*ast.Ident]bool)
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			if name, ok := n.Fun.(*ast.Ident); ok {
				callees[name], called[name.Name] = true, true
			}
			if name := types.ExprString(n.Fun); (name == "os.Getenv" || name == "os.LookupEnv") && len(n.Args) == 1 {
				if literal, ok := n.Args[0].(*ast.BasicLit); ok {
					variable, _ := strconv.Unquote(literal.Value)
					p.variables = append(p.variables, outside.Line(variable))
				}
			}
		case *ast.BasicLit:
			p.migrates = p.migrates || namesMigrations(n.Value)
		case *ast.Field:
			if n.Tag != nil && !strings.Contains(strings.ToLower(n.Tag.Value), "default") {
				if m := variableTag.FindStringSubmatch(n.Tag.Value); m != nil {
					p.variables = append(p.variables, m[1])
				}
			}
		case *ast.Ident:
			p.names[n.Name] = p.names[n.Name] || !callees[n]
		}
		return true
	})
	return sure
}

// variableTag matches the tag by which libraries for settings fill a field from a variable.
var variableTag = regexp.MustCompile(`\benv\w*:"([A-Z]\w*)[",]`)

const largestSource = 4 << 20

// Generate returns the answer that runs go generate in the module in root, and nil if that has no directive for it.
func Generate(root string) []Answer {
	has := false
	tree.Walk(root, 100, func(name string) {
		if !has && path.Ext(name) == ".go" {
			text, _ := outside.ReadFile(filepath.Join(root, name), largestSource)
			has = bytes.HasPrefix(text, []byte("//go:generate ")) || bytes.Contains(text, []byte("\n//go:generate "))
		}
	})
	switch {
	case !has:
		return nil
	case relative(root) == ".":
		return []Answer{{Command: "go generate ./...", generate: root}}
	}
	return []Answer{{Command: "go generate -C " + shell.File(relative(root)) + " ./...", generate: root}}
}
