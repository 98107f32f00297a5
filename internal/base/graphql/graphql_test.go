package graphql

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestOperationOf(t *testing.T) {
	const two = "query List {notes{id}} mutation Add {addNote}"
	for _, row := range []struct {
		document, wanted string
		want             Operation
	}{
		{document: `mutation{addNote(name:"a) }\" {")}`, want: Operation{"mutation", "addNote"}},
		{
			document: "# query\nmutation Add($n: In = {a: [1]}) @x(a: 1) {a: addNote(n: $n) {id} b: addNote addTag}",
			want:     Operation{"mutation", "addNote, addTag"},
		},
		{document: `mutation {add(text: """a \""" } """) __typename}`, want: Operation{"mutation", "add"}},
		{document: "fragment F on Mutation {addNote} mutation Add {...F}", want: Operation{"mutation", "Add"}},
		{document: two, wanted: "Add", want: Operation{"mutation", "addNote"}},
		{document: two, wanted: "List", want: Operation{"query", "notes"}},
		{document: `{notes(about: "mutation") {id}}`, want: Operation{"query", "notes"}},
		{document: "mutation of genes"},
		{document: "select 1"},
	} {
		body, _ := json.Marshal(map[string]string{"query": row.document, "operationName": row.wanted})
		if got := OperationOf(string(body)); got != row.want {
			t.Errorf("%s has the operation %v; want %v", body, got, row.want)
		}
	}
	for body, want := range map[string]string{"mutation {addNote}": "addNote", "mutation=1": "", `{"query":1}`: ""} {
		if got := OperationOf(body).Mutation(); got != want {
			t.Errorf("%s has the mutation %q; want %q", body, got, want)
		}
	}
}

func TestIsRefusal(t *testing.T) {
	for body, want := range map[string]bool{
		`{"errors":[{}]}`:                        true,
		`{"errors":[{}],"data":{"add":null}}`:    true,
		`{"errors":[{}],"data":{"add":{"a":1}}}`: false,
		`{"errors":[],"data":{"add":null}}`:      false,
		"":                                       false,
	} {
		if got := IsRefusal([]byte(body)); got != want {
			t.Errorf("IsRefusal(%s) is %v", body, got)
		}
	}
}

const definitions = `
directive @auth(type: Role = ADMIN) on FIELD_DEFINITION | OBJECT
schema { query: Reads mutation: Writes }
scalar Time
"""A type { that: has } braces"""
type Writes implements & A & B @key(fields: "id") {
	"adds one" add("its parts" input: In!, weight: Float = -1.5e-3 @old, tags: [ID!] = ["a"]): Note! @auth
}
extend type Writes { type: Kind }
union Result = Note | Problem
input In { kind: Kind! = PLAIN }
enum Kind { "usual" PLAIN @old(why: "x") RICH }
mutation type { add(input: {kind: RICH}) { id } }
`

const introspection = `{"data":{"__schema":{"mutationType":{"name":"Writes"},"types":[
	{"kind":"SCALAR","name":"Time"},
	{"kind":"UNION","name":"Result"},
	{"kind":"ENUM","name":"Kind","enumValues":[{"name":"PLAIN"},{"name":"RICH"}]},
	{"kind":"INPUT_OBJECT","name":"In","inputFields":[
		{"name":"kind","type":{"kind":"NON_NULL","ofType":{"name":"Kind"}}}]},
	{"kind":"OBJECT","name":"Writes","fields":[
		{"name":"add","type":{"kind":"NON_NULL","ofType":{"name":"Note"}},"args":[
			{"name":"input","type":{"kind":"NON_NULL","ofType":{"name":"In"}}},
			{"name":"weight","type":{"name":"Float"}},
			{"name":"tags","type":{"kind":"LIST","ofType":{"kind":"NON_NULL","ofType":{"name":"ID"}}}}]},
		{"name":"type","type":{"name":"Kind"}}]}]}}}`

func TestBothFormsOfASchema(t *testing.T) {
	want := &Schema{mutationType: "Writes", types: map[string]*Type{
		"Result": {},
		"Kind":   {Values: []string{"PLAIN", "RICH"}},
		"In":     {Fields: []Field{{Name: "kind", Type: "Kind!"}}},
		"Writes": {Fields: []Field{
			{Name: "add", Type: "Note!", Arguments: []Field{
				{Name: "input", Type: "In!"}, {Name: "weight", Type: "Float"}, {Name: "tags", Type: "[ID!]"},
			}},
			{Name: "type", Type: "Kind"},
		}},
	}}
	defined := new(Schema)
	defined.AddDefinitions(definitions)
	introspected, err := ParseIntrospection([]byte(introspection))
	if err != nil {
		t.Fatal(err)
	}
	for _, got := range []*Schema{defined, introspected} {
		if diff := cmp.Diff(want, got, cmp.AllowUnexported(Schema{})); diff != "" {
			t.Error(diff)
		}
	}
}

func FuzzParsers(f *testing.F) {
	for _, text := range []string{definitions, introspection, IntrospectionRequest, `mutation{a:b(c:"\`} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if name := operationIn(text, "").Name; strings.ContainsAny(name, "(){}\"\n") {
			t.Errorf("the operation has the name %q", name)
		}
		OperationOf(text)
		new(Schema).AddDefinitions(text)
		if s, err := ParseIntrospection([]byte(text)); err == nil {
			s.Mutations()
		}
	})
}
