package routes

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/base/graphql"
)

const notesSchema = `
type Mutation {
	rateNote(id: ID!, value: Int!): Boolean
	deleteNote(id: ID!): Boolean
	saveNote(input: NoteInput!): Payload!
	ping: Result
}
input NoteInput { id: ID, kind: Kind!, email: String, due: Time, tags: [String!]! }
enum Kind { PLAIN RICH }
union Result = Note
type Payload { note: Note, token: String, notes(first: Int!): [Note] }
type Note { id: ID! }
`

func TestMutationsOfASchema(t *testing.T) {
	var schema graphql.Schema
	schema.AddDefinitions(notesSchema)
	var got []string
	for _, r := range FromGraphQL(&schema, "schema.graphql", []string{"/graphql"}) {
		got = append(append(got, r.Body), r.Fuller...)
	}
	const save = `{"query":"mutation($input:NoteInput!){saveNote(input:$input){note{id} token}}","variables":{"input":`
	const optional = `{"due":"2030-01-02T03:04:05Z","email":"$value@example.com",`
	want := []string{
		save + `{"kind":"PLAIN","tags":["$value"]}}}`,
		save + optional + `"kind":"PLAIN","tags":["$value"]}}}`,
		save + optional + `"id":"1","kind":"PLAIN","tags":["$value"]}}}`,
		`{"query":"mutation{ping{__typename}}","variables":{}}`,
		`{"query":"mutation($id:ID! $the_value:Int!){rateNote(id:$id value:$the_value)}",` +
			`"variables":{"id":"1","the_value":1}}`,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func FuzzFromGraphQL(f *testing.F) {
	f.Add(notesSchema)
	f.Add("type Mutation { a(b: B!): B } input B { b: B!, c: [B!]!, d: B!, e: B!, f: B!, g: B! }")
	f.Fuzz(func(t *testing.T, text string) {
		var schema graphql.Schema
		schema.AddDefinitions(text)
		for _, r := range FromGraphQL(&schema, "", []string{"/graphql"}) {
			if r.Body == "" {
				t.Errorf("a mutation of %q has no body", text)
			}
		}
	})
}
