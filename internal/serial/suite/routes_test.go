package suite

import (
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/serial"
)

func TestNamesOfRoutes(t *testing.T) {
	const visits = "/users/*/visits"
	visit := func(lines, pattern, name string) serial.Request {
		return write(Code(lines, pattern), "POST /users/"+name+"/visits")
	}
	type requests = []serial.Request
	anyone, ann := []string{"POST " + visits}, []string{"POST /users/ann/visits"}
	create := write("create", "POST /shop.v1.CartService/Create")
	mutations := requests{write("store", "POST /graphql"), write("store", "POST /graphql"), read("", "POST /graphql")}
	mutations[0].Mutation, mutations[1].Mutation = "addNote", "addTag"
	mutations[2].IsQuery = true
	both, oneForAll := []string{"POST /graphql (addNote)", "POST /graphql (addTag)"}, []string{"POST /graphql"}
	for _, c := range []struct {
		name         string
		sent         requests
		listed, want []string
	}{
		{"a pattern", requests{visit("a", visits, "ann")}, nil, anyone},
		{"two branches of one pattern", requests{visit("a", visits, "ann"), visit("b", visits, "bob")}, nil, anyone},
		{
			"one handler for two patterns",
			requests{write(Code("a", "/likes"), "POST /likes"), write(Code("a", "/stars"), "POST /stars")},
			nil, []string{"POST /likes", "POST /stars"},
		},
		{"two mutations of one handler", mutations, nil, both},
		{"a new mutation", mutations, both[:1], both},
		{"mutations that are listed as one route", mutations, oneForAll, oneForAll},
		{"a procedure", requests{create}, nil, []string{"POST /shop.v1.CartService/Create"}},
		{"a listed procedure", requests{create}, []string{"POST /*/Create"}, []string{"POST /*/Create"}},
		{"a pattern that is listed by a guess", requests{visit("a", visits, "ann")}, ann, ann},
		{"and a new test of another branch", requests{visit("b", visits, "bob"), visit("a", visits, "ann")}, ann, ann},
		{"a new test without a pattern", requests{visit("a", "", "bob"), visit("a", "", "ann")}, ann, ann},
		{
			"two listed branches",
			requests{visit("a", visits, "ann"), visit("b", visits, "ann"), visit("b", visits, "bob")},
			slices.Concat(anyone, ann), slices.Concat(anyone, ann),
		},
		{
			"a new route that fits a listed one", requests{visit("a", "", "7"), visit("b", "", "ann")},
			anyone, slices.Concat(anyone, ann),
		},
		{"a listed route that has lost its test", requests{visit("a", visits, "bob")}, ann, anyone},
	} {
		s, _ := surveyedWith(c.listed, c.sent)
		summary := s.Summary()
		var got []string
		for _, subject := range summary.Subjects {
			got = append(got, subject.Name)
		}
		if !slices.Equal(got, c.want) || summary.Warnings != nil {
			t.Errorf("%s: the routes are %q, with the warnings %q; want %q", c.name, got, summary.Warnings, c.want)
		}
	}
}
