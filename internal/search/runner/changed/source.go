package changed

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// A sourcePackage has the Go files of one directory.
type sourcePackage struct {
	positions *token.FileSet
	files     map[string]*ast.File
	runs      map[string][]string // the requests of each function
}

// parsePackage leaves out the files that can't be parsed.
func parsePackage(dir string, runs map[string][]string) *sourcePackage {
	p := &sourcePackage{positions: token.NewFileSet(), files: make(map[string]*ast.File), runs: runs}
	names, _ := fs.Glob(os.DirFS(dir), "*.go") // the pattern is valid
	for _, name := range names {
		name = filepath.Join(dir, name)
		if file, err := parser.ParseFile(p.positions, name, nil, parser.SkipObjectResolution); err == nil {
			p.files[name] = file
		}
	}
	return p
}

func (p *sourcePackage) line(pos token.Pos) int { return p.positions.Position(pos).Line }

func (p *sourcePackage) covers(n ast.Node, line int) bool {
	return p.line(n.Pos()) <= line && line <= p.line(n.End())
}

// concerned returns the requests that some changed lines of a file concern. It reports false if there is a change in
// code that no request is known to run.
func (p *sourcePackage) concerned(name string, changes []span) (requests []string, ok bool) {
	file := p.files[name]
	if file == nil {
		return nil, false
	}
	for _, s := range changes {
		for line := s.first; line <= s.last; line++ {
			i := slices.IndexFunc(file.Decls, func(d ast.Decl) bool { return p.covers(d, line) })
			if i < 0 || isImport(file.Decls[i]) { // it may be a comment, or the remains of a declaration
				continue
			}
			own := p.requestsAt(file.Decls[i], line, make(map[string]bool))
			if own == nil {
				return nil, false
			}
			requests = append(requests, own...)
		}
	}
	return requests, true
}

func isImport(d ast.Decl) bool {
	general, ok := d.(*ast.GenDecl)
	return ok && general.Tok == token.IMPORT
}

// requestsAt returns the requests that run a line of a declaration. They are the requests of the innermost function
// around it that any is known to run, or else the requests of the lines that name the declaration. Seen has the names
// that were followed.
func (p *sourcePackage) requestsAt(d ast.Decl, line int, seen map[string]bool) (requests []string) {
	var names []*ast.Ident
	ast.Inspect(d, func(n ast.Node) bool {
		if n == nil || !p.covers(n, line) {
			return false
		}
		switch n := n.(type) {
		case *ast.FuncDecl:
			names, requests = []*ast.Ident{n.Name}, p.requestsOf(n)
		case *ast.FuncLit:
			if own := p.requestsOf(n); own != nil {
				requests = own
			}
		case *ast.ValueSpec:
			if names == nil {
				names = n.Names
			}
		case *ast.TypeSpec:
			if names == nil {
				names = []*ast.Ident{n.Name}
			}
		}
		return true
	})
	if requests != nil {
		return requests
	}
	for _, name := range names {
		if !seen[name.Name] {
			seen[name.Name] = true
			requests = append(requests, p.requestsNaming(name.Name, seen)...)
		}
	}
	return requests
}

func (p *sourcePackage) requestsOf(function ast.Node) []string {
	at := p.positions.Position(function.Pos())
	return p.runs[fmt.Sprintf("%s:%d", filepath.Base(at.Filename), at.Line)]
}

func (p *sourcePackage) requestsNaming(name string, seen map[string]bool) (requests []string) {
	for _, file := range p.files {
		for _, d := range file.Decls {
			ast.Inspect(d, func(n ast.Node) bool {
				if use, ok := n.(*ast.Ident); ok && use.Name == name {
					requests = append(requests, p.requestsAt(d, p.line(use.Pos()), seen)...)
				}
				return true
			})
		}
	}
	return requests
}
