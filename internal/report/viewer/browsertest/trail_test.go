package browsertest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// readExample returns one of the recorded failures with which package follow is tested.
func readExample(name string) (*trace.Run, error) {
	f, err := os.Open(filepath.Join("..", "..", "explain", "follow", "testdata", name+".trace"))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return trace.ReadRun(f)
}

// openTrail opens the page of a run in a small window.
func openTrail(t *testing.T, run viewer.Named) *Page {
	t.Helper()
	address, err := WritePage(t.TempDir(), "page.html", run)
	must(t, err)
	p, err := browser.Open(address)
	must(t, err)
	t.Cleanup(func() {
		if text := p.Problems(); text != "" {
			t.Errorf("the console is not empty:\n%s", text)
		}
		p.Close()
	})
	must(t, p.Size(1000, 700))
	return p
}

// textOf returns what people see of an element.
func (p *Page) textOf(t *testing.T, selector string) string {
	t.Helper()
	return eval[string](t, p, `(e => e.checkVisibility() ? e.innerText : "")(document.querySelector("`+selector+`"))`)
}

func (p *Page) clickOn(t *testing.T, selector string) {
	t.Helper()
	at := eval[[]float64](t, p, `(r => [r.x + r.width / 2, r.y + r.height / 2])(
		document.querySelector("`+selector+`").getBoundingClientRect())`)
	must(t, p.Click(at[0], at[1]))
}

// follow types a value into the box, and waits for its trail.
func (p *Page) follow(t *testing.T, value string) {
	t.Helper()
	p.clickOn(t, "button[data-screen=value]")
	must(t, p.Keys(value+"\r"))
	eval[bool](t, p, `Promise.resolve(terrella.followed.loading).then(() => true)`)
	must(t, p.Settle())
}

// overlaps lists the labels that touch another one, or leave the diagram.
const overlaps = `(() => {
	const diagram = document.querySelector(".opening:not([hidden]) .diagram"), found = [];
	diagram.scrollTop = 0;
	const room = diagram.getBoundingClientRect();
	const labels = [...diagram.querySelectorAll(".label, .at, .names b, .arrow, .band")];
	const meet = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
	labels.forEach((e, i) => {
		const a = e.getBoundingClientRect();
		const touches = labels.slice(0, i).some((o) => meet(a, o.getBoundingClientRect()));
		if (touches || a.left < room.left || a.right > room.right) found.push(e.className + " " + e.textContent);
	});
	return found; })()`

func TestPageOpensOnTheTrail(t *testing.T) {
	for _, name := range []string{"outbox", "workflow", "lostlock", "choreography"} {
		run, err := readExample(name)
		must(t, err)
		want := story.Kept(run).Followed
		steps := slices.DeleteFunc(want.Steps, func(s follow.Step) bool { return s.Kind == follow.Fault })
		p := openTrail(t, viewer.Named{Name: name, Run: run})
		if got := p.textOf(t, "#told .summary"); got != want.Summary {
			t.Errorf("%s: the page says %q; want %q", name, got, want.Summary)
		}
		if n := eval[int](t, p, `document.querySelectorAll("#told .step:not(.fault)").length`); n != len(steps) {
			t.Errorf("%s: %d steps besides faults; want %d", name, n, len(steps))
		}
		if found := eval[[]string](t, p, overlaps); len(found) > 0 {
			t.Errorf("%s: these labels overlap: %q", name, found)
		}
	}
}

func TestPageShowsTheHistoryOfARow(t *testing.T) {
	run, err := readExample("outbox")
	must(t, err)
	trail := follow.Value(run, "order 13")
	trail.Rows = []follow.Row{{Server: "db", Name: "the row of orders with id=13", Changes: []follow.RowChange{
		{Text: "INSERT note=<b>x</b>", From: "shop", Statement: "INSERT INTO orders", Place: "main.go:7", Transaction: "735"},
		{Text: "DELETE", From: "janitor", Statement: "DELETE FROM customers", Indirect: true, Wrong: true},
	}}}
	p := openTrail(t, viewer.Named{Name: "outbox", Run: run, Followed: trail})
	for _, want := range []string{"the row of orders with id=13", "note=<b>x</b>", "main.go:7", "transaction 735"} {
		if text := p.textOf(t, "#followed .history"); !strings.Contains(text, want) {
			t.Errorf("the history lacks %q:\n%s", want, text)
		}
	}
	if text := p.textOf(t, "#followed .history .wrong"); !strings.Contains(text, "janitor, during DELETE FROM customers") {
		t.Errorf("the change that is wrong is %q", text)
	}
}

func TestClickAndSearch(t *testing.T) {
	run, err := readExample("outbox")
	must(t, err)
	p := openTrail(t, viewer.Named{Name: "outbox", Run: run})
	has := func(selector string, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if text := p.textOf(t, selector); !strings.Contains(text, part) {
				t.Errorf("%s lacks %q:\n%s", selector, part, text)
			}
		}
	}
	has("#told .detail", "shop → billing", "main.go:105")
	p.clickOn(t, "#told .step.message")
	has("#told .detail", "client1 → shop", "/orders/13", "user-agent", "main.go:105")

	p.follow(t, "order 1")
	has("#followed .diagram", "POST /orders/1 ", "POST /invoices/1 ")
	if text := p.textOf(t, "#followed .diagram"); strings.Contains(text, "/orders/13") {
		t.Errorf("order 13 is taken for order 1:\n%s", text)
	}
	p.follow(t, "order 13")
	has("#followed .summary", "last seen on shop")

	must(t, p.Keys("mm")) // by way of the timeline
	if s := p.state(t); s.Events != len(run.Events) || p.textOf(t, "#followed") != "" {
		t.Errorf("the key m does not show all events: %+v", s)
	}
	must(t, p.Keys("m"))
	has("#told .summary", "last seen on shop")
}

// A run whose failure names no value opens on its story, and the box is a click away.
func TestFromTheStoryToAValue(t *testing.T) {
	run, err := readExample("lostupdate")
	must(t, err)
	p := openTrail(t, viewer.Named{Name: "lostupdate", Run: run})
	p.follow(t, "ann")
	if text := p.textOf(t, "#followed .diagram"); !strings.Contains(text, "UPDATE wallets") {
		t.Errorf("the path of ann is %q", text)
	}
}

func TestTrailsStayText(t *testing.T) {
	const markup = `</script><img src=x>`
	run := &trace.Run{Events: []trace.Event{
		{Kind: trace.LogLine, Node: markup, Subject: "order-1 " + markup, Place: markup, Cause: trace.None},
	}}
	p := openTrail(t, viewer.Named{Name: "run", Run: run, Followed: follow.Value(run, "order-1")})
	p.follow(t, markup)
	if !strings.Contains(p.textOf(t, "#followed .detail"), markup) || eval[int](t, p, `document.images.length`) > 0 {
		t.Errorf("the text is not shown as it is: %q", p.textOf(t, "#followed"))
	}
}
