package site

import (
	"bytes"
	"slices"
	"testing"
)

func TestNamesDoNotDependOnInlining(t *testing.T) {
	for fn, want := range map[string]string{
		"go.example/db/wal.(*Log).Append":           "wal.Log.Append",
		"go.example/db/wal.Log.Size-fm":             "wal.Log.Size",
		"go.example/db/v2.Open":                     "db.Open",
		"go.example/nats%2ego.(*Conn).flush":        "nats.Conn.flush",
		"go.example/db.(*Tree[...]).Put":            "db.Tree.Put",
		"main.main":                                 "main.main",
		"go.example/db.Open.func1":                  "Open",
		"go.example/app.run.Open.func3.2":           "Open", // inlined
		"go.example/app.run.func1.(*DB).Open.func2": "Open",
		"go.example/db.Open.gowrap1":                "Open",
		"go.example/db.Open-range1":                 "Open",
		"go.example/db.sha256":                      "db.sha256",
	} {
		if got := short(fn); got != want {
			t.Errorf("%s is called %s; want %s", fn, got, want)
		}
	}
}

func TestNamesTellStacksApart(t *testing.T) {
	stack := func(funcs ...string) *Stack { return &Stack{Funcs: funcs} }
	s := stack("db.sync", "db.Commit", "kv.flush", "kv.compact", "kv.run")
	for _, test := range []struct {
		others []*Stack
		want   []string
	}{
		{nil, []string{"db.sync"}},
		{[]*Stack{stack("wal.sync", "kv.run")}, []string{"db.sync"}},
		{[]*Stack{s, stack("db.sync", "db.Commit", "kv.flush", "kv.run")}, []string{"db.sync", "kv.compact"}},
		{[]*Stack{stack("db.sync", "db.grow", "kv.flush", "kv.compact"), stack("db.sync", "db.Commit", "kv.flush")},
			[]string{"db.sync", "db.Commit", "kv.compact"}},
	} {
		got := s.Name(test.others, 3)
		for _, o := range test.others {
			if o != s && o.In(got) {
				t.Errorf("%q fits %q too", got, o.Funcs)
			}
		}
		if !s.In(got) || len(got) > len(test.want) || !slices.Contains(got, "db.sync") {
			t.Errorf("the name is %q; want one as short as %q", got, test.want)
		}
	}
}

func TestSubjects(t *testing.T) {
	for data, want := range map[string]string{
		"POST /v1/orders/18/pay?x=1 HTTP/1.1\r\n": "POST /v1/orders/*/pay",
		"GET / HTTP/1.1\r\n":                      "GET /",
		"GET /[a] HTTP/1.1\r\n":                   "GET /*",
		"HTTP/1.1 200 OK\r\n":                     "",
		"PING /":                                  "",
	} {
		c := Call{Request: string(RequestIn([]byte(data)))}
		if got := c.Subject(&Stack{}); got != want {
			t.Errorf("the subject of %q is %q; want %q", data, got, want)
		}
	}
	c := Call{File: "pg_wal/000000010000000000000001"}
	if c.Subject(&Stack{}) != "pg_wal/*" || c.Subject(&Stack{Funcs: []string{"wal.Sync"}}) != "" {
		t.Errorf("a file has to name a call without a stack, and no other")
	}
}

// A call always matches its own subject, or a storm and its plan would differ.
func FuzzRequestIn(f *testing.F) {
	f.Add([]byte("POST /a/1\\/[ HTTP/1.1"))
	f.Fuzz(func(t *testing.T, data []byte) {
		request := RequestIn(data)
		if !bytes.HasPrefix(data, request) {
			t.Fatalf("%q does not begin with %q", data, request)
		}
		for _, c := range []Call{{Request: string(request)}, {File: string(data)}} {
			if subject := c.Subject(&Stack{}); !c.Named(subject) {
				t.Errorf("%+v does not match its subject %q", c, subject)
			}
		}
	})
}

func TestSitesAreDescribedByTheUsersCalls(t *testing.T) {
	funcs := []string{"wire.flush", "db.Tx.Commit", "store.Pay", "mux.Serve", "api.pay"}
	places := []string{"wire/wire.go:1", "db/tx.go:2", "store/pay.go:3", "mux/mux.go:4", "api/api.go:5"}
	for want, users := range map[string][]int{
		"store.Pay (store/pay.go:3, called from api/api.go:5) through db.Tx.Commit": {2, 4},
		"wire.flush (wire/wire.go:1)":              {0},
		"wire.flush (wire/wire.go:1) from api.pay": nil,
	} {
		if got := describe(funcs, places, users); got != want {
			t.Errorf("with the user's calls %v, the site is %q; want %q", users, got, want)
		}
	}
}
