package requests

import (
	"slices"
	"testing"
)

func TestGraph(t *testing.T) {
	g := NewGraph()
	for _, text := range []string{
		"shop = POST /shops",
		"item = POST /shops/${shop.id}/items",
		"cart = POST /carts",
		`POST /carts/${cart.id} {"item": ${item.id}, "text": "${unknown}"}`,
		"cart = POST /carts/${cart.id}/copy",
		"GET /carts/${cart.id}",
	} {
		g.Add(Parse(text).Name, Needs(text))
	}
	for _, c := range []struct {
		name       string
		index      int
		sent, want []int
	}{
		{"no reference", 0, nil, nil},
		{"indirect producers", 3, nil, []int{0, 1, 2}},
		{"a producer that was sent", 3, []int{1}, []int{2}},
		{"a request with the name that it refers to", 4, nil, []int{2}},
		{"a name that was given twice", 5, []int{2}, []int{4}},
	} {
		if got := g.WithProducers(g.Producers(c.index), c.sent); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v; want %v", c.name, got, c.want)
		}
	}
}
