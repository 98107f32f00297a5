package browsertest

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
)

// Two requests overlap, and the second gets its response first.
func TestRequestsAreDrawnInOrder(t *testing.T) {
	const markup = `<img src=x onerror="document.title='taken'">`
	run := *recorded(t, "register")
	told := story.Kept(&run)
	request := func(from, to, text, result string, at, until time.Duration) story.Event {
		return story.Event{
			Kind: story.Request, Node: from, Peer: to, Text: "asks " + to + ": " + text,
			Result: result, At: at, Until: until,
			Place: "handlers/payouts.go:31",
		}
	}
	long := "UPDATE " + strings.Repeat("accounts, ", 30)
	told.Lead, told.Departure = "Two POST /payouts both got 201.", []string{markup}
	told.Events = []story.Event{
		request("client1", "api", "POST first", "201 late", 10, 90),
		request("client2", "api", "POST second", "201 early", 20, 50),
		request("api", "db", long, markup, 30, 40),
		told.Events[len(told.Events)-1],
	}
	told.Keep(&run)
	address, err := WritePage(t.TempDir(), "page.html", viewer.Named{Name: "shop", Run: &run})
	must(t, err)
	p, err := browser.Open(address)
	must(t, err)
	defer p.Close()
	labels := eval[[]string](t, p, `[...document.querySelectorAll("#told .step:not(.fault) .label")].
		map((label) => label.textContent)`)
	for i, want := range []string{
		"POST first", "POST second", long + " → " + markup, "201 early", "201 late", "the test fails",
	} {
		if i >= len(labels) || !strings.HasPrefix(labels[i], want) {
			t.Fatalf("step %d is not %q: %q", i+1, want, labels)
		}
	}
	for _, size := range [][2]int64{{1600, 1000}, {700, 700}} {
		must(t, p.Size(size[0], size[1]))
		if found := eval[[]string](t, p, overlaps); len(found) > 0 {
			t.Errorf("at a width of %d, these labels overlap: %q", size[0], found)
		}
	}
	if p.textOf(t, "h1") != told.Headline || p.textOf(t, ".headline p") != told.Lead {
		t.Errorf("the header does not say first what went wrong, and then what clients saw:\n%s", p.textOf(t, "header"))
	}
	if eval[int](t, p, `document.images.length`) > 0 || p.Problems() != "" {
		t.Errorf("the page is\n%s\n%s", p.textOf(t, "#told"), p.Problems())
	}
}
