package browsertest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	cdpinput "github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// A view is what a page shows. It is read from the elements and the pictures, and not from the page's state.
type view struct {
	Text     string
	Pictures []picturePart
}

type picturePart struct {
	Left, Span, Scrolled  float64
	Selected, Shown, Hits int
}

func (p person) view() view {
	p.t.Helper()
	return eval[view](p.t, p.Page, `(() => {
		const all = (selector) => [...document.querySelectorAll(selector)].filter((e) => e.checkVisibility());
		const texts = all("header, [aria-pressed=true], #hits, #path, [aria-current=true], .hit, #event, .pager");
		return {
			Text: [document.title, ...all("input").map((e) => e.value), ...texts.map((e) => e.innerText)].join("\n"),
			Pictures: (terrella.events?.views ?? []).filter((v) => v.canvas.checkVisibility()).map((v) => ({
				Left: v.left, Span: v.span, Scrolled: v.scrollTop, Selected: v.selected, Hits: v.hits.length,
				Shown: v.layout.shown?.reduce((a, b) => a + b, 0) ?? v.run.length,
			})),
		}; })()`)
}

// is reports whether two views are the same, up to about a pixel.
func (v view) is(other view) bool {
	return v.Text == other.Text && slices.EqualFunc(v.Pictures, other.Pictures, func(a, b picturePart) bool {
		moved := max(math.Abs(a.Left-b.Left), math.Abs(a.Span-b.Span)) / a.Span
		return moved < 0.001 && math.Abs(a.Scrolled-b.Scrolled) <= 1 &&
			a.Selected == b.Selected && a.Shown == b.Shown && a.Hits == b.Hits
	})
}

// doSomething takes a random action, and says which.
func (p person) doSomething(r *rand.Rand, words []string) string {
	p.t.Helper()
	somewhere := func() point { return point{130 + 850*r.Float64(), 180 + 500*r.Float64()} }
	word := words[r.IntN(len(words))]
	switch r.IntN(12) {
	case 0:
		p.search(word)
		return "search for " + word
	case 1:
		p.follow(p.t, word)
		return "follow " + word
	case 2, 3:
		at := somewhere()
		must(p.t, p.Click(at.X, at.Y))
		p.click("h1", "") // the click may have hit the box for a value
		return fmt.Sprint("click at ", at)
	case 4:
		p.click("button", "All events")
		from, to := somewhere(), somewhere()
		p.drag(from, to)
		p.mouse(cdpinput.DispatchMouseEventParams{
			Type: "mouseWheel", X: to.X, Y: to.Y, DeltaX: 1, DeltaY: 900*r.Float64() - 600,
		})
		return fmt.Sprint("drag and zoom from ", from, " to ", to)
	}
	keys := ""
	for range 2 {
		all := "mmmtjjkJKffFvnNcerhhppx123boadws0" + kb.Escape
		keys += string(all[r.IntN(len(all))])
	}
	p.press(keys)
	return fmt.Sprintf("press %q", keys)
}

// Whatever somebody does, the address shows the same view in a new window and in one that has shown another view.
func TestRandomViewsAreRestored(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	for seed, c := range []struct {
		name    string
		address string
		words   []string
	}{
		{"two", reportOf(t, recorded(t, "demo"), recorded(t, "register")), []string{"rename", "client1", "node=b"}},
		{"race", reportOf(t, recorded(t, "race")), []string{"credits", "value-1", "kind=sync"}},
		{"chart", reportOf(t, recorded(t, "deposed")), []string{"kind=drop", "client1", "t>soon"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := rand.New(rand.NewPCG(uint64(seed), 1))
			p, done := visit(t, c.address), ""
			var views []view
			var fragments []string
			for range 30 {
				done += "\n" + p.doSomething(r, c.words)
				views = append(views, p.view())
				fragments = append(fragments, eval[string](t, p.Page, `location.hash`))
			}
			if distinct := len(slices.CompactFunc(slices.Clone(views), view.is)); distinct < len(views)/2 {
				t.Fatalf("only %d views differ:%s", distinct, done)
			}
			for _, i := range r.Perm(len(views)) {
				// An edit of the event alone moves the picture, so the edit starts from another range.
				p.edit("x=1,2&x2=1,2")
				p.edit(fragments[i])
				edited := p.view()
				p.reload()
				if reloaded := p.view(); !edited.is(views[i]) || !reloaded.is(views[i]) {
					t.Fatalf("after action %d, %s showed\n%v\nAs an edit it shows\n%v\nA reload shows\n%v\n%s",
						i+1, fragments[i], views[i], edited, reloaded, done)
				}
			}
		})
	}
}

func TestBackAndForward(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	p := visit(t, reportOf(t, recorded(t, "race")))
	var views []view
	for _, act := range []func(){
		func() { p.click(".step", "UPDATE account") },
		func() { p.press("mwwa") },
		func() { p.press("pk") },
		func() { p.press("t") },
		func() { p.click("button", "Follow a value") },
		func() { p.follow(t, "credits"); p.press("jj") },
	} {
		act()
		views = append(views, p.view())
	}
	for i := len(views) - 2; i >= 0; i-- {
		if p.travel(-1); !p.view().is(views[i]) {
			t.Fatalf("Back shows\n%v\nwant view %d:\n%v", p.view(), i+1, views[i])
		}
	}
	for i := 1; i < len(views); i++ {
		if p.travel(1); !p.view().is(views[i]) {
			t.Fatalf("Forward shows\n%v\nwant view %d:\n%v", p.view(), i+1, views[i])
		}
	}
}

func TestAddressesCanBeWrittenByHand(t *testing.T) {
	if testing.Short() {
		t.Skip(byHand)
	}
	run := recorded(t, "demo")
	p := visit(t, reportOf(t, run)+"#screen=events&x=7.47s,7.51s")
	inView := func() (first, last *trace.Event) {
		edges := eval[[]uint64](t, p.Page, `(({ lo, hi }) => [lo, hi - 1])(terrella.events.painter())`)
		return run.At(edges[0]), run.At(edges[1])
	}
	if first, last := inView(); first.At < 7470*time.Millisecond || last.At > 7510*time.Millisecond || first == last {
		t.Errorf("the picture goes from %v to %v", first.At, last.At)
	}
	p.press(kb.Escape + "j")
	selected := fmt.Sprint("e=", p.state(t).Selected)
	p.edit(strings.Replace(eval[string](t, p.Page, `location.hash`), selected, "e=3", 1))
	if first, last := inView(); p.state(t).Selected != 3 || first.Number > 3 || last.Number < 3 {
		t.Errorf("after an edit of the event, the picture goes from event %d to %d", first.Number, last.Number)
	}
}
