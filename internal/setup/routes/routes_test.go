package routes

import (
	"slices"
	"strings"
	"testing"
)

// lines returns each route with its first guess.
func lines(all []Route) (lines []string) {
	for _, r := range all {
		lines = append(lines, strings.TrimSpace(r.Method+" "+r.Paths[0]+" "+r.Body))
		lines = append(lines, r.Fuller...)
	}
	return lines
}

const handlers = `
type Order struct {
	ID    int
	Email string ` + "`json:\"email\"`" + `
	Kind  string ` + "`json:\"kind\" binding:\"oneof=fast slow\"`" + `
	Items []*item ` + "`json:\"items,omitempty\"`" + `
	note  string
	Buyer string ` + "`json:\"buyer\" validate:\"required\"`" + `
}
type item struct{ Count uint8 }
func read(r *http.Request) (o Order) { json.NewDecoder(r.Body).Decode(&o); return }
func place(db *DB) http.HandlerFunc { return func(w http.ResponseWriter, r *http.Request) { db.Put(read(r)) } }
func (h *H) Rename(c *Context) { in := new(struct{ Name string }); c.ShouldBindJSON(in) }
`

const required = `{"buyer":"$value"}`

const order = `{"buyer":"$value","email":"$value@example.com","items":[{"Count":1}],"kind":"fast"}`

var sources = map[string][]string{
	`mux.HandleFunc("POST /orders", place(db)); mux.Handle("GET /orders/{id}", get); mux.HandleFunc("DELETE /x", x)`: {
		"POST /orders " + required, order, "GET /orders/{id}"},
	`http.HandleFunc("/orders", logged(place(db))); http.HandleFunc("/{$}", home); http.HandleFunc("/shutdown", x)`: {
		"POST /orders " + required, order, "GET /orders", "GET /"},
	`v1 := r.Group("/v1"); users := v1.Group("users/"); users.PUT("/:id", auth, h.Rename); users.GET("", list)`: {
		"GET /v1/users", `PUT /v1/users/{id} {"Name":"$value"}`},
	`r.Route("/a", func(r Router) { r.With(x).Get("/b", f); r.Route("/{n:[0-9]+}", func(r Router) { r.Get("/c", f) }) })`: {
		"GET /a/b", "GET /a/{n}/c"},
	`s := r.PathPrefix("/api").Subrouter(); s.HandleFunc("/o", f).Methods(http.MethodPost, "GET")`: {"POST /api/o", "GET /api/o"},
	`r.Put("/orders/<id>", func(c *Context) { var o Order; c.Take(&o) })`: {
		"PUT /orders/{id} " + required, order},
	`r.Post("/a", func(c *Context) { var in struct{ Sum int; Note *string; DryRun bool }; c.Bind(&in) })`: {
		`POST /a {"Sum":1}`, `{"Note":"$value","Sum":1}`, `{"DryRun":true,"Note":"$value","Sum":1}`},
	`const version = "v2"; app.HandlerFunc(http.MethodGet, version, "/users", f)`: {"GET /v2/users"},
	`http.Post("https://pay.example", "text/plain", body)`:                        nil,
	`r.Header.Get("/x"); wait.Add(1); h.Add("a", b)`:                              nil,
}

func TestRoutesOfSource(t *testing.T) {
	for code, want := range sources {
		got := lines(FromSource(map[string][]byte{"a/a.go": []byte("package a\nfunc f() {" + code + "}" + handlers)}))
		if !slices.Equal(got, want) {
			t.Errorf("%s\n got %q\nwant %q", code, got, want)
		}
	}
}

func TestRouterOfAnotherFunction(t *testing.T) {
	all := FromSource(map[string][]byte{
		"main.go":      []byte(`package main; func main() { users.Register(r.Group("/api")) }`),
		"users/all.go": []byte(`package users; func Register(g *Group) { g.GET("/users", list) }`),
	})
	if len(all) != 1 || !slices.Equal(all[0].Paths, []string{"/users", "/api/users"}) {
		t.Errorf("got %+v", all)
	}
}

var documents = map[string][]string{
	`{"openapi": "3.1.0", "servers": [{"url": "https://shop.example/api"}], "paths": {
		"/orders/{id}": {"get": {}, "delete": {}},
		"/orders": {
			"get": {"parameters": [{"name": "limit", "in": "query", "required": true, "schema": {"type": "integer", "minimum": 5}},
				{"name": "after", "in": "query"}]},
			"post": {"requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Order"}}}}}}},
	"components": {"schemas": {"Order": {"allOf": [{"required": ["due"], "properties": {
			"due": {"type": "string", "format": "date-time"}, "optional": {"type": "string"}}}],
		"properties": {"id": {"type": "integer", "readOnly": true}, "state": {"enum": ["new"]}}}}}}`: {
		`POST /api/orders {"due":"2030-01-02T03:04:05Z","state":"new"}`,
		`{"due":"2030-01-02T03:04:05Z","optional":"$value","state":"new"}`,
		"GET /api/orders?limit=5", "GET /api/orders/{id}"},
	`{"swagger": "2.0", "basePath": "/v1", "paths": {"/tags": {"put": {"parameters": [
		{"in": "body", "schema": {"type": "array", "items": {"type": "string"}}}]}}}}`: {`PUT /v1/tags ["$value"]`},
}

func TestHeadersThatMayBeNeeded(t *testing.T) {
	all, err := fromDocument([]byte(`{"openapi": "3.0.0", "paths": {"/a": {"post": {"parameters": [
		{"name": "tenant", "in": "header", "required": true, "schema": {"enum": ["eu"]}},
		{"name": "X-Optional", "in": "header"}]}}}}`))
	if err != nil || !slices.Equal(all[0].Header, []string{"tenant: eu"}) {
		t.Errorf("the routes are %+v (%v)", all, err)
	}
	got := Headers([]byte(`"Content-Type" "X-API-Key" "User-Agent" "Idempotency-Key"`), []byte(`"X-Api-Key"`))
	if !slices.Equal(got, []string{"X-Api-Key", "Idempotency-Key"}) {
		t.Errorf("the headers are %q", got)
	}
}

func TestExamplesOfOpenAPI(t *testing.T) {
	all, err := fromDocument([]byte(`{"openapi": "3.0.0", "paths": {"/a": {"post": {"requestBody": {
		"content": {"application/json": {"examples": {"usual": {"value": {"sku": "mug"}}},
			"schema": {"properties": {"sku": {"type": "string", "example": "pot"}}}}}}}}}}`))
	want := []string{`POST /a {"sku":"$value"}`, `POST /a {"sku":"mug"}`, `POST /a {"sku":"pot"}`}
	if err != nil || !slices.Equal(lines(all), want) {
		t.Errorf("got %q, %v", lines(all), err)
	}
}

func TestRoutesOfOpenAPI(t *testing.T) {
	for text, want := range documents {
		if all, err := fromDocument([]byte(text)); err != nil || !slices.Equal(lines(all), want) {
			t.Errorf("got %q, %v\nwant %q", lines(all), err, want)
		}
	}
	if _, err := fromDocument([]byte(`{"paths": {}}`)); err == nil {
		t.Error("any JSON passes for OpenAPI")
	}
}

// hasBrokenLine reports whether a header, or a body in JSON, has more than one line.
func hasBrokenLine(r Route) bool {
	if r.Header == nil {
		return strings.Contains(r.Body, "\n")
	}
	return strings.Contains(strings.Join(r.Header, ""), "\n")
}

// wellFormed fails the test for a route that could not be a line of workload.Requests.
func wellFormed(t *testing.T, all []Route) {
	for _, r := range all {
		bad := func(path string) bool { return !strings.HasPrefix(path, "/") || strings.Contains(path, " ") }
		if len(r.Paths) == 0 || slices.ContainsFunc(r.Paths, bad) || hasBrokenLine(r) {
			t.Errorf("the route %+v", r)
		}
	}
}

func FuzzOpenAPI(f *testing.F) {
	for text := range documents {
		f.Add([]byte(text))
	}
	for _, c := range operations {
		f.Add([]byte(documentWith(c.operation)))
	}
	f.Add([]byte(splitDocument))
	f.Add([]byte(`{"swagger": 2, "paths": {"a": {"put": {"parameters": [{"in": "body", "schema": {"$ref": "#/s"}}]}}},
		"s": {"required": [[]], "properties": {"a": {"$ref": "#/s"}, "b": {"$ref": "#/s"}}}}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		all, _ := fromDocument(text)
		wellFormed(t, all)
	})
}

func FuzzSource(f *testing.F) {
	for code := range sources {
		f.Add([]byte("package a\nfunc f() {" + code + "}" + handlers))
	}
	f.Add([]byte(`package a; type T *T; type U struct{ A, B *U; T }; func f() { var u U; Decode(&u); r.Post("/", f) }`))
	f.Fuzz(func(t *testing.T, text []byte) { wellFormed(t, FromSource(map[string][]byte{"a.go": text})) })
}
