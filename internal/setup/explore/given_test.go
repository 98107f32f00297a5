package explore

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// tickets returns a program that responds to POST /tickets with a body and a Location, in which ID stands for the id.
func tickets(body, location string) func(*fake) http.Handler {
	return func(f *fake) http.Handler {
		mux := http.NewServeMux()
		titles := make(map[string]bool)
		mux.HandleFunc("POST /tickets", func(w http.ResponseWriter, _ *http.Request) {
			id := "t" + f.add()
			titles[id] = true
			w.Header().Set("Location", strings.ReplaceAll(location, "ID", id))
			fmt.Fprint(w, strings.ReplaceAll(body, "ID", id))
		})
		for _, pattern := range []string{"GET /tickets/{id}", "GET /status/{id}"} {
			mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
				if !titles[r.PathValue("id")] {
					http.NotFound(w, r)
				}
				fmt.Fprint(w, len(titles))
			})
		}
		return mux
	}
}

func TestParameterGetsAnyValueOfItsMaker(t *testing.T) {
	for _, c := range []struct{ body, location, route, want string }{
		{`{"a": "x1", "ticket_id": "ID"}`, "", "/tickets/{id}", "/tickets/${tickets.ticket_id}"},
		{`{"id": 7, "data": [{"stub": "ID"}]}`, "", "/tickets/{id}", "/tickets/${tickets.stub}"},
		{`{"buyer": {"id": 7}, "ticket": {"id": "ID"}}`, "", "/tickets/{id}", "/tickets/${tickets.ticket.id}"},
		{"ID\n", "", "/tickets/{id}", "/tickets/${tickets}"},
		{"", "http://api/tickets/ID/page?new", "/tickets/{id}", "/tickets/${tickets.Location.2}"},
		{`{"self": "/v1/tickets/ID"}`, "", "/tickets/{id}", "/tickets/${tickets.self.3}"},
		{`{"job": "ID"}`, "", "/status/{id}", "/status/${tickets.job}"},
	} {
		f := run(tickets(c.body, c.location), Guesses{Routes: []Route{post("/tickets", ""), get(c.route)}})
		equal(t, textsOf(f.Requests), "200 tickets = POST /tickets", "200 GET "+c.want)
	}
}

// recorded gives routes the source Recorded, and their numbers as their lines.
func recorded(routes ...Route) []Route {
	for i := range routes {
		routes[i].Source = Recorded
		routes[i].Line = i + 1
	}
	return routes
}

// omissionsOf returns what the test lacks of the recorded requests.
func omissionsOf(f *Findings) (texts []string) {
	for _, row := range f.Table.Recorded {
		if !row.IsInTest || row.DroppedHeaders != nil {
			dropped := strings.Join(row.DroppedHeaders, " ")
			texts = append(texts, fmt.Sprint(row.Request.Line, " ", row.WhyOmitted, dropped))
		}
	}
	return texts
}

func TestRecordedRequestIsInTheTestOrNamed(t *testing.T) {
	routes := []Route{post("/search", ""), post("/loans", "{}"), post("/gone", ""), get("/list/b")}
	for _, product := range []string{"mug", "pot", "pan", "cup", "jug"} {
		routes = append(routes, post("/a", product))
	}
	f := run(bank, Guesses{Routes: recorded(routes...)})
	equal(t, textsOf(f.Requests), "200 POST /a mug", "200 POST /a pot", "200 POST /a pan", "200 POST /a cup")
	equal(t, omissionsOf(f),
		"1 it changes nothing that Terrella can compare",
		"2 it is refused: 400 not now",
		"3 no program has its route, or it needs an id that init lacks",
		"4 the test takes only a few of the GET requests whose results its writes change",
		"9 the test has no room for more requests; give it by --try to add it")
}

func TestLoadHasEachRecordedBody(t *testing.T) {
	f := run(bank, Guesses{Routes: recorded(post("/search", "mug"), post("/search", "pot"))})
	equal(t, textsOf(f.Requests), "200 POST /search mug", "200 POST /search pot")
	equal(t, omissionsOf(f))
}

func TestRecordedIDsStayDifferent(t *testing.T) {
	f := run(bank, Guesses{Routes: recorded(
		post("/accounts", ""), post("/a", `{"account_id":17}`), post("/a", `{"account_id":18}`))})
	equal(t, textsOf(f.Requests), "200 accounts = POST /accounts", `200 POST /a {"account_id":${accounts.id}}`,
		"200 accounts2 = POST /accounts", `200 POST /a {"account_id":${accounts2.id}}`)
}

// wiki checks If-Match and Origin only if a request has them. It sends an ETag only for pages.
func wiki(f *fake) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /{kind}", func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains([]string{"pages", "notes"}, r.PathValue("kind")) {
			http.NotFound(w, r)
			return
		}
		id := f.add(r.PathValue("kind"))
		if r.PathValue("kind") == "pages" {
			w.Header().Set("ETag", "tag-"+id)
		}
		json.NewEncoder(w).Encode(map[string]string{"id": id})
	})
	mux.HandleFunc("PUT /{kind}/{id}", func(w http.ResponseWriter, r *http.Request) {
		tag := r.Header.Get("If-Match")
		origin := r.Header.Get("Origin")
		switch {
		case origin != "" && origin != "http://"+r.Host:
			w.WriteHeader(http.StatusForbidden)
		case tag != "" && tag != "tag-"+r.PathValue("id"):
			w.WriteHeader(http.StatusPreconditionFailed)
		default:
			f.add("edits")
		}
	})
	return mux
}

func guardedPut(path string, header ...string) Route {
	bare := Route{Method: http.MethodPut, Paths: []string{path}, Source: Recorded}
	guarded := bare
	guarded.Header = header
	guarded.Fallbacks = []Route{bare}
	return guarded
}

func TestGuardsAreAdaptedBeforeTheyAreDropped(t *testing.T) {
	f := run(wiki, Guesses{Routes: recorded(
		post("/pages", ""), guardedPut("/pages/{id}", "If-Match: old", "Origin: http://shop.test"),
		post("/notes", ""), guardedPut("/notes/{id}", "If-Match: old"))})
	equal(t, f.Requests[1].Header, "If-Match: ${pages.ETag}", "Origin: "+f.Requests[1].Server)
	equal(t, omissionsOf(f), "4 If-Match")
}

func TestRecordedSlugIsReplacedIfItIsNotFound(t *testing.T) {
	routes := append(recorded(post("/tickets", ""), get("/tickets/printer?full")), get("/tickets/{id}"))
	f := run(tickets(`{"slug": "ID"}`, ""), Guesses{Routes: routes})
	equal(t, textsOf(f.Requests), "200 tickets = POST /tickets", "200 GET /tickets/${tickets.slug}?full")
}

func TestWriteTakesItsIDFromAList(t *testing.T) {
	wallets := func(f *fake) http.Handler {
		mux := http.NewServeMux()
		mux.HandleFunc("POST /wallets", func(http.ResponseWriter, *http.Request) { f.add("wallets") })
		mux.HandleFunc("GET /wallets", func(w http.ResponseWriter, _ *http.Request) {
			json.NewEncoder(w).Encode(map[string]any{"ids": f.tables["wallets"]})
		})
		mux.HandleFunc("POST /deposits/{wallet}", func(w http.ResponseWriter, r *http.Request) {
			if !slices.Contains(f.tables["wallets"], r.PathValue("wallet")) {
				http.Error(w, "no such wallet", http.StatusConflict)
				return
			}
			f.add("deposits")
		})
		return mux
	}
	list := get("/wallets")
	list.Name = "list"
	// To try the last answer must not take the name away from the list.
	given := recorded(post("/wallets", ""), list, post("/deposits/${list.ids.0}", ""), post("/deposits/${list2.id}", ""))
	for i := range given {
		given[i].Source = Answer
	}
	f := run(wallets, Guesses{Routes: given})
	if deposit := f.Table.Answers[2]; deposit.Outcome != Checked {
		t.Errorf("the deposit is %s: %s", deposit.Outcome, deposit.Message)
	}
	if texts := textsOf(f.Requests); !slices.Contains(texts, "200 list = GET /wallets") {
		t.Errorf("the list has lost its name: %q", texts)
	}
}
