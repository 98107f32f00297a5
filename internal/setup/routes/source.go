package routes

import (
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Routers differ, but nearly all get a route by a call with a path and a handler, whose name or whose first argument says
// the method. So this file looks for calls of that shape, and needs neither types nor the routers' source.

// A source is the Go code of a repository.
type source struct {
	functions map[string][]declared[*ast.FuncDecl] // by name, and methods too
	types     map[string][]declared[ast.Expr]
	constants map[string]string

	found    []found
	prefixes []string // of all groups of routes, since a function may get its router from anywhere
}

// declared is a declaration with its file.
type declared[T any] struct {
	node T
	file string
}

// found is a route as the source has it.
type found struct {
	method, pattern, file string
	bodies                []string
}

// mostPrefixes bounds the guesses of one route.
const mostPrefixes = 12

// FromSource returns the routes of some Go files, which are given by their names.
func FromSource(files map[string][]byte) []Route {
	s := &source{
		functions: make(map[string][]declared[*ast.FuncDecl]), types: make(map[string][]declared[ast.Expr]),
		constants: make(map[string]string), prefixes: []string{""},
	}
	var all []declared[*ast.File]
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if f, err := parser.ParseFile(token.NewFileSet(), name, files[name], parser.SkipObjectResolution); err == nil {
			all = append(all, declared[*ast.File]{f, name})
			s.index(f, name)
		}
	}
	for _, f := range all {
		for _, d := range f.node.Decls {
			scope{s, f.file, make(map[string]string)}.search(d)
		}
	}
	slices.SortStableFunc(s.prefixes, func(a, b string) int { return len(a) - len(b) })
	var routes []Route
	prefixes := s.prefixes[:min(len(s.prefixes), mostPrefixes)]
	for _, f := range s.found {
		if r, ok := newRoute(f.method, f.pattern, f.file, f.bodies, prefixes); ok {
			routes = append(routes, r)
		}
	}
	return sorted(routes)
}

func (s *source) index(f *ast.File, file string) {
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			s.functions[n.Name.Name] = append(s.functions[n.Name.Name], declared[*ast.FuncDecl]{n, file})
		case *ast.TypeSpec:
			s.types[n.Name.Name] = append(s.types[n.Name.Name], declared[ast.Expr]{n.Type, file})
		case *ast.ValueSpec:
			for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
				if text, ok := s.text(value); ok {
					s.constants[n.Names[i].Name] = text
				}
			}
		}
		return true
	})
}

// text returns the value of a constant string.
func (s *source) text(e ast.Expr) (string, bool) {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil && e.Kind == token.STRING
	case *ast.BinaryExpr:
		left, _ := s.text(e.X) // an unknown prefix is found by trying
		right, ok := s.text(e.Y)
		return left + right, ok && e.Op == token.ADD
	}
	if method, ok := strings.CutPrefix(nameOf(e), "Method"); ok && isMethod(method) {
		return strings.ToUpper(method), true
	}
	if _, isCall := e.(*ast.CallExpr); isCall {
		return "", false
	}
	text, ok := s.constants[nameOf(e)]
	return text, ok
}

// nameOf returns the last name of an expression such as h.orders.List or list(db), and "" for another.
func nameOf(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.CallExpr:
		return nameOf(e.Fun)
	case *ast.StarExpr:
		return nameOf(e.X)
	case *ast.IndexExpr:
		return nameOf(e.X)
	}
	return ""
}

func isMethod(name string) bool {
	others := []string{http.MethodDelete, http.MethodHead, http.MethodOptions}
	return slices.Contains(methods, strings.ToUpper(name)) || slices.Contains(others, strings.ToUpper(name))
}

// nearest returns the declaration that a file most likely means: one of the package that it names, its own, or
// one nearby.
func nearest[T any](all []declared[T], file, pkg string) (best declared[T], ok bool) {
	score := func(d declared[T]) (n int) {
		dir := path.Dir(d.file)
		for n < min(len(dir), len(file)) && dir[n] == file[n] {
			n++
		}
		if path.Base(dir) == pkg {
			n += 1000
		} else if d.file == file {
			n += 700
		} else if dir == path.Dir(file) {
			n += 500
		}
		return n
	}
	if len(all) == 0 {
		return best, false
	}
	return slices.MaxFunc(all, func(a, b declared[T]) int { return score(a) - score(b) }), true
}

// qualifierOf returns what stands before the last dot of an expression, which may be the name of a package.
func qualifierOf(e ast.Expr) string {
	if selector, ok := e.(*ast.SelectorExpr); ok {
		return nameOf(selector.X)
	}
	return ""
}

// A scope knows the prefixes of the routers that a function has in variables.
type scope struct {
	*source
	file    string
	routers map[string]string
}

// groups are the names of calls that put routes below a prefix.
var groups = []string{"Group", "Route", "PathPrefix", "Mount", "StripPrefix", "Party"}

// prefixOf returns the prefix of the router that an expression gives.
func (s scope) prefixOf(e ast.Expr) string {
	call, ok := e.(*ast.CallExpr)
	if !ok {
		return s.routers[nameOf(e)]
	}
	var prefix string
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		prefix = s.prefixOf(selector.X)
	}
	if slices.Contains(groups, nameOf(call)) && len(call.Args) > 0 {
		if text, ok := s.text(call.Args[0]); ok {
			prefix = strings.TrimSuffix(join(prefix, text), "/")
		}
	}
	return prefix
}

// search notes the routes and the prefixes in a piece of code.
func (s scope) search(code ast.Node) {
	named := make(map[ast.Expr][]string) // calls whose methods a later call of their chain names
	ast.Inspect(code, func(n ast.Node) bool {
		if assignment, ok := n.(*ast.AssignStmt); ok && len(assignment.Lhs) == 1 {
			s.routers[nameOf(assignment.Lhs[0])] = s.prefixOf(assignment.Rhs[0])
		}
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		selector, _ := call.Fun.(*ast.SelectorExpr)
		switch name := nameOf(call); {
		case selector == nil:
		case name == "Methods":
			for _, arg := range call.Args {
				method, _ := s.text(arg)
				named[selector.X] = append(named[selector.X], method)
			}
		case slices.Contains(groups, name):
			return s.enterGroup(call)
		case isMethod(name):
			s.noteRoute(call, s.prefixOf(selector.X), []string{strings.ToUpper(name)})
		case strings.HasPrefix(name, "Handle") || slices.Contains([]string{"Method", "MethodFunc", "Add", "Any", "All"}, name):
			s.noteRoute(call, s.prefixOf(selector.X), named[call])
		}
		return true
	})
}

// enterGroup notes the prefix of a group. If a function literal gets the group, it searches that, and returns false.
func (s scope) enterGroup(call *ast.CallExpr) (goOn bool) {
	prefix := s.prefixOf(call)
	if !slices.Contains(s.prefixes, prefix) {
		s.prefixes = append(s.prefixes, prefix)
	}
	for _, arg := range call.Args {
		if f, ok := arg.(*ast.FuncLit); ok && f.Type.Params.NumFields() == 1 && len(f.Type.Params.List[0].Names) == 1 {
			inner := scope{s.source, s.file, maps.Clone(s.routers)}
			inner.routers[f.Type.Params.List[0].Names[0].Name] = prefix
			inner.search(f.Body)
			return false
		}
	}
	return true
}

// noteRoute notes the route of a call that has some texts and then a handler. The texts are a method, parts of a path, or
// both. Methods are those that are known from elsewhere.
func (s scope) noteRoute(call *ast.CallExpr, pattern string, methods []string) {
	args, hasPath := call.Args, false
	for ; len(args) > 0; args = args[1:] {
		text, ok := s.text(args[0])
		if !ok {
			break
		}
		if method, rest, _ := strings.Cut(text, " "); isMethod(method) && method == strings.ToUpper(method) {
			methods, text = []string{method}, strings.TrimSpace(rest)
		}
		hasPath = hasPath || strings.HasPrefix(text, "/") || isMethod(nameOf(call))
		pattern = join(pattern, text)
	}
	if !hasPath || len(args) == 0 || strings.Contains(pattern, "://") { // a whole URL is that of a client
		return
	}
	var body any
	for _, handler := range slices.Backward(args) {
		if body == nil {
			body = s.bodyOf(handler, s.file, 0)
		}
	}
	if methods == nil {
		methods = []string{http.MethodGet}
		if body != nil {
			methods = append(methods, http.MethodPost)
		}
	}
	for _, method := range methods {
		s.found = append(s.found, found{method, pattern, s.file, bodiesOf(body)})
	}
}
