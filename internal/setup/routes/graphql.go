package routes

// This file makes a request for each mutation of a GraphQL schema.

import (
	"cmp"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/graphql"
	"github.com/terrella-go/terrella/internal/serial/requests"
)

// maxMutations keeps init quick if a schema is generated from a large database.
const maxMutations = 200

var (
	graphQLPath = regexp.MustCompile(`(?i)/(graphql|gql)\b|/query/?$`)
	// destructive matches the mutations that would only take away what the others need, as a DELETE does.
	destructive = regexp.MustCompile(
		`^(?i:delete|remove|destroy|purge|clear|reset|log_?out|sign_?out|shutdown)|[a-z](Delete|Remove|Destroy)$`)
	idName = regexp.MustCompile(`(^id|_id|[a-z]I[dD])s?$`)
)

// GraphQLPaths returns where a program with some routes may serve GraphQL, the likeliest first.
func GraphQLPaths(known []Route) (paths []string) {
	const maxPaths = 8
	add := func(path string) {
		if graphQLPath.MatchString(path) && !strings.ContainsAny(path, "{?") && !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
	}
	for _, r := range known {
		add(r.Paths[0])
	}
	for _, path := range []string{"/graphql", "/query", "/api/graphql", "/v1/graphql"} {
		add(path)
	}
	for _, r := range known {
		for _, path := range r.Paths {
			add(path)
		}
	}
	return paths[:min(len(paths), maxPaths)]
}

// FromGraphQL returns a route for each mutation of a schema, which is served at one of some paths. File says where the
// schema is from. The mutations that need no id come first.
func FromGraphQL(schema *graphql.Schema, file string, paths []string) []Route {
	var making, changing []Route
	for _, field := range schema.Mutations() {
		if destructive.MatchString(field.Name) {
			continue
		}
		m := &mutation{schema: schema, Field: field}
		bodies := m.bodies()
		r := Route{Method: http.MethodPost, Paths: paths, Body: bodies[0], Fuller: bodies[1:], File: file}
		if m.needsID {
			changing = append(changing, r)
		} else {
			making = append(making, r)
		}
	}
	all := append(making, changing...)
	return all[:min(len(all), maxMutations)]
}

// A mutation has the state of making the samples for one.
type mutation struct {
	graphql.Field
	schema *graphql.Schema
	budget int // of further values in the present sample
	// hasOptionalIDs says that the present sample has the ids that are not required.
	hasOptionalIDs bool
	// needsID says that some id is required.
	needsID bool
}

// bodies returns the forms of the request. Optional ids come last, since such an id often chooses between making a new
// resource and changing an old one.
func (m *mutation) bodies() (all []string) {
	document := m.document()
	asBody := func(variables any) string { return encode(map[string]any{"query": document, "variables": variables}) }
	for _, m.hasOptionalIDs = range []bool{false, true} {
		m.budget = maxValues
		variables := make(map[string]any)
		for name, value := range m.sampleObject(m.Arguments, 0) {
			variables[variableFor(name)] = value
		}
		for _, body := range formsOf(variables, asBody) {
			if !slices.Contains(all, body) {
				all = append(all, body)
			}
		}
	}
	return all
}

// variableFor returns a name for an argument's variable that can't be taken for a placeholder such as $value.
func variableFor(argument string) string {
	if requests.Varies("$" + argument) {
		return "the_" + argument
	}
	return argument
}

// document returns a text such as "mutation($name:String!){addNote(name:$name){id}}".
func (m *mutation) document() string {
	var variables, arguments []string
	for _, a := range m.Arguments {
		variables = append(variables, fmt.Sprintf("$%s:%s", variableFor(a.Name), a.Type))
		arguments = append(arguments, fmt.Sprintf("%s:$%s", a.Name, variableFor(a.Name)))
	}
	return "mutation" + group("(", variables, ")") + "{" + m.Name + group("(", arguments, ")") + m.selection() + "}"
}

func group(opening string, items []string, closing string) string {
	if len(items) == 0 {
		return ""
	}
	return opening + strings.Join(items, " ") + closing
}

// selection asks for what later requests may need: the plain fields of the result, such as a token, and the ids of
// the objects in it.
func (m *mutation) selection() string {
	const maxFields = 12
	if m.isLeaf(m.Type) {
		return ""
	}
	var ids, others []string
	for _, f := range m.schema.Type(m.Type).Fields {
		switch {
		case len(f.Arguments) > 0:
		case m.isLeaf(f.Type) && isID(f):
			ids = append(ids, f.Name)
		case m.isLeaf(f.Type):
			others = append(others, f.Name)
		case slices.ContainsFunc(m.schema.Type(f.Type).Fields, func(f graphql.Field) bool { return f.Name == "id" }):
			others = append(others, f.Name+"{id}")
		}
	}
	fields := append(ids, others...)
	return cmp.Or(group("{", fields[:min(len(fields), maxFields)], "}"), "{__typename}")
}

func (m *mutation) isLeaf(r graphql.Reference) bool {
	t := m.schema.Type(r)
	return t == nil || t.Values != nil
}

func isID(f graphql.Field) bool { return f.Type.Name() == "ID" || idName.MatchString(f.Name) }

// sampleObject returns values for the arguments of a mutation, or for the fields of an input.
func (m *mutation) sampleObject(fields []graphql.Field, depth int) map[string]any {
	sample := make(map[string]any)
	for _, f := range fields {
		m.budget--
		switch {
		case depth > deepest:
		case f.Type.IsRequired() && m.budget > -maxValues: // optional values must not use up what these need
			m.needsID = m.needsID || isID(f)
			sample[f.Name] = m.sample(f.Name, f.Type, depth)
		case m.budget < 0, depth > 1:
		case isID(f) && !m.hasOptionalIDs:
		case f.Type.Name() == "Upload": // it would take a multipart request
		default:
			sample[f.Name] = optional{m.sample(f.Name, f.Type, depth)}
		}
	}
	return sample
}

// sample returns a value of a type, for a field with a name.
func (m *mutation) sample(name string, r graphql.Reference, depth int) any {
	if element, isList := r.Element(); isList {
		return []any{m.sample(name, element, depth)}
	}
	switch t := m.schema.Type(r); {
	case t == nil:
		return sampleScalar(name, r.Name())
	case t.Values != nil:
		return t.Values[0]
	default:
		return m.sampleObject(t.Fields, depth+1)
	}
}

var (
	numberType = regexp.MustCompile(`(?i)^(u?int\d*|bigint|long|float\d*|decimal|numeric)$`)
	objectType = regexp.MustCompile(`(?i)^(json\w*|map|any|object)$`)
)

// sampleScalar goes by the name of a type, which is all that a schema says of its own scalars.
func sampleScalar(field, typeName string) any {
	switch {
	case typeName == "ID", typeName == "String" && idName.MatchString(field):
		return "1"
	case typeName == "Boolean":
		return false
	case typeName == "Time":
		return sampleText("timestamp")
	case numberType.MatchString(typeName):
		return 1
	case objectType.MatchString(typeName):
		return map[string]any{}
	}
	return sampleText(typeName + " " + field)
}
