package graphql

import (
	"cmp"
	"slices"
	"strings"
)

// A Schema has the types of a server. The zero value is empty, and ready for use.
type Schema struct {
	types        map[string]*Type
	mutationType string // "" for the usual name
}

// A Type is an object, an interface, an input, a union or an enumeration.
type Type struct {
	// Fields is empty for a union and for an enumeration.
	Fields []Field
	// Values is empty unless it is an enumeration.
	Values []string
}

// A Field is also an argument of one.
type Field struct {
	Name      string
	Type      Reference
	Arguments []Field
}

// A Reference is a type as a field names it, such as "[ID!]!".
type Reference string

// IsRequired reports whether the value can't be null.
func (r Reference) IsRequired() bool { return strings.HasSuffix(string(r), "!") }

// Element returns the type of a list's elements, and reports whether r is a list.
func (r Reference) Element() (Reference, bool) {
	inner, isList := strings.CutPrefix(strings.TrimSuffix(string(r), "!"), "[")
	return Reference(strings.TrimSuffix(inner, "]")), isList
}

// Name returns the name of the innermost type.
func (r Reference) Name() string { return strings.Trim(string(r), "[]!") }

// Type returns the innermost type of a reference, or nil if that is a scalar.
func (s *Schema) Type(r Reference) *Type { return s.types[r.Name()] }

// Mutations returns the fields of the type for mutations.
func (s *Schema) Mutations() []Field {
	if t := s.types[cmp.Or(s.mutationType, "Mutation")]; t != nil {
		return t.Fields
	}
	return nil
}

// extend adds to a type, which several files may define.
func (s *Schema) extend(name string, more Type) {
	if s.types == nil {
		s.types = make(map[string]*Type)
	}
	t := cmp.Or(s.types[name], new(Type))
	for _, f := range more.Fields {
		if !slices.ContainsFunc(t.Fields, func(known Field) bool { return known.Name == f.Name }) {
			t.Fields = append(t.Fields, f)
		}
	}
	t.Values = append(t.Values, more.Values...)
	s.types[name] = t
}

// AddDefinitions reads a file in the schema definition language. It passes over all else, such as a client's queries.
func (s *Schema) AddDefinitions(text string) {
	for in := newScanner(text); in.token != ""; {
		switch in.token {
		case "schema":
			in.next()
			in.skipDirectives()
			for _, root := range in.fields("{", "}") {
				if root.Name == "mutation" {
					s.mutationType = root.Type.Name()
				}
			}
		case "type", "interface", "input", "union":
			name := in.heading()
			s.extend(name, Type{Fields: in.fields("{", "}")})
		case "enum":
			name := in.heading()
			s.extend(name, Type{Values: in.values()})
		case "@", "scalar", "query", "mutation", "fragment": // a name follows, which may be spelled like a keyword
			in.next()
			in.skip()
		default:
			in.skip()
		}
	}
}

// heading reads from the keyword of a definition up to its body, and returns its name.
func (s *scanner) heading() string {
	s.next()
	name := s.next()
	if s.accept("implements") {
		for s.accept("&") || isName(s.token) && !isKeyword(s.token) {
			s.next()
		}
	}
	s.skipDirectives()
	return name
}

func isKeyword(token string) bool {
	return slices.Contains(strings.Fields("type interface input union enum scalar extend schema directive"), token)
}

// fields reads the fields of a type, or the arguments of a field, if their bracket opens here.
func (s *scanner) fields(opening, closing string) (all []Field) {
	if !s.accept(opening) {
		return nil
	}
	for s.until(closing) {
		f := Field{Name: s.next()}
		if !isName(f.Name) { // a description
			continue
		}
		if opening == "{" {
			f.Arguments = s.fields("(", ")")
		}
		if !s.accept(":") {
			continue
		}
		f.Type = s.reference()
		if s.accept("=") {
			s.skipValue()
		}
		s.skipDirectives()
		all = append(all, f)
	}
	return all
}

func (s *scanner) reference() Reference {
	var text strings.Builder
	for s.token == "[" {
		text.WriteString(s.next())
	}
	text.WriteString(s.next())
	for s.token == "]" || s.token == "!" {
		text.WriteString(s.next())
	}
	return Reference(text.String())
}

// skipValue moves past a default. A number such as -1.5 has several tokens.
func (s *scanner) skipValue() {
	s.accept("-")
	s.skip()
	for s.accept(".") || s.accept("-") || s.accept("+") {
		s.next()
	}
}

// values reads the body of an enumeration.
func (s *scanner) values() (all []string) {
	if !s.accept("{") {
		return nil
	}
	for s.until("}") {
		if value := s.next(); isName(value) {
			all = append(all, value)
		}
		s.skipDirectives()
	}
	return all
}
