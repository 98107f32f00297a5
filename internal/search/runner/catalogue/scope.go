package catalogue

import (
	"go/ast"
	"go/token"
	"slices"
	"strings"
)

// This file resolves names, and works out the types that can be seen in the test files. Package go/types would
// have to load all imports for that, and would be compiled into every test.

// A variable has a type, or else an expression that gives it one. It may have neither.
type variable struct {
	at         token.Pos
	typ, value ast.Expr
	stack      []ast.Node // the nodes around its declaration
}

// lookUp returns the variable for which a name stands below some nodes, or nil if it is none of the test files.
func (f *testFiles) lookUp(name *ast.Ident, stack []ast.Node) *variable {
	for i, n := range slices.Backward(stack) {
		for _, d := range slices.Backward(visibleIn(n, name.Pos())) {
			if v := declaredBy(d, name.Name); v != nil {
				v.at, v.stack = d.Pos(), stack[:i+1]
				return v
			}
		}
	}
	for _, d := range f.declared[name.Name] {
		if v := declaredBy(d, name.Name); v != nil {
			return v
		}
	}
	return nil
}

// visibleIn returns those parts of a node that may declare a variable for a position within it.
func visibleIn(n ast.Node, at token.Pos) (parts []ast.Node) {
	switch n := n.(type) {
	case *ast.File:
		return nil
	case *ast.RangeStmt:
		if n.Tok == token.DEFINE && at >= n.Body.Pos() {
			return []ast.Node{n}
		}
	}
	ast.Inspect(n, func(part ast.Node) bool {
		switch part := part.(type) {
		case *ast.AssignStmt, *ast.ValueSpec, *ast.Field:
			if part.End() <= at {
				parts = append(parts, part)
			}
			return false
		case *ast.GenDecl:
			return part.Tok == token.VAR
		case *ast.DeclStmt, *ast.LabeledStmt:
			return true
		case *ast.FuncType, *ast.FieldList:
			return signatureOf(n) != nil
		}
		return part == n
	})
	return parts
}

// declaredBy returns the variable with a name that a node declares, or nil.
func declaredBy(n ast.Node, name string) *variable {
	named := func(id *ast.Ident) bool { return id.Name == name }
	is := func(e ast.Expr) bool {
		id, ok := e.(*ast.Ident)
		return ok && named(id)
	}
	valueOf := func(i, names int, values []ast.Expr) ast.Expr {
		if len(values) != names {
			return nil
		}
		return values[i]
	}
	switch n := n.(type) {
	case *ast.Field:
		if slices.ContainsFunc(n.Names, named) {
			return &variable{typ: n.Type}
		}
	case *ast.ValueSpec:
		if i := slices.IndexFunc(n.Names, named); i >= 0 {
			return &variable{typ: n.Type, value: valueOf(i, len(n.Names), n.Values)}
		}
	case *ast.AssignStmt:
		if i := slices.IndexFunc(n.Lhs, is); i >= 0 && n.Tok == token.DEFINE {
			return &variable{value: valueOf(i, len(n.Lhs), n.Rhs)}
		}
	case *ast.RangeStmt:
		if is(n.Key) {
			return &variable{value: &ast.KeyValueExpr{Key: n.X}} // see typeOf
		}
		if is(n.Value) {
			return &variable{value: &ast.IndexExpr{X: n.X}}
		}
	}
	return nil
}

// isBeingDeclared reports whether a name stands in its own declaration. A short declaration may reuse a
// variable, but only one of its own block.
func isBeingDeclared(name *ast.Ident, stack []ast.Node) bool {
	switch parent := stack[len(stack)-1].(type) {
	case *ast.Field:
		return slices.Contains(parent.Names, name)
	case *ast.ValueSpec:
		return slices.Contains(parent.Names, name)
	case *ast.AssignStmt:
		return parent.Tok == token.DEFINE && name.Pos() < parent.TokPos
	case *ast.RangeStmt:
		return parent.Tok == token.DEFINE && name.Pos() < parent.TokPos
	}
	return false
}

func signatureOf(n ast.Node) *ast.FuncType {
	switch f := n.(type) {
	case *ast.FuncDecl:
		return f.Type
	case *ast.FuncLit:
		return f.Type
	}
	return nil
}

// basic stands for each type whose values can't be changed through a copy, and whose methods change nothing.
var basic = ast.NewIdent("int")

var basicTypes = strings.Fields(`bool string byte rune int int8 int16 int32 int64 uint uint8 uint16 uint32 uint64
	uintptr float32 float64 complex64 complex128 error`)

func isBasic(typ ast.Expr) bool {
	name, ok := typ.(*ast.Ident)
	return ok && slices.Contains(basicTypes, name.Name) || isQualified(typ, "time", "Duration") || isTestingT(typ)
}

func isTestingT(typ ast.Expr) bool {
	pointer, ok := typ.(*ast.StarExpr)
	return ok && isQualified(pointer.X, "testing", "T")
}

func (f *testFiles) typeOfVariable(v *variable) ast.Expr {
	if v.typ != nil {
		return v.typ
	}
	return f.typeOf(v.value, v.stack)
}

// typeOf returns the type of an expression. Here and below, nil stands for a type that is not known.
func (f *testFiles) typeOf(e ast.Expr, stack []ast.Node) ast.Expr {
	switch e := e.(type) {
	case *ast.BasicLit:
		return basic
	case *ast.CompositeLit:
		return e.Type
	case *ast.BinaryExpr:
		if isBasic(f.typeOf(e.X, stack)) && isBasic(f.typeOf(e.Y, stack)) {
			return basic
		}
	case *ast.IndexExpr:
		return f.elementOf(f.typeOf(e.X, stack))
	case *ast.KeyValueExpr: // the key of a range clause
		if f.elementOf(f.typeOf(e.Key, stack)) != nil {
			return basic
		}
	case *ast.SelectorExpr:
		if isQualified(e, "time", "Nanosecond", "Microsecond", "Millisecond", "Second", "Minute", "Hour") {
			return basic
		}
		return f.fieldOf(f.typeOf(e.X, stack), e.Sel.Name)
	case *ast.Ident:
		if v := f.lookUp(e, stack); v != nil {
			return f.typeOfVariable(v)
		}
		if e.Name == "true" || e.Name == "false" {
			return basic
		}
	case *ast.CallExpr:
		switch {
		case isBasic(e.Fun), isQualified(e.Fun, "errors", "New"), isQualified(e.Fun, "fmt", "Sprint", "Sprintf"):
			return basic
		case isQualified(e.Fun, "context", "Background", "TODO"):
			return basic
		case isQualified(e.Fun, "flag", "Bool", "Int", "String", "Duration"):
			return &ast.StarExpr{X: basic}
		}
	}
	return nil
}

// definition returns what a type of the test files is declared as. Any other type stands for itself.
func (f *testFiles) definition(typ ast.Expr) ast.Expr {
	var found []ast.Expr
	if name, ok := typ.(*ast.Ident); ok {
		for _, d := range f.declared[name.Name] {
			if spec, ok := d.(*ast.TypeSpec); ok {
				found = append(found, spec.Type)
			}
		}
	}
	if len(found) != 1 {
		return typ
	}
	return found[0]
}

// underlying is like definition, but a type with methods stays unknown, since they may change it.
func (f *testFiles) underlying(typ ast.Expr) ast.Expr {
	if name, ok := typ.(*ast.Ident); ok && len(f.declared[name.Name]) > 1 {
		return typ
	}
	return f.definition(typ)
}

// elementOf returns the type that indexing, dereferencing or a range clause gives. A map whose keys are not
// basic has none.
func (f *testFiles) elementOf(typ ast.Expr) ast.Expr {
	switch t := f.underlying(typ).(type) {
	case *ast.ArrayType:
		return t.Elt
	case *ast.StarExpr:
		return t.X
	case *ast.MapType:
		if isBasic(t.Key) {
			return t.Value
		}
	default:
		if isBasic(t) {
			return basic
		}
	}
	return nil
}

func (f *testFiles) fieldOf(typ ast.Expr, name string) ast.Expr {
	if isBasic(typ) { // it is a method
		return basic
	}
	if s, ok := f.definition(typ).(*ast.StructType); ok {
		for _, field := range s.Fields.List {
			if declaredBy(field, name) != nil {
				return field.Type
			}
		}
	}
	return nil
}

// isPlain reports whether a copy of a value gives no way to change the original.
func (f *testFiles) isPlain(typ ast.Expr) bool {
	s, ok := f.underlying(typ).(*ast.StructType)
	if !ok {
		return isBasic(f.underlying(typ))
	}
	return !slices.ContainsFunc(s.Fields.List, func(field *ast.Field) bool { return !f.isPlain(field.Type) })
}
