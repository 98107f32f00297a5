package browsertest

import (
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/interleave"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
)

func TestEachGoroutineHasAColumn(t *testing.T) {
	run := *recorded(t, "register")
	told := story.Kept(&run)
	told.Interleaving = &interleave.Table{Summary: "This is a race.", Rows: []interleave.Row{
		{Goroutine: 5, Function: "Tell", Note: "is preempted here", Marked: true},
		{Goroutine: 6, Function: "Leave", Node: "hub", Code: "close(<b>box</b>)"},
		{Goroutine: 5, Function: "Tell", Code: "box <- price", Note: "panics"},
	}}
	told.Keep(&run)
	address, err := WritePage(t.TempDir(), "page.html", viewer.Named{Name: "hub", Run: &run})
	must(t, err)
	p, err := browser.Open(address)
	must(t, err)
	defer p.Close()
	got := eval[string](t, p, `[...document.querySelectorAll("#told .interleaving tr")].
		map((line) => [...line.cells].map((cell) => cell.textContent).join("|")).join("\n")`)
	const want = `goroutine 5 (Tell)|goroutine 6 (Leave) on hub
is preempted here|
|close(<b>box</b>)
box <- price → panics|`
	if got != want || p.Problems() != "" {
		t.Errorf("the page has\n%s\nwant\n%s\n%s", got, want, p.Problems())
	}
}
