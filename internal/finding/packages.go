package main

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

	"github.com/terrella-go/terrella/internal/toolchain"
	"github.com/terrella-go/terrella/internal/worker"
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

func (p *testPackage) measure(ctx context.Context, t *table, work string) error {
	abs, err := filepath.Abs(p.dir)
	if err != nil {
		return err
	}
	tc, err := toolchain.In(abs)
	if err != nil {
		return err
	}
	binary := filepath.Join(work, strings.ReplaceAll(filepath.ToSlash(p.dir), "/", "-")+".test")
	build := tc.Go(abs, "test", "-c", "-vet=off", "-o", binary, ".")
	build.Env = append(build.Env, "CGO_ENABLED=0") // programs on nodes can't call C
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("%w:\n%s", err, out)
	}
	program := &worker.Program{Binary: binary, Dir: abs, Cores: 1}
	tests, err := p.tests(ctx, program)
	if err != nil {
		return err
	}
	for _, hello := range tests {
		name := filepath.ToSlash(p.dir) + " " + hello.Test
		if !strings.Contains(name, t.only) {
			continue
		}
		s := &search{program: program, test: hello, name: name}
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

// tests returns the calls of sim.Config.Test that the package's tests come to.
func (p *testPackage) tests(ctx context.Context, program *worker.Program) ([]worker.Hello, error) {
	w, err := program.Start("^(" + strings.Join(slices.Concat(p.planted, p.others), "|") + ")$")
	if err != nil {
		return nil, err
	}
	defer w.Kill("it is over")
	var tests []worker.Hello
	for {
		a, ok := w.Receive(ctx, patience)
		if !ok {
			return tests, ctx.Err()
		}
		if a.Hello != nil {
			tests = append(tests, *a.Hello)
			w.Send(worker.Request{Leave: true})
		}
	}
}
