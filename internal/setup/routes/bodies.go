package routes

import (
	"cmp"
	"go/ast"
	"go/token"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// decodes matches the names of functions that fill a value from a request.
var decodes = regexp.MustCompile(`(?i)decode|bind|unmarshal|parse|read\w*json|read\w*body`)

// bodyOf returns a sample of what a handler decodes, or nil. It follows the functions that the handler calls or is made by.
func (s *source) bodyOf(handler ast.Expr, file string, depth int) any {
	const mostCalls = 2
	switch handler := handler.(type) {
	case *ast.FuncLit:
		return s.decodedIn(handler, file, depth)
	case *ast.CallExpr: // it may wrap the handler
		for _, arg := range handler.Args {
			if sample := s.bodyOf(arg, file, depth); sample != nil {
				return sample
			}
		}
		return s.bodyOf(handler.Fun, file, depth)
	}
	if f, ok := nearest(s.functions[nameOf(handler)], file, qualifierOf(handler)); ok && depth <= mostCalls {
		return s.decodedIn(f.node, f.file, depth)
	}
	return nil
}

// decodedIn returns a sample of the first variable that a function decodes into.
func (s *source) decodedIn(function ast.Node, file string, depth int) (sample any) {
	types := make(map[string]ast.Expr)
	var calls []*ast.CallExpr
	ast.Inspect(function, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Field:
			for _, name := range n.Names {
				types[name.Name] = n.Type
			}
		case *ast.ValueSpec:
			if types[n.Names[0].Name] = n.Type; n.Type == nil && len(n.Values) > 0 {
				types[n.Names[0].Name] = typeOf(n.Values[0])
			}
		case *ast.AssignStmt:
			if n.Tok == token.DEFINE {
				types[nameOf(n.Lhs[0])] = typeOf(n.Rhs[0])
			}
		case *ast.CallExpr:
			if calls = append(calls, n); sample == nil && decodes.MatchString(nameOf(n)) {
				sample = s.decodedBy(n, types, file)
			}
		}
		return sample == nil
	})
	for _, call := range calls {
		if _, isLocal := call.Fun.(*ast.Ident); sample == nil && (isLocal || decodes.MatchString(nameOf(call))) {
			sample = s.bodyOf(call.Fun, file, depth+1)
		}
	}
	// Whatever a router calls that function, it has to get the address of a struct.
	isAddress := func(arg ast.Expr) bool { unary, ok := arg.(*ast.UnaryExpr); return ok && unary.Op == token.AND }
	for _, call := range calls {
		if sample == nil && depth <= 1 && len(call.Args) > 0 && isAddress(call.Args[len(call.Args)-1]) {
			sample = s.decodedBy(call, types, file)
		}
	}
	return sample
}

// decodedBy returns a sample of the struct that a call gets, as an argument or as a type argument.
func (s *source) decodedBy(call *ast.CallExpr, types map[string]ast.Expr, file string) any {
	var candidates []ast.Expr
	if generic, ok := call.Fun.(*ast.IndexExpr); ok {
		candidates = append(candidates, generic.Index)
	}
	for i, arg := range call.Args {
		if address, ok := arg.(*ast.UnaryExpr); ok {
			candidates = append(candidates, types[nameOf(address.X)])
		} else if i == len(call.Args)-1 { // the others are the request and its like
			candidates = append(candidates, types[nameOf(arg)])
		}
	}
	for _, t := range candidates {
		if sample := s.sample("", t, file, 0); len(objectOf(sample)) > 0 {
			return sample
		}
	}
	return nil
}

// typeOf returns the type of T{}, &T{} or new(T), and nil for other expressions.
func typeOf(e ast.Expr) ast.Expr {
	switch e := e.(type) {
	case *ast.CompositeLit:
		return e.Type
	case *ast.UnaryExpr:
		return typeOf(e.X)
	case *ast.CallExpr:
		if nameOf(e) == "new" && len(e.Args) == 1 {
			return e.Args[0]
		}
	}
	return nil
}

var (
	number = regexp.MustCompile(`^(u?int|float)\d*$`)
	// oneOf matches a rule of go-playground/validator and its like.
	oneOf = regexp.MustCompile(`oneof=([^ ,"]+)`)
	// tagKey matches one such as validate, which says nothing of the field although it ends with "date".
	tagKey     = regexp.MustCompile(`\w+:"`)
	serversOwn = regexp.MustCompile(`^(ID|Id|CreatedAt|UpdatedAt|DeletedAt)$`) // the server fills them in
)

// sample returns a value of a type, or nil. Words are the name and the tag of its field.
func (s *source) sample(words string, t ast.Expr, file string, depth int) any {
	if depth > 2*deepest { // each level has a name and a struct
		return nil
	}
	switch t := t.(type) {
	case nil:
		return nil
	case *ast.StarExpr:
		return s.sample(words, t.X, file, depth)
	case *ast.ArrayType:
		if item := s.sample(words, t.Elt, file, depth+1); item != nil {
			return []any{item}
		}
		return nil
	case *ast.StructType:
		return s.sampleStruct(t, file, depth)
	}
	switch name, choice := nameOf(t), oneOf.FindStringSubmatch(words); {
	case name == "string" && choice != nil:
		return choice[1]
	case name == "string":
		return sampleText(words)
	case name == "bool":
		return true
	case number.MatchString(name), name == "Decimal":
		return 1
	case name == "Time":
		return sampleText("datetime")
	case name == "UUID":
		return sampleUUID
	case qualifierOf(t) == "http":
		return nil
	}
	if d, ok := nearest(s.types[nameOf(t)], file, qualifierOf(t)); ok {
		return s.sample(words, d.node, d.file, depth+2)
	}
	return nil
}

func (s *source) sampleStruct(t *ast.StructType, file string, depth int) any {
	sample := make(map[string]any)
	anyRequired := slices.ContainsFunc(t.Fields.List, isRequired)
	for _, field := range t.Fields.List {
		tag := tagOf(field)
		key, _, _ := strings.Cut(reflect.StructTag(tag).Get("json"), ",")
		if field.Names == nil {
			maps.Copy(sample, objectOf(s.sample("", field.Type, file, depth+1)))
		}
		for _, name := range field.Names {
			if !name.IsExported() || key == "-" || serversOwn.MatchString(name.Name) && nameOf(field.Type) != "string" {
				continue
			}
			if v := s.sample(name.Name+" "+tagKey.ReplaceAllString(tag, ""), field.Type, file, depth+1); v != nil {
				if !isRequired(field) && (anyRequired || mayBeLeftOut(field)) {
					v = optional{v}
				}
				sample[cmp.Or(key, name.Name)] = v
			}
		}
	}
	return sample
}

func tagOf(field *ast.Field) (tag string) {
	if field.Tag != nil {
		tag, _ = strconv.Unquote(field.Tag.Value) // the parser has checked it
	}
	return tag
}

// requiredRule matches that of the usual validators.
var requiredRule = regexp.MustCompile(`[",|]required[",|]`)

func isRequired(field *ast.Field) bool { return requiredRule.MatchString(tagOf(field)) }

// mayBeLeftOut reports whether a field is declared as Go programmers declare optional ones.
func mayBeLeftOut(field *ast.Field) bool {
	_, isPointer := field.Type.(*ast.StarExpr)
	return isPointer || nameOf(field.Type) == "bool" || strings.Contains(tagOf(field), ",omit")
}
