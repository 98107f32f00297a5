package fuzz

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/search/campaign/flaky"
)

// permanentTest is the file that repeats a failure in each run of go test.
const permanentTest = `package %[1]s

import (
	"testing"

	"github.com/terrella-go/terrella/sim"
)

// %[3]s runs %[2]s in worlds. It begins with the one in which that has failed: see testdata/sim/%[3]s.
func %[3]s(t *testing.T) { sim.Config{}.Existing(t, %[2]s) }
`

// permanentIntegrationTest is the same for a test with servers. Its last argument has the fields of those.
const permanentIntegrationTest = `package %[1]s

import (
	"testing"

	"github.com/terrella-go/terrella/sim/compose"
)

// %[3]s runs %[2]s in worlds. It begins with the one in which that has failed: see testdata/sim/%[3]s.
func %[3]s(t *testing.T) { compose.Integration{%[4]s}.Existing(t, %[2]s) }
`

// fieldsOf returns the fields of a compose.Integration as Go source.
func fieldsOf(i *plan.Integration) string {
	var fields, options []string
	for n, file := range i.Compose {
		if n == 0 {
			fields = append(fields, fmt.Sprintf("Path: %q", file))
		} else {
			options = append(options, fmt.Sprintf("compose.File(%q)", file))
		}
	}
	for _, file := range i.EnvFiles {
		options = append(options, fmt.Sprintf("compose.EnvFile(%q)", file))
	}
	for _, service := range i.Skip {
		options = append(options, fmt.Sprintf("compose.Skip(%q)", service))
	}
	if i.Images {
		options = append(options, "compose.Images()")
	}
	if options != nil {
		fields = append(fields, "Options: []compose.Option{"+strings.Join(options, ", ")+"}")
	}
	if i.Faults != nil {
		fields = append(fields, fmt.Sprintf("Faults: %#v", i.Faults))
	}
	return strings.Join(fields, ", ")
}

// keepTest writes a test that repeats a failure into the folder of its package, and the failure
// file beside it.
func keepTest(to io.Writer, dir string, r *flaky.Result) error {
	pkg, constraint, err := packageOfTest(dir, r.Test)
	if err != nil {
		return console.Environment(err)
	}
	file, err := migrate.ReadFailure(r.File)
	if err != nil {
		return console.Environment(err)
	}
	file.Test, file.Existing, file.Integration = r.Test+"InWorlds", false, nil
	text := fmt.Sprintf(permanentTest, pkg, r.Test, file.Test)
	if r.Integration != nil {
		text = fmt.Sprintf(permanentIntegrationTest, pkg, r.Test, file.Test, fieldsOf(r.Integration))
	}
	name := filepath.Join(dir, strings.ToLower(strings.TrimPrefix(r.Test, "Test"))+"_worlds_test.go")
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return console.Environment(fmt.Errorf("the test for %s can't be saved: %w", r.Test, err))
	}
	_, err = f.WriteString(constraint + text)
	if closed := f.Close(); err == nil {
		err = closed
	}
	if err == nil {
		err = file.WriteFile(file.NameIn(filepath.Join(dir, "testdata", "sim", outside.TestFolder(file.Test))))
	}
	if err != nil {
		return console.Environment(err)
	}
	fmt.Fprintf(to, "    kept: %s\n", name)
	return build.RequireTerrella(to, dir)
}

// packageOfTest returns the name of the package, internal or external, that a test is in. Constraint is the
// build constraint of its file with an empty line after it, or "".
func packageOfTest(dir, test string) (pkg, constraint string, err error) {
	files, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return "", "", err
	}
	for _, name := range files {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution|parser.ParseComments)
		if err != nil {
			continue // it may be for another system
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && fn.Recv == nil && fn.Name.Name == test {
				return f.Name.Name, constraintOf(f), nil
			}
		}
	}
	return "", "", fmt.Errorf("no file in %s has %s", dir, test)
}

func constraintOf(f *ast.File) string {
	for _, group := range f.Comments {
		for _, c := range group.List {
			if c.Pos() < f.Package && strings.HasPrefix(c.Text, "//go:build ") {
				return c.Text + "\n\n"
			}
		}
	}
	return ""
}
