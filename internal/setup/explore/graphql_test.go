package explore

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/graphql"
)

// notesByGraphQL refuses with the status 200. Only its registration and its login work without a token.
func notesByGraphQL(f *fake) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /query", func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var request struct{ Variables struct{ ID, NoteID string } }
		json.Unmarshal(body, &request)
		name := graphql.OperationOf(string(body)).Name
		respond := func(field, value string) { fmt.Fprintf(w, `{"data": {%q: {%q: %q}}}`, name, field, value) }
		hasNote := slices.Contains(f.tables["notes"], "note-"+strings.TrimPrefix(request.Variables.ID, "note-"))
		switch isLoggedIn := r.Header.Get("Authorization") == "Bearer secret-token"; {
		case name == "register":
			respond("id", f.add("users"))
		case name == "logIn" && f.tables["users"] != nil:
			respond("token", "secret-token")
		case isLoggedIn && name == "__schema":
			fmt.Fprint(w, `{"data": {"__schema": {}}}`)
		case isLoggedIn && name == "addNote":
			f.tables["notes"] = append(f.tables["notes"], "note-"+f.add())
			respond("id", f.tables["notes"][len(f.tables["notes"])-1])
		case isLoggedIn && name == "publishNote" && hasNote:
			respond("id", f.add("posts"))
		case isLoggedIn && name == "addTag" && slices.Contains(f.tables["notes"], request.Variables.NoteID):
			respond("id", f.add("tags"))
		default:
			fmt.Fprint(w, `{"errors": [{"message": "no"}], "data": null}`)
		}
	})
	return mux
}

func TestEachMutationIsARoute(t *testing.T) {
	paths := []string{"/graphql", "/query"}
	mutation := func(name, variables string) Route {
		body := `{"query":"mutation{` + name + `}","variables":{` + variables + `}}`
		return Route{Method: http.MethodPost, Paths: paths, Body: body}
	}
	const account = `"email":"$value@example.com","password":"x"`
	found := run(notesByGraphQL, Guesses{GraphQLPaths: paths, Routes: []Route{
		mutation("register", account), mutation("logIn", account), mutation("addNote", ""),
		mutation("publishNote", `"id":"1"`), mutation("addTag", `"noteId":"1"`), mutation("broken", ""),
	}})
	equal(t, slices.Sorted(slices.Values(rowsOf(found))),
		"checked POST /query (addNote) [notes]",
		"checked POST /query (addTag) [tags]",
		"checked POST /query (publishNote) [posts]",
		"checked POST /query (register) [users]",
		`refused POST /query (broken) [] 200 {"errors": [{"message": "no"}], "data": null}`,
		"setup POST /query (logIn) []",
	)
	if len(found.Schemas) != 1 || found.Schemas[0].Path != "/query" {
		t.Errorf("the schemas are %v", found.Schemas)
	}
}

func TestEachCheckedAnswerHasARow(t *testing.T) {
	program := func(f *fake) http.Handler {
		mux := http.NewServeMux()
		mux.HandleFunc("POST /rpc", func(_ http.ResponseWriter, r *http.Request) {
			table, _ := io.ReadAll(r.Body)
			f.add(string(table))
		})
		return mux
	}
	answers := []Route{post("/rpc", "notes"), post("/rpc", "tags")}
	for i := range answers {
		answers[i].Source, answers[i].Line = Answer, i+1
	}
	found := run(program, Guesses{Routes: answers})
	equal(t, slices.Sorted(slices.Values(rowsOf(found))), "checked POST /rpc [notes]", "checked POST /rpc [tags]")
}
