package browsertest

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	cdpinput "github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A person uses a page by mouse, keyboard and the browser's buttons, and reads what is visible.
type person struct {
	*Page
	t *testing.T
}

const byHand = "long: it uses the page step by step, as a person does"

// visit opens an address in a window of 1400 by 760 pixels. The console has to stay empty.
func visit(t *testing.T, address string) person {
	t.Helper()
	p, err := browser.Tab()
	must(t, err)
	t.Cleanup(func() {
		if text := p.Problems(); text != "" {
			t.Errorf("the console is not empty:\n%s", text)
		}
		p.Close()
	})
	must(t, p.Size(1400, 760))
	must(t, p.Go(address))
	must(t, p.Settle())
	return person{p, t}
}

// reportOf writes a page as go test does, and returns its address. A second run is a key away.
func reportOf(t *testing.T, runs ...*trace.Run) string {
	t.Helper()
	var page viewer.Page
	for i, run := range runs {
		page.Runs = append(page.Runs, viewer.Named{Name: fmt.Sprint("run ", i+1), Run: run})
	}
	file := filepath.Join(t.TempDir(), "run.html")
	must(t, wholefile.WriteBy(file, page.Write))
	return "file://" + filepath.ToSlash(file)
}

func (p person) press(keys string) {
	p.t.Helper()
	must(p.t, p.Keys(keys))
}

// search types a query in place of the last one, and presses Enter.
func (p person) search(query string) {
	p.t.Helper()
	p.press("/")
	eval[bool](p.t, p.Page, `(document.activeElement.select(), true)`) // the driver types the slash in any case
	p.press(query + "\r")
}

// find scrolls to the first visible element that matches a selector and has a text, and returns its middle.
func (p person) find(selector, text string) point {
	p.t.Helper()
	return eval[point](p.t, p.Page, fmt.Sprintf(`(() => {
		const e = [...document.querySelectorAll(%q)].find((e) => e.checkVisibility() && e.textContent.includes(%q));
		e.scrollIntoView({ block: "nearest" });
		const box = e.getBoundingClientRect();
		return { X: box.x + box.width / 2, Y: box.y + box.height / 2 }; })()`, selector, text))
}

func (p person) click(selector, text string) {
	p.t.Helper()
	at := p.find(selector, text)
	must(p.t, p.Click(at.X, at.Y))
}

func (p person) doubleClick(selector, text string) {
	p.t.Helper()
	at := p.find(selector, text)
	must(p.t, chromedp.Do(p.ctx, chromedp.MouseClickXY(at.X, at.Y)))
	must(p.t, chromedp.Do(p.ctx, chromedp.MouseClickXY(at.X, at.Y, chromedp.ClickCount(2))))
	must(p.t, p.Settle())
}

// mouse sends some events of the mouse.
func (p person) mouse(events ...cdpinput.DispatchMouseEventParams) {
	p.t.Helper()
	for _, e := range events {
		must(p.t, chromedp.Do(p.ctx, chromedp.Func(func(ctx context.Context, target *chromedp.Target) error {
			_, err := cdp.Call(ctx, target, cdpinput.DispatchMouseEvent, e)
			return err
		})))
	}
	must(p.t, p.Settle())
}

func (p person) drag(from, to point) {
	p.t.Helper()
	p.mouse(
		cdpinput.DispatchMouseEventParams{Type: "mousePressed", X: from.X, Y: from.Y, Button: "left", ClickCount: 1},
		cdpinput.DispatchMouseEventParams{Type: "mouseMoved", X: to.X, Y: to.Y, Button: "left"},
		cdpinput.DispatchMouseEventParams{Type: "mouseReleased", X: to.X, Y: to.Y, Button: "left", ClickCount: 1})
}

// travel presses the browser's Back for -1, and its Forward for 1.
func (p person) travel(by int) {
	p.t.Helper()
	eval[bool](p.t, p.Page, fmt.Sprintf(`new Promise((ok) => {
		addEventListener("popstate", () => ok(true), { once: true });
		history.go(%d); })`, by))
	p.wait()
}

// edit changes the fragment of the address.
func (p person) edit(fragment string) {
	p.t.Helper()
	eval[string](p.t, p.Page, fmt.Sprintf(`location.hash = %q`, fragment))
	p.wait()
}

func (p person) reload() {
	p.t.Helper()
	must(p.t, chromedp.Do(p.ctx, chromedp.Reload()))
	p.wait()
}

// wait returns when the page has read its runs and the path of its value, and has drawn them.
func (p person) wait() {
	p.t.Helper()
	must(p.t, p.Settle())
	eval[bool](p.t, p.Page, `(async () => {
		while (window.terrellaReady === undefined) await new Promise((ok) => setTimeout(ok, 10));
		await terrella.followed.loading;
		return true; })()`)
	must(p.t, p.Settle())
}

// read returns the text of all visible elements that match a selector.
func (p person) read(selector string) string {
	p.t.Helper()
	return eval[string](p.t, p.Page, fmt.Sprintf(`[...document.querySelectorAll(%q)].filter((e) => e.checkVisibility()).
		map((e) => e.innerText ?? e.textContent).join("\n")`, selector))
}

// sees checks that some elements show some texts, in that order.
func (p person) sees(selector string, texts ...string) {
	p.t.Helper()
	all := p.read(selector)
	for rest, i := all, 0; i < len(texts); i++ {
		var found bool
		if _, rest, found = strings.Cut(rest, texts[i]); !found {
			p.t.Fatalf("%s lacks %q, or has it out of order:\n%s", selector, texts[i], all)
		}
	}
}

func (p person) seesNo(selector, text string) {
	p.t.Helper()
	if all := p.read(selector); strings.Contains(all, text) {
		p.t.Errorf("%s shows %q:\n%s", selector, text, all)
	}
}

func (p person) isOn(screen string) {
	p.t.Helper()
	if got := p.read("[data-screen][aria-pressed=true]"); got != screen {
		p.t.Fatalf("the screen is %q; want %q", got, screen)
	}
}

// A label is a text in the picture of all events. Y is its baseline.
type label struct {
	Text        string
	X, Y, Width float64
}

// labels returns the texts between the names of the lanes and the ruler, as the picture's SVG has them.
func (p person) labels() []label {
	p.t.Helper()
	return eval[[]label](p.t, p.Page, `(() => {
		const picture = new DOMParser().parseFromString(terrella.events.svg().replaceAll(" style=", " data-style="),
			"image/svg+xml");
		const ruler = new OffscreenCanvas(1, 1).getContext("2d");
		return [...picture.querySelectorAll("g text:not([fill=none])")].map((e) => {
			ruler.font = e.getAttribute("data-style").replace("font:", "");
			const [X, Y] = ["x", "y"].map((name) => Number(e.getAttribute(name)));
			return { Text: e.textContent, X, Y, Width: ruler.measureText(e.textContent).width };
		}).filter((l) => l.X >= 124); })()`)
}

// seesLabels checks that the picture has a label that begins with each of some texts.
func (p person) seesLabels(texts ...string) {
	p.t.Helper()
	all := ""
	for _, l := range p.labels() {
		all += "\n" + l.Text
	}
	for _, text := range texts {
		if !strings.Contains(all, "\n"+text) {
			p.t.Errorf("the picture has no label %q:%s", text, all)
		}
	}
}
