package explore

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A scheme is a way to show who one is.
type scheme struct {
	grant func(w http.ResponseWriter, token string)
	token func(r *http.Request) string
	want  string // the header of the session
}

var schemes = map[string]scheme{
	"bearer": {
		func(w http.ResponseWriter, token string) {
			fmt.Fprintf(w, `{"data": {"access": %q, "refresh": "longer than %s"}}`, token, token)
		},
		func(r *http.Request) string {
			_, t, _ := strings.Cut(r.Header.Get("Authorization"), "Bearer ")
			return t
		},
		"Authorization: Bearer ${login.data.access}",
	},
	"own header": {
		func(w http.ResponseWriter, token string) { w.Header().Set("Session", token) },
		func(r *http.Request) string { return r.Header.Get("X-Session") },
		"X-Session: ${login.Session}",
	},
	"cookie of another domain": {
		func(w http.ResponseWriter, token string) {
			w.Header().Set("Set-Cookie", "s="+token+"; Domain=shop.example")
		},
		func(r *http.Request) string {
			c, _ := r.Cookie("s")
			return strings.TrimPrefix(c.String(), "s=")
		},
		"",
	},
	"cookie": {
		func(w http.ResponseWriter, token string) { w.Header().Set("Set-Cookie", "s="+token+"; Path=/") },
		func(r *http.Request) string { return strings.TrimPrefix(r.Header.Get("Cookie"), "s=") },
		"",
	},
}

// library has shelves of books behind a login. Its ids are not the usual ones.
func library(s scheme) http.Handler {
	var accounts sync.Map
	mux := http.NewServeMux()
	body := func(r *http.Request) (fields map[string]string) {
		json.NewDecoder(r.Body).Decode(&fields)
		return fields
	}
	mux.HandleFunc("POST /users", func(w http.ResponseWriter, r *http.Request) {
		if _, taken := accounts.LoadOrStore(body(r)["email"], true); taken {
			w.WriteHeader(http.StatusConflict)
		}
	})
	mux.HandleFunc("POST /sessions", func(w http.ResponseWriter, r *http.Request) {
		if _, ok := accounts.Load(body(r)["email"]); ok {
			s.grant(w, "the-secret-token")
		} else {
			w.WriteHeader(http.StatusUnauthorized)
		}
	})
	protected := func(pattern, answer string, accepts func(*http.Request) bool) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if s.token(r) != "the-secret-token" {
				w.WriteHeader(http.StatusUnauthorized)
			} else if !accepts(r) {
				w.WriteHeader(http.StatusBadRequest)
			}
			fmt.Fprint(w, answer)
		})
	}
	protected("POST /shelves/{$}", `{"shelf": {"id": "s7"}}`, func(r *http.Request) bool {
		return r.Header.Get("Idempotency-Key") != ""
	})
	protected("POST /books", `{"isbn": 42}`, func(r *http.Request) bool { return body(r)["shelves_id"] == "s7" })
	protected("GET /books/{isbn}", "", func(r *http.Request) bool { return r.PathValue("isbn") == "42" })
	mux.Handle("POST /shelves", http.RedirectHandler("/shelves/", http.StatusTemporaryRedirect))
	return mux
}

const account = `{"email":"$value@example.com","password":"p"}`

var routesOfLibrary = []Route{
	{Method: "POST", Paths: []string{"/books"}, Body: `{"shelves_id":"$value"}`},
	{Method: "POST", Paths: []string{"/sessions"}, Body: account},
	{Method: "POST", Paths: []string{"/api/shelves", "/shelves"}},
	{Method: "POST", Paths: []string{"/users"}, Body: account},
	{Method: "GET", Paths: []string{"/absent"}},
	{Method: "GET", Paths: []string{"/books/{isbn}"}},
}

func textsOf(all []Request) (texts []string) {
	for _, r := range all {
		texts = append(texts, fmt.Sprint(r.Status, " ", r.Request))
	}
	return texts
}

func TestRoutesBehindALogin(t *testing.T) {
	for name, s := range schemes {
		t.Run(name, func(t *testing.T) {
			f := run(func(*fake) http.Handler { return library(s) }, Guesses{
				Routes:  routesOfLibrary,
				Headers: []string{"X-Session", "Idempotency-Key"},
			})
			if n := len(f.Setup); n < 2 || f.Setup[0].Target != "/users" || f.Setup[n-1].Credential != s.want {
				t.Errorf("the setup is %q", stepsOf(f))
			}
			want := []string{
				"200 shelves = POST /shelves\nIdempotency-Key: $value",
				`200 books = POST /books {"shelves_id":"${shelves.id}"}`, "200 GET /books/${books.isbn}",
			}
			if diff := cmp.Diff(want, textsOf(f.Requests)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestPageForLoggingInIsNoSuccess(t *testing.T) {
	mux := http.NewServeMux()
	mux.Handle("POST /notes", http.RedirectHandler("/login", http.StatusSeeOther))
	mux.HandleFunc("GET /login", func(http.ResponseWriter, *http.Request) {})
	f := run(always(mux), Guesses{Routes: []Route{post("/notes", "")}})
	if len(f.Requests) != 1 || f.Requests[0].Accepted() || !f.Requests[0].NeedsLogin() {
		t.Errorf("the requests are %+v", f.Requests)
	}
}

func TestSharedAccountKeepsItsPassword(t *testing.T) {
	var changed atomic.Bool
	mux := http.NewServeMux()
	mux.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); changed.Load() || !strings.Contains(string(body), "gopher") {
			w.WriteHeader(http.StatusUnauthorized)
		} else {
			w.Header().Set("Set-Cookie", "s=1; Path=/")
		}
	})
	mux.HandleFunc("POST /mine/{what}", func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Cookie") == "" {
			w.WriteHeader(http.StatusUnauthorized)
		} else if r.PathValue("what") == "account" {
			changed.Store(true)
		}
	})
	f := run(always(mux), Guesses{
		Routes: []Route{
			{Method: "POST", Paths: []string{"/login"}, Body: `{"password":"gopher"}`, Secrets: []string{"body"}},
			{Method: "POST", Paths: []string{"/mine/account"}, Body: `{"new_password":"p"}`},
			{Method: "POST", Paths: []string{"/mine/notes"}},
		},
	})
	if diff := cmp.Diff([]string{"200 POST /mine/notes"}, textsOf(f.Requests)); diff != "" || changed.Load() {
		t.Errorf("the password has changed: %t\n%s", changed.Load(), diff)
	}
}

func TestLoginIsNoWrite(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /login", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("POST /notes", func(http.ResponseWriter, *http.Request) {})
	f := run(always(mux), Guesses{
		Routes: []Route{post("/login", `{"password":"gopher"}`), post("/notes", "")},
	})
	if r := f.Requests; len(r) != 2 || r[0].Writes() || !r[1].Writes() {
		t.Errorf("the requests are %q", textsOf(r))
	}
}

// The route for books answers as the router does for a path that it lacks, until its shelf exists.
func TestRefusalsThatPassGetAnotherChance(t *testing.T) {
	var limited atomic.Int32
	mux := http.NewServeMux()
	mux.HandleFunc("POST /books", func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); !strings.Contains(string(body), "s7") {
			http.Error(w, "no such shelf", http.StatusNotFound)
		}
	})
	mux.HandleFunc("POST /shelves", func(w http.ResponseWriter, _ *http.Request) {
		if limited.Add(1)%2 == 1 {
			w.Header().Set("Retry-After", "-1")
			w.WriteHeader(http.StatusTooManyRequests)
		}
		fmt.Fprint(w, `{"id": "s7"}`)
	})
	f := run(always(mux), Guesses{Routes: []Route{
		{Method: "POST", Paths: []string{"/books"}, Body: `{"shelves_id":"1"}`},
		{Method: "POST", Paths: []string{"/shelves"}},
	}})
	want := []string{"200 shelves = POST /shelves", `200 POST /books {"shelves_id":"${shelves.id}"}`}
	if diff := cmp.Diff(want, textsOf(f.Requests)); diff != "" {
		t.Error(diff)
	}
}

func TestMissingTokenMayBeABadRequest(t *testing.T) {
	s := schemes["bearer"]
	program := func(*fake) http.Handler {
		routes := library(s)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasPrefix(r.URL.Path, "/shelves") && s.token(r) == "" {
				w.WriteHeader(http.StatusBadRequest)
				return
			}
			routes.ServeHTTP(w, r)
		})
	}
	shelves := Route{Method: "POST", Paths: []string{"/shelves"}, Header: []string{"Idempotency-Key: a"}}
	f := run(program, Guesses{Routes: []Route{post("/users", account), post("/sessions", account), shelves}})
	equal(t, stepsOf(f), "POST /users "+account, "login = POST /sessions "+account, s.want)
}
