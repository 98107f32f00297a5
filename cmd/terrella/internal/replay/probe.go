package replay

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/types"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
)

// A probe is a value of --print: an expression, and the line before which it is evaluated.
type probe struct {
	file       string // as it was given
	line       int
	expression string // empty to print only that the line runs
	source     string // the file's absolute path, once it is found
}

func (p *probe) place() string { return p.file + ":" + strconv.Itoa(p.line) }

func parseProbe(value string) (*probe, error) {
	file, rest, _ := strings.Cut(strings.TrimSpace(value), ".go:")
	number, expression, _ := strings.Cut(rest, " ")
	p := &probe{file: file + ".go", expression: strings.TrimSpace(expression)}
	var err error
	if p.line, err = strconv.Atoi(number); err != nil || p.line < 1 || file == "" {
		return nil, console.Usage("--print is %q; want a line and an expression, such as 'pool.go:393 len(p.ch)'", value)
	}
	tree, err := parser.ParseExpr(cmp.Or(p.expression, "true"))
	if err != nil {
		return nil, console.Usage("--print has %q, which is no expression of Go: %v", p.expression, err)
	}
	for n := range ast.Preorder(tree) {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) == 0 { // with an argument it may be a conversion
			return nil, console.Usage("--print can't call a function, since that could change the run; "+
				"in place of %s, name a variable or a field", types.ExprString(call))
		}
	}
	return p, nil
}

// find looks for the probe's file among those of a build, which are mapped to their packages. It may be named by the
// end of its path or of its import path. As in reports, a name alone means first the file in the directory of the test.
func (p *probe) find(files map[string]string, home string) error {
	var found []string
	given, _ := filepath.Abs(p.file) // else it matches nothing
	for _, name := range slices.Sorted(maps.Keys(files)) {
		ends := func(full string) bool { return strings.HasSuffix("/"+full, "/"+filepath.ToSlash(p.file)) }
		switch {
		case name == given || name == filepath.Join(home, p.file):
			p.source = name
			return nil
		case ends(filepath.ToSlash(name)) || ends(fullName(files, name)):
			found = append(found, name)
		}
	}
	if found == nil {
		return console.Usage("--print names %s, but the test is built from no such file outside of the standard library", p.file)
	}
	for _, isUnlikely := range []func(string) bool{
		func(name string) bool { return len(outside.SourceLines(name)) < p.line },
		func(name string) bool { return strings.HasPrefix(files[name], self.Module+"/") },
	} {
		if likely := slices.DeleteFunc(slices.Clone(found), isUnlikely); len(likely) > 0 {
			found = likely
		}
	}
	if p.source = found[0]; len(found) == 1 {
		return nil
	}
	for i, name := range found {
		found[i] = fullName(files, name)
	}
	return console.Usage("--print names %s, which may be any of these; give more of the path:\n  %s",
		p.file, strings.Join(found, "\n  "))
}

// fullName returns the name of a file after the import path of its package.
func fullName(files map[string]string, name string) string {
	return path.Join(files[name], filepath.Base(name))
}
