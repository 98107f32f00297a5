//go:build linux

package sim_test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/prop"
	"github.com/terrella-go/terrella/sim/workload"
)

// Each world of these tests passes. Those tests that check nothing have to fail, and their neighbours must not.

func servesOrders(w *sim.World) {
	w.Node("api", func(context.Context, *sim.Node) error {
		mux := http.NewServeMux()
		mux.HandleFunc("POST /orders", func(http.ResponseWriter, *http.Request) {})
		mux.HandleFunc("GET /health", func(http.ResponseWriter, *http.Request) {})
		mux.HandleFunc("POST /refunds", func(rw http.ResponseWriter, _ *http.Request) { rw.WriteHeader(http.StatusConflict) })
		return http.ListenAndServe(":80", mux)
	})
}

func asksFor(url string, hasServer bool) func(*sim.World) {
	return func(w *sim.World) {
		if hasServer {
			servesOrders(w)
		}
		w.Client(func(context.Context, *sim.Node) {
			time.Sleep(time.Second)
			if r, err := http.Get(url); err == nil {
				r.Body.Close()
			}
		})
		w.Run(time.Minute)
	}
}

// postsInStorm has a client that puts up with any error. Start starts the server.
func postsInStorm(url string, start func(*sim.World)) func(*sim.World) {
	return func(w *sim.World) {
		start(w)
		w.Client(func(context.Context, *sim.Node) { keepPosting(url) })
		w.Inject(sim.Storm{})
		w.Run(10 * time.Second)
	}
}

func testPostsInStorm(url string) func(*sim.World) {
	return func(w *sim.World) {
		servesOrders(w)
		w.Inject(sim.Storm{})
		keepPosting(url)
		w.Heal()
		time.Sleep(time.Minute) // a dial outlives the request that has begun it
	}
}

func keepPosting(url string) {
	client := http.Client{Timeout: time.Second}
	for range 10 {
		time.Sleep(time.Second)
		if r, err := client.Post(url, "", nil); err == nil {
			r.Body.Close()
		}
	}
}

func neverListens(w *sim.World) { w.Node("api", idle) }

func sendsRequests(requests ...string) func(*sim.World) {
	return func(w *sim.World) {
		servesOrders(w)
		api := workload.System[*workload.HTTP]{Servers: []string{"api:80"}, Connect: workload.ConnectHTTP}
		api.Clients, api.Every, api.Duration = 1, 100*time.Millisecond, time.Second
		workload.Run(w, api, workload.Requests(requests))
	}
}

// writesInSomeWorlds has a history whose only write fails unless the seed is a multiple of some number.
func writesInSomeWorlds(every uint64) func(*sim.World) {
	return func(w *sim.World) {
		var h checker.History[checker.Op[int], checker.OpResult[int]]
		h.Do(0, checker.Op[int]{Kind: checker.Read}, func() (none checker.OpResult[int], _ error) { return none, nil })
		h.Do(0, checker.Op[int]{Kind: checker.Write, Value: 1}, func() (none checker.OpResult[int], _ error) {
			if every == 0 || w.Seed()%every != 0 {
				return none, errors.New("no leader")
			}
			return none, nil
		})
		checker.Linearizable(w, checker.Register(0), &h)
	}
}

// addsInSomeWorlds is the same with operations that have no kind: each adds its number, and returns the sum.
func addsInSomeWorlds(every uint64) func(*sim.World) {
	return func(w *sim.World) {
		var h checker.History[int, int]
		h.Do(0, 0, func() (int, error) { return 0, nil })
		h.Do(0, 5, func() (int, error) {
			if every == 0 || w.Seed()%every != 0 {
				return 0, errors.New("no leader")
			}
			return 5, nil
		})
		checker.Linearizable(w, checker.Sequential("sum", 0, func(sum, n int) (int, int) { return sum + n, sum + n }), &h)
	}
}

func stormFor(d time.Duration) func(*sim.World) {
	return func(w *sim.World) {
		w.Node("a", idle)
		w.Inject(sim.Storm{Kinds: []string{"kill"}})
		time.Sleep(d)
	}
}

func upgrades(kinds ...string) func(*sim.World) {
	return func(w *sim.World) {
		w.Version("v2", idle)
		w.Node("a", idle)
		w.Inject(sim.Storm{Kinds: kinds, Versions: []string{"v2"}})
		time.Sleep(time.Minute)
	}
}

func meetsKnownBug(report func(*sim.World, string, ...any)) func(*sim.World) {
	return func(w *sim.World) {
		w.Accept("is lost", "it is known")
		report(w, "an order is lost")
	}
}

func endsWorldsButOneIn(worlds uint64) func(*sim.World) {
	return func(w *sim.World) {
		if w.Seed()%worlds != 0 {
			meetsKnownBug((*sim.World).Fatalf)(w)
		}
	}
}

func TestWorldsThatCheckNothing(t *testing.T) {
	cases := map[string]struct {
		world  func(*sim.World)
		reason string // "" if the test passes
	}{
		"a wrong port": {asksFor("http://api:8080/", true), "no connection: .*api:8080, but there is a server at api:80"},
		"a wrong name": {asksFor("http://shop/", true), "no connection: .*shop, but there is a server at api:80"},
		"a server on its loopback": {func(w *sim.World) {
			w.Node("api", func(context.Context, *sim.Node) error { return http.ListenAndServe("localhost:80", nil) })
			asksFor("http://api/", false)(w)
		}, "no connection: .*api:80, but there is a server at localhost:80 on api"},
		"the right port": {asksFor("http://api/", true), ""},
		"no server":      {asksFor("http://api/", false), ""},

		"a node that is meant to be down": {func(w *sim.World) {
			neverListens(w)
			asksFor("http://api/", false)(w)
		}, ""},
		"a node that never listens": {postsInStorm("http://api/orders", neverListens),
			"no connection: .*api:80, but no node"},
		"a client with a wrong path": {postsInStorm("http://api/order", servesOrders), "never accepted: .* 404"},
		"a client that speaks TLS":   {postsInStorm("https://api:80/orders", servesOrders), "never accepted: .* 400"},
		"a client that is served":    {postsInStorm("http://api/orders", servesOrders), ""},
		"a client that is refused":   {postsInStorm("http://api/refunds", servesOrders), ""},
		"the test has a wrong port":  {testPostsInStorm("http://api:81/orders"), "no connection: .*api:81"},
		"the test has a wrong path":  {testPostsInStorm("http://api/order"), "never accepted: .* 404"},
		"the test is served":         {testPostsInStorm("http://api/orders"), ""},

		"no route":                  {sendsRequests("GET /order"), "never accepted: GET /order .* 404"},
		"one write without a route": {sendsRequests("POST /orders", "POST /order"), "never accepted: POST /order .* 404"},
		"the only write is refused": {sendsRequests("GET /health", "POST /refunds"), "never accepted: POST /refunds .* 409"},
		"a read that finds nothing": {sendsRequests("POST /orders", "GET /orders/$value"), ""},
		"a write that is refused":   {sendsRequests("POST /orders", "POST /refunds"), ""},

		"no write succeeds": {writesInSomeWorlds(0),
			`never succeeded: the operation "write" .*: no leader`},
		"no write of a model of its own succeeds": {addsInSomeWorlds(0),
			`never succeeded: .*"write of any kind" .*: no leader`},
		"some writes of that model succeed": {addsInSomeWorlds(2), ""},
		"some writes succeed":               {writesInSomeWorlds(2), ""},

		"a storm without time": {stormFor(0), "no fault: "},
		"a storm":              {stormFor(time.Minute), ""},

		"versions that a storm may not install": {upgrades("kill"), "no upgrade: "},
		"versions that it installs":             {upgrades("kill", "upgrade"), ""},

		"a known bug ends each world": {meetsKnownBug((*sim.World).Fatalf), "the worlds ended early: "},
		"a known bug ends nearly all": {endsWorldsButOneIn(32), "the worlds ended early: "},
		"a known bug ends most":       {endsWorldsButOneIn(4), ""},
		"a known bug ends no world":   {meetsKnownBug((*sim.World).Errorf), ""},
	}
	if role := os.Getenv("TERRELLA_ROLE"); role != "" {
		sim.Config{Runs: 32}.Test(t, cases[role].world)
		return
	}
	for name, c := range cases {
		out, passed := inOther(t, name)
		if passed != (c.reason == "") || !regexp.MustCompile(c.reason).MatchString(out) {
			t.Errorf("%s: passed is %v; want the reason %q in:\n%s", name, passed, c.reason, out)
		}
	}
}

func TestSometimesThatIsNeverTrueIsNamed(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 32}.Test(t, func(w *sim.World) {
			prop.Sometimes(w.Seed()%2 == 0, "the seed is even")
			prop.Sometimes(w.Elapsed() < 0, "time runs backwards")
		})
		return
	}
	out, passed := inOther(t, "test")
	namesIt := strings.Contains(out, `"time runs backwards" was never true`)
	if !passed || !namesIt || strings.Contains(out, "the seed is even") {
		t.Errorf("passed is %v, after:\n%s", passed, out)
	}
}

func TestFlagsWithoutEffect(t *testing.T) {
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) { w.Accept("is lost", "it is known") })
		return
	}
	for flag, isIdle := range map[string]bool{
		"-sim.unaccept=is lost": false, "-sim.unaccept=is stale": true, "-sim.baseline=update": false,
		"-sim.overview=" + t.TempDir(): true,
	} {
		if out, passed := inOther(t, "test", flag); passed == isIdle || strings.Contains(out, "has no effect") != isIdle {
			t.Errorf("with %s, passed is %v, after:\n%s", flag, passed, out)
		}
	}
}
