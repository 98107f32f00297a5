package planted

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/test/finding/corpus"
	"github.com/terrella-go/terrella/test/measure"
)

// A testPackage is a folder whose tests have planted bugs.
type testPackage struct {
	dir     string
	planted []string // functions in which Config.Planted is set
	others  []string // that call Test of package sim
}

// findPackages returns the packages that patterns such as ./examples/... match, in all modules beneath.
func findPackages(patterns []string) ([]*testPackage, error) {
	var found []*testPackage
	for _, pattern := range patterns {
		root, all := strings.CutSuffix(filepath.ToSlash(pattern), "/...")
		if _, err := os.Stat(root); err != nil {
			return nil, err
		}
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil || !d.IsDir():
				return err
			case name != root && (!all || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".")):
				return filepath.SkipDir
			}
			p := &testPackage{dir: name}
			if err := p.read(); err != nil {
				return err
			}
			if len(p.planted) > 0 {
				found = append(found, p)
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

func (p *testPackage) read() error {
	names, err := filepath.Glob(filepath.Join(p.dir, "*_test.go"))
	if err != nil {
		return err
	}
	for _, name := range names {
		f, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, d := range f.Decls {
			test, ok := d.(*ast.FuncDecl)
			if !ok || test.Recv != nil || !strings.HasPrefix(test.Name.Name, "Test") {
				continue
			}
			planted, worlds := false, false
			ast.Inspect(test, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.KeyValueExpr:
					key, ok := n.Key.(*ast.Ident)
					planted = planted || ok && key.Name == "Planted"
				case *ast.SelectorExpr:
					x, ok := n.X.(*ast.Ident)
					worlds = worlds || ok && x.Name == "sim" && (n.Sel.Name == "Test" || n.Sel.Name == "Config")
				}
				return true
			})
			switch {
			case planted:
				p.planted = append(p.planted, test.Name.Name)
			case worlds:
				p.others = append(p.others, test.Name.Name)
			}
		}
	}
	return nil
}

func (p *testPackage) measure(ctx context.Context, t *table, choice *corpus.Choice) error {
	binary := filepath.Join(choice.Dir, strings.ReplaceAll(filepath.ToSlash(p.dir), "/", "-")+".test")
	program, err := measure.Package{Dir: p.dir, Env: []string{measure.NoCgo}}.Build(binary)
	if err != nil {
		return err
	}
	hash, err := measure.Hash(program)
	if err != nil {
		return err
	}
	tests, err := measure.Calls(ctx, program, "^("+strings.Join(slices.Concat(p.planted, p.others), "|")+")$")
	if err != nil {
		return err
	}
	for _, hello := range tests {
		name := filepath.ToSlash(p.dir) + " " + hello.Test
		if !choice.Only.MatchString(name) {
			continue
		}
		s := &search{program: program, test: hello, name: name, dir: filepath.Join(choice.Dir, hash)}
		if hello.Planted {
			err = t.lookFor(ctx, s)
		} else if t.repaired > 0 {
			err = t.pass(ctx, s)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", hello.Test, err)
		}
	}
	return nil
}
