package explore

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

func answered(line int, text string) Route {
	r := requests.Parse(text)
	return Route{
		Name: r.Name, User: r.User, Method: r.Method, Paths: []string{r.Target}, Header: r.Header, Body: r.Body,
		Source: Answer, Line: line,
	}
}

// site has forms with a CSRF token, and redirects after each of them.
func site(f *fake) http.Handler {
	mux := http.NewServeMux()
	form := func(path string, handle func(w http.ResponseWriter, r *http.Request, user string) (next string)) {
		mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
			token, err := r.Cookie("csrf")
			if err != nil || "masked-"+token.Value != r.URL.Query().Get("csrf") {
				http.Error(w, "the token is wrong", http.StatusForbidden)
				return
			}
			var user string
			if session, err := r.Cookie("user"); err == nil {
				user = session.Value
			}
			http.Redirect(w, r, handle(w, r, user), http.StatusSeeOther)
		})
	}
	mux.HandleFunc("GET /login", func(w http.ResponseWriter, r *http.Request) {
		token, err := r.Cookie("csrf")
		if err != nil {
			token = &http.Cookie{Name: "csrf", Value: f.add()}
			http.SetCookie(w, token)
		}
		fmt.Fprintf(w, `<input name="csrf" value="masked-%s">`, token.Value)
	})
	mux.HandleFunc("GET /notes/{id}", func(http.ResponseWriter, *http.Request) {})
	form("/login", func(w http.ResponseWriter, r *http.Request, _ string) string {
		http.SetCookie(w, &http.Cookie{Name: "user", Value: r.URL.Query().Get("name"), Secure: true})
		return "/a-front-end-that-the-world-lacks"
	})
	form("/notes", func(_ http.ResponseWriter, _ *http.Request, user string) string {
		if user != "ann" {
			return "/login"
		}
		return "/notes/" + f.add("notes")
	})
	form("/likes", func(_ http.ResponseWriter, _ *http.Request, user string) string {
		if user != "bob" {
			return "/login"
		}
		return "/notes/" + f.add("likes")
	})
	form("/broken", func(http.ResponseWriter, *http.Request, string) string { return "/notes/error" })
	return mux
}

func TestFormsOfTwoUsers(t *testing.T) {
	var routes []Route
	for i, text := range []string{
		"page = GET /login",
		"POST /login?name=ann&csrf=${page.csrf} password=a",
		"POST /notes?csrf=${page.csrf}",
		"POST /broken?csrf=${page.csrf}",
		"his = as bob: GET /login",
		"as bob: POST /login?name=bob&csrf=${his.csrf} password=b",
		"as bob: POST /likes?csrf=${his.csrf}",
	} {
		routes = append(routes, answered(i+1, text))
	}
	found := run(site, Guesses{Routes: routes})
	equal(t, rowsOf(found), "checked POST /likes [likes]", "checked POST /notes [notes]", "setup POST /login []",
		"refused POST /broken [] redirected to /notes/error")
}
