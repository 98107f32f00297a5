package overlap

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

func routerOf(pattern string, h http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle(pattern, h)
	return mux
}

// withValue is a middleware, so the next handler gets a copy of the request.
func withValue(value any, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithCancel(context.WithValue(r.Context(), new(int), value))
		defer cancel()
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

func TestPatterns(t *testing.T) {
	end := http.NotFoundHandler()
	chi := func(patterns ...string) http.Handler {
		return withValue(&struct{ RoutePatterns []string }{patterns}, end)
	}
	echo := func(pattern string) http.Handler {
		return http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { r.Pattern = pattern })
	}
	type path struct{ template string }
	var gorilla struct{ regexp struct{ path *path } }
	gorilla.regexp.path = &path{"/years/{year:[0-9]{4}}/{name}:close"}
	stripped := http.StripPrefix("/v2-beta-1", routerOf("/{name}", end))
	cases := []struct {
		name, target string
		handler      http.Handler
		want         string
	}{
		{"a method and a host", "/users/ann?x=1", routerOf("POST example.com/users/{name}", end), "/users/*"},
		{"a middleware", "/users/a%2Fb/visits", withValue(1, routerOf("/users/{name}/visits", end)), "/users/*/visits"},
		{"a stripped prefix", "/v2-beta-1/ann", routerOf("/v2-beta-1/", stripped), "/v2-beta-1/*"},
		{"nested routers", "/users/ann/", routerOf("/users/", routerOf("/users/{name}/{$}", end)), "/users/*"},
		{"the rest of a path", "/files/a/b", routerOf("/files/{path...}", end), "/files/*"},
		{"a handler that routes by itself", "/users/ann", routerOf("/users/", end), ""},
		{"no router", "/users/ann", end, ""},
		{"chi", "/api/users/ann", chi("/api/*", "/users/{name}/*", "/"), "/api/users/*"},
		{"a handler that is mounted in chi", "/api/users", chi("/api/*"), ""},
		{"gorilla/mux", "/years/2027/ann:close", withValue(&gorilla, end), "/years/*/*:close"},
		{"echo", "/users/ann/visits", echo("/users/:name/visits"), "/users/*/visits"},
		{"echo behind a middleware", "/user_ann", withValue(1, echo("/user_:name")), "/user_*"},
		{"a literal colon", "/books:search", echo(`/books\:search`), "/books:search"},
		{"a named rest", "/files/a", echo("/files/*path"), ""},
		{"a parameter that does not fit", "/team_ann", echo("/user_:name"), ""},
		{"a pattern that does not fit", "/users/ann", chi("/teams/{name}"), ""},
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		var got string
		kernel.WatchRequests(func(handler http.HandlerFunc, to http.ResponseWriter, r *http.Request) {
			rt := watchRoute(r)
			handler(to, r)
			got = rt.pattern()
		})
		for _, c := range cases {
			c.handler.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, c.target, nil))
			if got != c.want {
				w.Errorf("%s: the pattern is %q; want %q", c.name, got, c.want)
			}
		}
	})
}
