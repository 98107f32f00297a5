package explore

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestOnlyATokenOpensARoute(t *testing.T) {
	const token = "k3y0123456789"
	for _, row := range []struct {
		name      string
		withToken int // the status
		want      string
	}{
		{"a token that is accepted", http.StatusOK, "X-Token: ${login.token}"},
		{"a token that leads to another refusal", http.StatusNotFound, "X-Token: ${login.token}"},
		{"a token for other routes", http.StatusUnauthorized, ""},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("POST /login", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `{"token": %q, "expires": "2030-01-02T03:04:05Z"}`, token)
		})
		mux.HandleFunc("POST /notes", func(w http.ResponseWriter, r *http.Request) {
			switch given := r.Header.Get("X-Token"); {
			case given == token:
				w.WriteHeader(row.withToken)
			case strings.Contains(given, ":"):
				http.Error(w, "malformed: "+given, http.StatusNotFound)
			default:
				w.WriteHeader(http.StatusUnauthorized)
			}
		})
		found := run(always(mux), Guesses{
			Headers: []string{"X-Token"}, Routes: []Route{post("/login", `{"password":"x"}`), post("/notes", "{}")},
		})
		got := ""
		for _, step := range found.Setup {
			got += step.Credential
		}
		if got != row.want {
			t.Errorf("for %s, the client sends %q; want %q", row.name, got, row.want)
		}
	}
}
