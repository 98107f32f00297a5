package browsertest

import (
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestRowsAreSideBySide(t *testing.T) {
	run := *recorded(t, "register")
	told, sku := story.Kept(&run), trace.Field{Name: "sku", Value: "<b>mug</b>"}
	told.Rows = []trace.RowDifference{
		{Table: "products", Columns: []string{"stock"},
			Got: []trace.Field{sku}, Want: []trace.Field{sku, {Name: "stock", Value: "203"}}},
		{Table: "shipments", Want: []trace.Field{sku}},
	}
	told.Keep(&run)
	address, err := WritePage(t.TempDir(), "page.html", viewer.Named{Name: "shop", Run: &run})
	must(t, err)
	p, err := browser.Open(address)
	must(t, err)
	defer p.Close()
	got := eval[string](t, p, `[...document.querySelectorAll("#told .rows tr")].
		map((line) => [...line.cells].map((cell) => cell.textContent).join("|")).join("\n")`)
	const want = `products|this run|serial order
stock|NULL|203
sku|<b>mug</b>|<b>mug</b>
shipments|this run|serial order
sku|no such row|<b>mug</b>`
	if got != want || p.Problems() != "" {
		t.Errorf("the page has\n%s\nwant\n%s\n%s", got, want, p.Problems())
	}
}
