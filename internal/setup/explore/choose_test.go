package explore

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// bank has a job that writes all the time. Its routes need no login, except those below /admin.
func bank(f *fake) http.Handler {
	mux := http.NewServeMux()
	f.tick, f.tables["loans"] = func() { f.add("heartbeats") }, nil
	has := func(table string, id any) bool { return slices.Contains(f.tables[table], fmt.Sprint(id)) }
	// A handler returns the tables that get a row, or nil to refuse the request.
	handle := func(pattern string, handler func(in map[string]any) []string) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			var in map[string]any
			json.NewDecoder(r.Body).Decode(&in)
			if strings.Contains(pattern, "/admin") && !has("admins", strings.TrimPrefix(r.Header.Get("Cookie"), "s=")) {
				w.WriteHeader(http.StatusForbidden)
			} else if tables := handler(in); tables == nil {
				http.Error(w, "not now", http.StatusBadRequest)
			} else {
				fmt.Fprintf(w, `{"id": %s}`, f.add(tables...))
			}
		})
	}
	when := func(condition bool, tables ...string) []string {
		if !condition {
			return nil
		}
		return append([]string{}, tables...)
	}
	for _, name := range strings.Fields("accounts cart a b c d e f admin/rates") {
		handle("POST /"+name, func(map[string]any) []string { return []string{name} })
	}
	registered := make(map[any]bool)
	handle("POST /users", func(in map[string]any) []string {
		registered[in["email"]] = true
		return []string{"users"}
	})
	handle("POST /transfers", func(in map[string]any) []string {
		from, to := in["from_account_id"], in["to_account_id"]
		return when(from != to && has("accounts", from) && has("accounts", to), "transfers", "entries")
	})
	handle("POST /letters", func(in map[string]any) []string {
		if in["dry_run"] == true {
			return when(true)
		}
		return append(when(in["tag"] != nil, "tags"), "letters")
	})
	handle("POST /checkout", func(map[string]any) []string { return when(f.tables["cart"] != nil, "orders", "bills") })
	handle("POST /loans", func(in map[string]any) []string { return when(has("trusted", in["account_id"]), "loans") })
	handle("POST /vault", func(map[string]any) []string { return when(f.tables["vault"] == nil, "vault") })
	handle("POST /keys", func(map[string]any) []string { return when(f.tables["vault"] != nil, "keys") })
	handle("POST /search", func(map[string]any) []string { return when(true) })
	handle("GET /admin/self", func(map[string]any) []string { return when(true) })
	handle("POST /admin/resign", func(map[string]any) []string {
		delete(f.tables, "admins")
		return []string{}
	})
	mux.HandleFunc("POST /login", func(w http.ResponseWriter, r *http.Request) {
		var in struct{ Email string }
		if json.NewDecoder(r.Body).Decode(&in); !registered[in.Email] {
			w.WriteHeader(http.StatusUnauthorized)
		}
		for _, user := range f.tables["users"] {
			w.Header().Set("Set-Cookie", "s="+user)
		}
	})
	mux.HandleFunc("GET /list/{table}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, f.tables[r.PathValue("table")])
	})
	mux.HandleFunc("GET /counted", func(w http.ResponseWriter, _ *http.Request) {
		f.add("views")
		fmt.Fprint(w, f.tables["letters"])
	})
	return mux
}

func get(path string) Route { return Route{Method: http.MethodGet, Paths: []string{path}} }

func sideRoutes() (all []Route) {
	for _, name := range "abcdef" {
		all = append(all, post("/"+string(name), ""))
	}
	return all
}

func TestWriteThatChangesMostComesFirst(t *testing.T) {
	f := run(bank, Guesses{Routes: append(sideRoutes()[:3], post("/search", ""), post("/loans", "{}"),
		post("/gone", ""), post("/transfers", `{"from_account_id":1,"to_account_id":1}`), post("/accounts", ""))})
	equal(t, textsOf(f.Requests), "200 accounts = POST /accounts", "200 accounts2 = POST /accounts",
		`200 POST /transfers {"from_account_id":${accounts.id},"to_account_id":${accounts2.id}}`,
		"200 POST /a", "200 POST /b")
	equal(t, rowsOf(f), "checked POST /transfers [entries transfers]", "checked POST /a [a]", "checked POST /b [b]",
		"checked POST /accounts [accounts]", "left_out POST /c [c]", "no_change POST /search []",
		"refused POST /loans [] 400 not now", "not_served POST /gone []")
	equal(t, f.Table.Unreached, "heartbeats", "loans")
}

func TestOptionalFieldsComeOnlyIfTheyChangeMore(t *testing.T) {
	for want, route := range map[string]Route{
		`{"to":1}`:          post("/letters", `{"to":1}`, `{"to":1,"note":1}`, `{"to":1,"dry_run":true}`),
		`{"to":1,"tag":1}`:  post("/letters", `{"to":1}`, `{"to":1,"tag":1}`),
		`{"dry_run":false}`: post("/letters", `{"dry_run":true}`, `{"dry_run":false}`),
	} {
		equal(t, textsOf(run(bank, Guesses{Routes: []Route{route}}).Requests), "200 POST /letters "+want)
	}
}

func TestReadsShowAChangeAndMakeNone(t *testing.T) {
	f := run(bank, Guesses{Routes: []Route{
		post("/letters", ""), get("/list/a"), get("/list/heartbeats"), get("/counted"), get("/list/letters"),
	}})
	equal(t, textsOf(f.Requests), "200 POST /letters", "200 GET /list/letters")
}

func TestWriteGetsTheSetupThatItNeeds(t *testing.T) {
	f := run(bank, Guesses{Routes: slices.Insert(append(sideRoutes(), post("/checkout", "")), 2, post("/cart", ""))})
	equal(t, stepsOf(f), "POST /cart")
	equal(t, textsOf(f.Requests)[:1], "200 POST /checkout")
}

func TestSetupOfAGuessUsesUpNoEqualWrite(t *testing.T) {
	equal(t, rowsOf(run(bank, Guesses{Routes: []Route{post("/keys", ""), post("/vault", "")}})),
		"checked POST /vault [vault]", "left_out POST /keys [keys] in a new world it gets 400 not now")
}

func TestStatementFindsItsPlace(t *testing.T) {
	f := run(bank, Guesses{
		Routes: []Route{
			post("/login", account), post("/users", account), post("/admin/rates", ""), post("/accounts", ""),
			post("/loans", `{"account_id":1}`),
		},
		SQL: []string{"copy accounts to trusted", "copy users to admins", "nonsense"},
	})
	const fixed = `{"email":"value-100000001@example.com","password":"p"}`
	equal(t, stepsOf(f), "POST /users "+fixed, "copy users to admins", "POST /login "+fixed,
		"accounts = POST /accounts", "copy accounts to trusted")
	equal(t, textsOf(f.Requests), `200 POST /loans {"account_id":${accounts.id}}`, "200 POST /users "+account,
		"200 POST /admin/rates", "200 POST /accounts")
	if f.Statements[2].Error == "" {
		t.Errorf("the statements have given %+v", f.Statements)
	}
}

func TestWriteThatEndsTheLoginStaysOut(t *testing.T) {
	f := run(bank, Guesses{
		Routes: []Route{
			post("/users", account), post("/login", account), post("/admin/resign", ""), get("/admin/self"),
		},
		SQL: []string{"copy users to admins"},
	})
	equal(t, rowsOf(f), "checked POST /users [users]", "setup POST /login []",
		"left_out POST /admin/resign [admins] it ends the client's login")
}

func TestAnswersReferToEachOther(t *testing.T) {
	given := []Route{
		post("/transfers", `{"from_account_id":${mine.id},"to_account_id":${mine2.id}}`), post("/accounts", ""),
		post("/loans", `{"account_id":${yours.id}}`),
	}
	given[1].Name = "mine"
	for i := range given {
		given[i].Source, given[i].Line = Answer, i+1
	}
	equal(t, rowsOf(run(bank, Guesses{Routes: given})),
		"checked POST /transfers [entries transfers]", "checked POST /accounts [accounts]",
		"refused POST /loans [] no response: it refers to yours, but no accepted request has that name")
}

func TestLoginThatOnlyTheUserKnows(t *testing.T) {
	given := []Route{post("/users", `{"email":"ann"}`), post("/login", `{"email":"ann"}`)}
	given[1].Name = "login"
	for i := range given {
		given[i].Source, given[i].Line = Answer, i+1
	}
	f := run(bank, Guesses{Routes: append(given, post("/admin/rates", "")), SQL: []string{"copy users to admins"}})
	equal(t, stepsOf(f), `POST /users {"email":"ann"}`, `POST /login {"email":"ann"}`, "copy users to admins")
	equal(t, rowsOf(f), "checked POST /users [users]", "checked POST /admin/rates [admin/rates]",
		"setup POST /login []")
}
