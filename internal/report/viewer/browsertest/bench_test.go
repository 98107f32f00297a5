package browsertest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/report/viewer"
)

// BenchmarkPage opens a page with a million events. It reports the page's size, how soon the first
// picture is there, how long a frame takes while the picture is panned, how long a search takes, and the
// memory that the page uses after a collection, arrays included.
func BenchmarkPage(b *testing.B) {
	dir := b.TempDir()
	address, err := WritePage(dir, "run.html", viewer.Named{Name: "synthetic", Run: Synthetic(1_000_000, 1)})
	must(b, err)
	info, err := os.Stat(filepath.Join(dir, "run.html"))
	must(b, err)
	b.ReportMetric(float64(info.Size())/1e6, "MB-page")
	var ready []float64
	var p *Page
	for b.Loop() {
		if p != nil {
			p.Close()
		}
		p, err = browser.Tab()
		must(b, err)
		must(b, p.Go(address+"#screen=events"))
		ms, err := Eval[float64](p, `performance.timeOrigin ? window.terrellaDrawn : 0`)
		must(b, err)
		ready = append(ready, ms)
	}
	defer p.Close()
	slices.Sort(ready)
	b.ReportMetric(ready[len(ready)/2], "ms-ready")
	for _, m := range []struct{ what, script string }{
		{"all", `terrella.events.view.showAll(); terrella.events.view.zoom(1.6)`},
		{"30000", `terrella.events.view.focus(500, 30000)`},
		{"2000", `terrella.events.view.focus(500, 2000)`},
		{"200", `terrella.events.view.focus(500, 200)`},
	} {
		frames, err := Eval[[]float64](p, fmt.Sprintf(`(async () => {
			%s; const t = [], v = terrella.events.view;
			for (let k = 0; k < 120; k++) {
				v.left += v.span / 40 * (k < 60 ? 1 : -1);
				await new Promise((ok) => requestAnimationFrame(ok));
				const a = performance.now(); v.drawNow(); v.canvas.getContext("2d").getImageData(3, 3, 1, 1); t.push(performance.now() - a);
			}
			return t; })()`, m.script))
		must(b, err)
		slices.Sort(frames)
		b.ReportMetric(frames[len(frames)/2], "ms-pan-"+m.what)
	}
	for _, m := range []struct{ what, script string }{
		{"pick", `terrella.events.select(Math.floor(terrella.events.view.run.length / 2))`},
		{"search-kind", `terrella.go({ q: "kind=drop node=n2" })`},
		{"search-word", `terrella.go({ q: "cut off" })`},
		{"hide", `terrella.events.toggleFilter("past")`},
	} {
		ms, err := Eval[float64](p, fmt.Sprintf(`(() => { const a = performance.now(); %s; return performance.now() - a; })()`, m.script))
		must(b, err)
		b.ReportMetric(ms, "ms-"+m.what)
	}
	heap, err := p.Heap()
	must(b, err)
	b.ReportMetric(heap/1e6, "MB-heap")
	b.ReportMetric(0, "ns/op")
}
