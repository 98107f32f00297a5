package firsttest

import (
	"go/parser"
	"io"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/search/worker"
)

func TestEachHostGetsItsFake(t *testing.T) {
	s := &stackTest{fakes: []fake{{Func: "Fake", Address: "https://own.example", Given: true}}}
	var unknown []worker.OutsideHost
	for _, name := range strings.Fields("pay.example smtp.example login.example odd.example db.example") {
		unknown = append(unknown, worker.OutsideHost{Name: name, Unknown: true})
	}
	for i, hosts := range [][]worker.OutsideHost{unknown, {
		{Name: "own.example", Called: true, Issuer: "https://own.example"},
		{Name: "pay.example", Called: true},
		{Name: "smtp.example", ClosedPorts: []int{587}},
		{Name: "login.example", Called: true, Issuer: "https://login.example/a", Audiences: []string{"api"}},
		{Name: "odd.example", ClosedPorts: []int{8443}},
		{Name: "db.example", ClosedPorts: []int{5432}},
	}, {
		{Name: "smtp.example", Called: true}, {Name: "odd.example", Called: true}, {Name: "db.example"},
	}} {
		if changed := s.addFakes(io.Discard, hosts); changed != (i < 2) {
			t.Errorf("world %d has changed the test: %v", i+1, changed)
		}
	}
	s.dropUnusedFakes()
	want := `services.Fake(w, "https://own.example")
services.Fake(w, "pay.example")
services.SMTP(w, "smtp.example")
services.OIDC(w, "https://login.example/a", services.Claims(` + "`" + `{"aud":["api"]}` + "`" + `))
services.Fake(w, "odd.example:8443")`
	if got := strings.Join(s.Fakes(), "\n"); got != want || len(s.unserved) != 1 {
		t.Errorf("the fakes are\n%s\nand these hosts have none: %q", got, s.unserved)
	}
}

func TestBetterFakeNamesTheOneThatItReplaces(t *testing.T) {
	var s stackTest
	var said strings.Builder
	s.addFakes(&said, []worker.OutsideHost{{Name: "a.example", Unknown: true}})
	s.addFakes(&said, []worker.OutsideHost{{Name: "a.example", ClosedPorts: []int{465}}})
	const want = `The test gets services.Fake(w, "a.example"), because a program calls that host.
The test gets services.SMTP(w, "a.example") in place of services.Fake(w, "a.example"), ` +
		"because a program calls port 465 there.\n"
	if said.String() != want {
		t.Errorf("init says\n%swant\n%s", &said, want)
	}
}

func FuzzFake(f *testing.F) {
	f.Add("services.Fake(w, \"a\", services.Response(\"/\", 200, `{}`))")
	f.Add(`services.OIDC(w, "https://a", services.Claims(os.Getenv("A")))`)
	f.Add(`services.SMTP(w, "a") // b`)
	f.Fuzz(func(t *testing.T, text string) {
		parsed, err := parseFake(text)
		if err != nil {
			return
		}
		if _, err := parser.ParseExpr(parsed.String()); err != nil {
			t.Errorf("%q becomes %q: %v", text, parsed, err)
		}
	})
}
