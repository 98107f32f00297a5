package browsertest

import (
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/report/viewer"
)

// storyPage writes the page of a recorded run, and returns its address.
func storyPage(t *testing.T, name string) string {
	t.Helper()
	address, err := WritePage(t.TempDir(), "page.html", viewer.Named{Name: name, Run: recorded(t, name)})
	must(t, err)
	return address
}

// The page opens on the events of the story. All of them are in view, and most of the window is theirs.
func TestStoryIsInView(t *testing.T) {
	for _, name := range []string{"hashiraft", "deposed", "register"} {
		want := story.Kept(recorded(t, name))
		if slices.ContainsFunc(want.Events, func(e story.Event) bool { return e.Peer != "" }) {
			continue // see TestRequestsAreDrawnInOrder
		}
		p, err := browser.Open(storyPage(t, name))
		must(t, err)
		defer p.Close()
		for _, size := range [][2]int64{{1600, 1000}, {1000, 700}} {
			must(t, p.Size(size[0], size[1]))
			// Numbers in circles that lie in the chart, all numbers, and the chart's height.
			got := eval[[]float64](t, p, `(() => {
				const box = document.querySelector("#told .chart").getBoundingClientRect();
				const seen = new Set(), all = new Set();
				for (const b of document.querySelectorAll("#told .badge")) {
					const r = b.getBoundingClientRect();
					all.add(b.textContent);
					if (r.left >= box.left && r.right <= box.right && r.top >= box.top && r.bottom <= box.bottom)
						seen.add(b.textContent);
				}
				return [seen.size, all.size, box.height]; })()`)
			if n := float64(len(want.Events)); got[0] != n || got[1] != n {
				t.Errorf("%s at %d×%d: %g of %g events are in view; want %g", name, size[0], size[1], got[0], got[1], n)
			}
			if got[2] < 0.75*float64(size[1]) {
				t.Errorf("%s at %d×%d: the timeline has %g pixels of the height", name, size[0], size[1], got[2])
			}
		}
		if got := eval[string](t, p, `document.querySelector("h1").textContent`); got != want.Headline {
			t.Errorf("%s: the heading is %q; want %q", name, got, want.Headline)
		}
		if text := p.Problems(); text != "" {
			t.Errorf("the console is not empty:\n%s", text)
		}
	}
}

// All events are a key away, and so is the way back.
func TestFromTheStory(t *testing.T) {
	p, err := browser.Open(storyPage(t, "register"))
	must(t, err)
	defer p.Close()
	must(t, p.Keys("j"))
	if got := p.textOf(t, "#told [aria-current=true] .number"); got != "1" {
		t.Errorf("j picks event %s; want the first", got)
	}
	must(t, p.Keys("m"))
	hidden := func() bool { return eval[bool](t, p, `document.getElementById("told").hidden`) }
	if s := p.state(t); s.Selected != int(story.Kept(recorded(t, "register")).Events[0].First) || !hidden() {
		t.Errorf("m leads to event %d", s.Selected)
	}
	must(t, p.Keys("m"))
	if hidden() {
		t.Error("the second m does not lead back")
	}
}

// A browser that takes a screenshot as soon as the page is loaded sees the picture: people attach
// such screenshots to reports.
func TestScreenshotAtOnce(t *testing.T) {
	path, err := Find()
	must(t, err)
	dir := t.TempDir()
	file := filepath.Join(dir, "page.png")
	out, err := exec.Command(path, "--headless", "--no-sandbox", "--disable-gpu", "--disable-quic",
		"--disable-background-networking", "--disable-component-update", "--disable-sync",
		"--user-data-dir="+filepath.Join(dir, "profile"), "--window-size=1000,700", "--screenshot="+file,
		storyPage(t, "register")).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	f, err := os.Open(file)
	must(t, err)
	defer f.Close()
	picture, err := png.Decode(f)
	must(t, err)
	colours := make(map[string]int)
	for y := 100; y < picture.Bounds().Dy()-60; y++ {
		for x := 0; x < 700; x++ {
			r, g, b, _ := picture.At(x, y).RGBA()
			switch {
			case r+g+b < 0x3000:
				colours["black"]++
			case r > 0xb000 && g < 0x5000 && b < 0x5000:
				colours["red"]++
			case b > 0xf000 && r < 0xd000:
				colours["blue"]++
			}
		}
	}
	if colours["red"] < 500 || colours["blue"] < 2000 || colours["black"] > 100_000 {
		t.Errorf("the timeline has %v pixels", colours)
	}
}

// What a run says is text in the story, too.
func TestHostileStory(t *testing.T) {
	r := recorded(t, "register")
	evil := `<img src=x onerror="document.title='taken'"></script>`
	r.Failure, r.Told = evil, nil
	for i := range r.Events {
		r.Events[i].Place = evil
	}
	address, err := WritePage(t.TempDir(), "page.html", viewer.Named{Name: "evil", Run: r})
	must(t, err)
	p, err := browser.Open(address)
	must(t, err)
	defer p.Close()
	n, title := eval[int](t, p, `document.querySelectorAll("img").length`), eval[string](t, p, `document.title`)
	if n != 0 || title == "taken" {
		t.Error("a text of the run has become a part of the page")
	}
	if got := eval[string](t, p, `document.querySelector("h1").textContent`); got != evil {
		t.Errorf("the heading is %q; want %q", got, evil)
	}
}
