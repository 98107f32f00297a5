package stacks

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const storeMain = `package main

import "net/http"

func main() { http.ListenAndServe(":9000", http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})) }
`

// apiMain ignores an error, so its handler panics when the store is away.
const apiMain = `package main

import (
	"encoding/json"
	"net/http"
	"time"
)

var store = http.Client{Timeout: time.Second}

func main() {
	api := http.NewServeMux()
	api.HandleFunc("POST /notes", func(w http.ResponseWriter, r *http.Request) {
		var note struct{ Text string }
		if json.NewDecoder(r.Body).Decode(&note); note.Text == "" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		stored, _ := store.Get("http://store:9000/")
		stored.Body.Close()
	})
	api.HandleFunc("GET /broken", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) })
	http.Handle("/v1/", http.StripPrefix("/v1", api))
	http.ListenAndServe(":8080", nil)
}
`

const apiDocument = `openapi: 3.0.0
servers: [{url: /v1}]
paths:
  /gone: {get: {}}
  /notes:
    post:
      requestBody: {content: {application/json: {schema: {properties: {text: {type: string}}}}}}
      responses: {200: {description: stored}}
`

func TestInitFindsAHandlerThatPanics(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test several times")
	}
	r := newRepository(t, map[string]string{
		"cmd/api/main.go": apiMain, "cmd/store/main.go": storeMain, "Dockerfile": "FROM golang\nCOPY . .\nRUN go install ./cmd/...\n",
		"compose.yaml": "services:\n  api: {build: ., command: api}\n  store: {build: ., command: store}\n",
	})
	terrella := r.command()
	written := func(dir string) string {
		text, _ := os.ReadFile(filepath.Join(r.dir, dir, "world_test.go"))
		return string(text)
	}
	contains(t, r.must(terrella, "init", "e2e"), "no change was seen: POST /v1/notes", "checks no data")
	contains(t, written("e2e"), "`POST /v1/notes {\"Text\":\"$value\"}`,", `// "GET /v1/broken", // gets status 502`)
	out, _ := r.run(terrella, "test", "./e2e", "-sim.runs=32", "-sim.shrinktime=0")
	contains(t, out, "recovered panic: node api: runtime error: invalid memory address", "api/main.go:20")

	r.write("cmd/api/main.go", strings.Replace(apiMain, "stored.Body.Close()", "if stored != nil { stored.Body.Close() }", 1))
	r.write("docs/openapi.yaml", apiDocument)
	const option = `compose.Env("api", "A", "b")`
	out, _ = r.run(terrella, "init", "described", "--with", "os.Exit(1)")
	contains(t, out, "want an option such as")
	r.must(terrella, "init", "described", "--with", option)
	contains(t, written("described"), option+",", `POST /v1/notes {"text":"$value"}`)
	contains(t, r.must(terrella, "test", "-v", "./described"), "requests accepted: ", "results checked: 0")
	if out := r.must("gofmt", "-l", "e2e", "described"); out != "" {
		t.Errorf("gofmt would change %s", out)
	}
}

// clubMain lets members add notes, with a number that only a recording tells. The test plants a panic at "// read".
const clubMain = `package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
)

var members sync.Map

func main() {
	http.ListenAndServe(":8080", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var in map[string]any
		json.NewDecoder(r.Body).Decode(&in)
		_, known := members.Load(in["email"])
		switch route := r.Method + " " + r.URL.Path; {
		case route == "POST /join" && !known:
			members.Store(in["email"], true)
		case route == "POST /enter" && known:
			fmt.Fprint(w, "a-new-token")
		case r.Header.Get("Authorization") != "Bearer a-new-token":
			w.WriteHeader(http.StatusUnauthorized)
		case route == "POST /notes" && in["room"] == 12.0:
			fmt.Fprint(w, ` + "`" + `{"id": 77}` + "`" + `)
		case route == "GET /notes/77":
			// read
		default:
			http.NotFound(w, r)
		}
	}))
}
`

func TestInitLogsInAsARecordingDoes(t *testing.T) {
	if testing.Short() {
		t.Skip("long: links the test several times")
	}
	r := newRepository(t, map[string]string{"cmd/club/main.go": clubMain, "session.sh": `
curl --json '{"email": "ann@club.example", "password": "hunter2"}' localhost:8080/join
curl --json '{"email": "ann@club.example", "password": "hunter2"}' localhost:8080/enter
curl -H 'Authorization: Bearer an-old-token-123' --json '{"room": 12}' localhost:8080/notes
curl -H 'Authorization: Bearer an-old-token-123' localhost:8080/notes/5
`})
	terrella := r.command()
	written := func(dir string) string {
		text, _ := os.ReadFile(filepath.Join(r.dir, dir, "world_test.go"))
		return string(text)
	}
	contains(t, r.must(terrella, "init", "blind"), "No write was accepted")
	if !strings.HasPrefix(written("blind"), "// No write of this test was accepted") {
		t.Errorf("the test does not say that it checks little:\n%s", written("blind"))
	}
	out := r.must(terrella, "init", "e2e", "--requests", "session.sh")
	contains(t, out, "login = POST /enter")
	contains(t, written("e2e"), `"Bearer ${login}"`, `"GET /notes/${notes.id}"`)
	for _, secret := range []string{"hunter2", "an-old-token", "ann@", "Warning"} {
		if strings.Contains(out+written("e2e"), secret) {
			t.Errorf("%s is in\n%s\n%s", secret, out, written("e2e"))
		}
	}
	r.must(terrella, "test", "./e2e", "-sim.runs=4")
	r.write("cmd/club/main.go", strings.Replace(clubMain, "// read", `panic("unreadable")`, 1))
	out, _ = r.run(terrella, "test", "./e2e", "-sim.runs=1", "-sim.shrinktime=0")
	contains(t, out, "recovered panic", "unreadable")
}
