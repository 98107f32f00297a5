package overlap

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/serial"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

func TestWhatAResponsePromises(t *testing.T) {
	status := func(code string) http.Header { return http.Header{"Grpc-Status": {code}} }
	location := http.Header{"Location": {"/cart/17"}}
	for name, c := range map[string]struct {
		response http.Response
		want     serial.Outcome
		page     string
	}{
		"a success":                    {http.Response{StatusCode: 200}, serial.Accepted, ""},
		"a new resource":               {http.Response{StatusCode: 201, Header: location}, serial.Accepted, ""},
		"a form":                       {http.Response{StatusCode: 303, Header: location}, serial.Accepted, "/cart/*"},
		"a refusal":                    {http.Response{StatusCode: 422}, serial.Refused, ""},
		"a conflict":                   {http.Response{StatusCode: 409}, serial.Conflict, ""},
		"a timeout":                    {http.Response{StatusCode: 408}, serial.Unknown, ""},
		"a call that was cancelled":    {http.Response{StatusCode: 499}, serial.Unknown, ""},
		"an error of the server":       {http.Response{StatusCode: 500}, serial.Unknown, ""},
		"a success of gRPC":            {http.Response{StatusCode: 200, Trailer: status("0")}, serial.Accepted, ""},
		"an error of gRPC":             {http.Response{StatusCode: 200, Trailer: status("10")}, serial.Unknown, ""},
		"such an error without a body": {http.Response{StatusCode: 200, Header: status("10")}, serial.Unknown, ""},
	} {
		c.response.Body, c.response.Request = http.NoBody, new(http.Request)
		if got := responseOf(&c.response); got.Outcome != c.want || got.Redirect.To != c.page {
			t.Errorf("%s has the outcome %v and the page %q; want %v and %q",
				name, got.Outcome, got.Redirect.To, c.want, c.page)
		}
	}
}

// Package h2c gives the context of a connection's preface to each request on that connection.
func TestRequestsAfterThePrefaceOfHTTP2AreWatched(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		var watched []string
		kernel.WatchRequests(func(handler http.HandlerFunc, to http.ResponseWriter, r *http.Request) {
			watched = append(watched, r.Method)
			handler(to, r)
		})
		connection := http.HandlerFunc(func(to http.ResponseWriter, preface *http.Request) {
			request := httptest.NewRequestWithContext(preface.Context(), http.MethodPost, "/orders", nil)
			http.NotFoundHandler().ServeHTTP(to, request)
		})
		connection.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("PRI", "*", nil))
		if !slices.Equal(watched, []string{http.MethodPost}) {
			w.Errorf("the watcher has seen %q; want only the POST", watched)
		}
	})
}

func TestStatusOfEachProtocolIsRead(t *testing.T) {
	for _, isHTTP2 := range []bool{false, true} {
		protocols := new(http.Protocols)
		protocols.SetHTTP1(!isHTTP2)
		protocols.SetUnencryptedHTTP2(isHTTP2)
		statuses := make(chan int, 1)
		server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusGone)
			statuses <- statusOf(w)
		}))
		server.Config.Protocols = protocols
		server.Start()
		defer server.Close()
		client := http.Client{Transport: &http.Transport{Protocols: protocols, DisableKeepAlives: true}}
		response, err := client.Get(server.URL)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if got := <-statuses; got != http.StatusGone {
			t.Errorf("the status with %s is %d; want 410", response.Proto, got)
		}
	}
}
