package source

import "testing"

func TestWhose(t *testing.T) {
	const tests = "example.com/bank"
	for _, tt := range []struct {
		fn                          string
		machinery, blamed, standard bool
	}{
		{"example.com/bank.(*Account).Deposit", false, true, false},
		{"example.com/bank.TestDeposits.func1", false, true, false},
		{"github.com/terrella-go/terrella/examples/register.(*server).write", false, true, false},
		{"github.com/terrella-go/terrella/sim.(*World).Run", true, false, false},
		{"github.com/terrella-go/terrella/net.(*conn).Read", true, false, false},
		{"github.com/terrella-go/terrella/internal/world/kernel.Run", true, false, false},
		{"github.com/terrella-go/terrella/internal/world/faults.Wait", true, false, false},
		{"github.com/terrella-go/terrella/sim/prop.Always", false, false, false},
		{"github.com/terrella-go/terrella/checker.Check", false, false, false},
		{"runtime.gopark", true, false, true},
		{"sync.(*Mutex).Lock", false, false, true},
		{"testing.tRunner", false, false, true},
		{"syscall.runtime_simSystemCall", true, false, true},
		{"os.Exit", false, false, true},
		{"log.Fatalf", false, false, true},
		{"log.Println", false, true, true},
		{"net/http.(*Server).Serve", false, true, true},
		{"main.main", false, true, true},
	} {
		if m, b, s := Machinery(tt.fn), Blamed(tt.fn), Standard(tt.fn, tests); m != tt.machinery || b != tt.blamed || s != tt.standard {
			t.Errorf("%s: machinery %t, blamed %t, standard %t; want %t, %t, %t", tt.fn, m, b, s, tt.machinery, tt.blamed, tt.standard)
		}
	}
	for fn, want := range map[string]bool{"bank/ledger.Open": false, "bank.Open": false, "net/http.Get": true} {
		if got := Standard(fn, "bank/ledger"); got != want {
			t.Errorf("%s, of tests in bank/ledger: %t; want %t", fn, got, want)
		}
	}
}

func TestPackageOf(t *testing.T) {
	for _, tt := range []struct{ fn, path, prefix string }{
		{"main.main", "main", "main"},
		{"net/http.(*Server).Serve.func1", "net/http", "net/http"},
		{"example.com/bank_test.TestDeposits", "example.com/bank_test", "example.com/bank_test"},
		{"example.com/bank.Sum[...]", "example.com/bank", "example.com/bank"},
		{"example.com/bank.(*Log[example.com/money.Cents]).Add", "example.com/bank", "example.com/bank"},
		{"slices.Sort[[]example.com/money.Cents]", "slices", "slices"},
		{"gopkg.in/yaml%2ev3.Marshal", "gopkg.in/yaml.v3", "gopkg.in/yaml%2ev3"},
		{"example.com/nats.go/micro.Add", "example.com/nats.go/micro", "example.com/nats.go/micro"},
		{"example%2ecom.Open", "example.com", "example%2ecom"},
		{"vendor/golang.org/x/net/idna.ToASCII", "vendor/golang.org/x/net/idna", "vendor/golang.org/x/net/idna"},
		{"bank%2.Open", "", "bank%2"},
		{"memeqbody", "", "memeqbody"}, // some functions in assembly have no package
		{"", "", ""},
	} {
		if path, prefix := PackageOf(tt.fn), SymbolPrefix(tt.fn); path != tt.path || prefix != tt.prefix {
			t.Errorf("%q: path %q, prefix %q; want %q, %q", tt.fn, path, prefix, tt.path, tt.prefix)
		}
	}
}

func TestTexts(t *testing.T) {
	for got, want := range map[string]string{
		Count(1, "fault") + ", " + Count(0, "step"): "1 fault, 0 steps",
		List(nil):                           "",
		List([]string{"a"}):                 "a",
		List([]string{"a", "b", "c"}):       "a, b and c",
		FirstLine("\none\ntwo"):             "one",
		Wrap("one two  three\nfour", 8):     "one two\nthree\nfour",
		Indent("  ", "a\nb"):                "  a\n  b",
		ShortFile("/home/x/bank/ledger.go"): "bank/ledger.go",
		ShortFile("ledger.go"):              "ledger.go",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPackageFile(t *testing.T) {
	for name, want := range map[string]string{
		"/mod/github.com/lib/pq@v0.0.0-20180201184707-88edab080323/conn.go": "pq/conn.go",
		"/mod/github.com/jackc/pgx/v5@v5.7.5/conn.go":                       "pgx/conn.go",
		"/mod/github.com/jackc/pgx/v5@v5.7.5/pgconn/pgconn.go":              "pgconn/pgconn.go",
		"/shop/api/v2/orders.go":                                            "v2/orders.go",
	} {
		if got := PackageFile(name); got != want {
			t.Errorf("%s is called %s, want %s", name, got, want)
		}
	}
}

func TestRootOfAModuleIsNotStandard(t *testing.T) {
	for fn, tests := range map[string]string{"shop_test.TestIt": "shop", "shop%2eexample.Pay": "shop.example/e2e"} {
		if Standard(fn, tests) || !StandardToStorms(fn, tests) || !Standard("os.Open", tests) {
			t.Errorf("%s is standard: %t, and to storms: %t", fn, Standard(fn, tests), StandardToStorms(fn, tests))
		}
	}
}
