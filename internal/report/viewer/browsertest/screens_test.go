package browsertest

import (
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/overview"
	"github.com/terrella-go/terrella/internal/report/viewer"
)

func TestKeysAreTheSameOnEachScreen(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, recorded(t, "demo")))
	for _, screen := range []string{"Timeline", "All events", "Table", "Follow a value"} {
		open := func() {
			p.click("button[data-screen]", screen)
			p.click("h1", "") // the box for a value takes all keys
		}
		open()
		p.press("?")
		p.sees("#help", "On every screen", "follow a value")
		p.press(kb.Escape)
		p.isOn(screen)
		p.search("kind=restart")
		p.sees("#hits", "of 2")
		p.sees("#event", "restart")
		for key, want := range map[string]string{"t": "Table", "m": "Timeline", "g": "Follow a value"} {
			if open(); screen == want && key != "g" {
				want = "All events"
			}
			p.press(key)
			p.isOn(want)
		}
	}
	p.click("button[data-screen]", "Follow a value")
	p.press(kb.Escape)
	p.isOn("Timeline")
	p.press("m")
	p.isOn("All events")
	p.travel(-1)
	p.isOn("Timeline")
}

func TestSearchFindsKindsWordsAndLines(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	run := recorded(t, "demo")
	p := visit(t, reportOf(t, run))
	p.search("rename")
	p.isOn("Timeline")
	p.sees("#hits", "1 in this diagram")
	p.sees(".step[aria-current=true]", "renames version.new")
	p.press("m")
	for _, kind := range []string{"rename", "sync", "restart"} {
		p.search(kind)
		hits := eval[[]uint64](t, p.Page, `[...terrella.events.view.hits]`)
		want := viewer.Select(run, viewer.Query{Kinds: []string{kind}})
		for _, e := range want {
			if !slices.Contains(hits, e.Number) {
				t.Errorf("a search for %s misses event %d", kind, e.Number)
			}
		}
		if len(want) == 0 || len(hits) > 2*len(want) {
			t.Errorf("a search for %s has %d hits, and the run has %d such events", kind, len(hits), len(want))
		}
	}
	p.search(`"undone by the crash"`)
	p.sees("#event", "rename on b", "undone by the crash")
	p.search("statefile.go:55")
	p.sees("#event", "statefile/statefile.go:55")
}

func TestAStepLeadsToItsEventInItsRun(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, recorded(t, "demo"), recorded(t, "register")))
	p.press("mo")
	p.sees("header", "run 2")
	p.press("m")
	p.doubleClick(".step", "renames")
	p.isOn("All events")
	p.sees("header", "run 1")
	p.sees("#event", "rename on b", "undone by the crash")
	p.travel(-1)
	p.sees(".step[aria-current=true]", "renames")

	// The chart of lanes has badges and a list in place of rows.
	p = visit(t, reportOf(t, recorded(t, "register")))
	p.doubleClick(".badge", "1")
	if got, want := p.state(t).Selected, story.Kept(recorded(t, "register")).Events[0].First; got != int(want) {
		t.Errorf("the first badge leads to event %d; want %d", got, want)
	}
}

func TestAllEventsHaveTheWordsOfTheTimeline(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, recorded(t, "demo")))
	p.sees("#told", "write(2) → done", "the power fails on b")
	p.press("m")
	p.seesLabels("write(2) → done", "the power fails on b")
	p.sees("#event", "client1", "write(1)")
	p.seesNo("#panel", "client 0")
	p.search("kind=return")
	p.sees("#event", "return on client1", "write(1) → done")
	p.seesNo("main", "OK:false")

	// The lost files and their crash are close together. The way back from an event is not wrong, so it is not red.
	p.search("kind=lost")
	for range 6 {
		labels := p.labels()
		for i, a := range labels {
			for _, b := range labels[:i] {
				if math.Abs(a.Y-b.Y) < 11 && a.X < b.X+b.Width && b.X < a.X+a.Width {
					t.Errorf("the labels %q and %q overlap", a.Text, b.Text)
				}
			}
		}
		p.press("ww")
	}
	red := eval[string](t, p.Page, `terrella.events.theme.bad`)
	p.press("0" + kb.Escape + kb.Escape)
	unselected := strings.Count(eval[string](t, p.Page, `terrella.events.svg()`), red)
	p.search("kind=deliver t>7.7s")
	if s, n := p.state(t), strings.Count(eval[string](t, p.Page, `terrella.events.svg()`), red); n != unselected {
		t.Errorf("with a path of %d events the picture has %d red parts, and without one %d", len(s.Path), n,
			unselected)
	}
}

func TestARace(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	const read = "SELECT credits FROM account WHERE id = 1"
	p := visit(t, reportOf(t, recorded(t, "race")))
	p.sees("header", "account.credits is 99", "both got 200")
	p.press("m")
	p.seesLabels("SELECT credits", "a goroutine of invoices stalls")
	p.press("v")
	p.sees("#event", "property failed", "3h4m4.29")
	p.press("m")
	p.doubleClick(".step.wrong", read)
	p.sees("#panel", read+" → credits=100", "accept.go:13", "2.174", "payload", "000000")
	p.press("e")
	p.sees("#event", "deliver on db", "from invoices: "+read, "accept.go:13")

	p.follow(t, "credits")
	p.sees("#followed .diagram", read, "UPDATE account", "stalls", read, "UPDATE account")
	p.seesNo("#followed .diagram", "row_to_json")
	p.sees("#path", "seen 4 times", "Terrella reads")

	p.click("button[data-screen]", "Timeline")
	must(t, p.Size(800, 760))
	tops := eval[[]float64](t, p.Page, `["#told .step", "#told li:last-child .step", "#told .rows"].
		map((selector) => document.querySelector(selector).getBoundingClientRect().top)`)
	if tops[0] > 300 || tops[2] < tops[1] {
		t.Errorf("in a narrow window, the first step, the last step and the table begin at %v", tops)
	}
}

func TestTheTableIsPagedByMouse(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, recorded(t, "demo")))
	p.click("button", "Table")
	p.sees("#table", "Page 6 of 6", "#507")
	p.click(".pager button", "First")
	p.click(".pager button", "Next")
	p.sees("#table", "Page 2 of 6", "#100", "#199")
	p.click("td", "undone by the crash")
	p.sees("#event", "Event #130")
	p.click("button", "Past")
	p.sees("#table", "Page 2 of 2, 120 events", "#130")
	p.seesNo("#table", "concurrent")
}

func TestAFindingLeadsBackToItsOverview(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	dir := t.TempDir()
	test := overview.Test{Name: "TestStack", Failed: true, Entries: []overview.Entry{{Page: "finding-1.html"}}}
	must(t, wholefile.WriteBy(filepath.Join(dir, overview.IndexFile), test.WritePage))
	must(t, wholefile.WriteBy(filepath.Join(dir, "finding-1.html"), overview.FindingPage(1, recorded(t, "race")).Write))
	p := visit(t, "file://"+filepath.ToSlash(filepath.Join(dir, "finding-1.html")))
	// A click on a link ends the page, which then can't answer that it has settled.
	followLink := func(text, until string) {
		at := p.find("a", text)
		must(t, chromedp.Do(p.ctx, chromedp.MouseClickXY(at.X, at.Y)))
		for deadline := time.Now().Add(readyTime); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
			if arrived, _ := Eval[bool](p.Page, `Boolean(`+until+`)`); arrived {
				return
			}
		}
		t.Fatalf("the link %q leads nowhere", text)
	}
	for _, screen := range []string{"Timeline", "All events"} {
		followLink("Overview", `document.querySelector("#finding-1:target")`)
		followLink(screen, `window.terrellaReady`)
		p.isOn(screen)
		p.sees("header", "Finding 1")
		if title := eval[string](t, p.Page, `document.title`); !strings.Contains(title, "account.credits is 99") {
			t.Errorf("the title is %q", title)
		}
	}
}
