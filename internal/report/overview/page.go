package overview

import (
	_ "embed"
	"fmt"
	"html"
	"io"
	"strings"

	"github.com/terrella-go/terrella/internal/report/viewer"
	"github.com/terrella-go/terrella/internal/world/trace"
)

//go:embed page.css
var style string

const head = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; base-uri 'none'">
<meta name="viewport" content="width=device-width">
`

// A page is HTML that is being written. It does without html/template, which calls methods by their names. The linker
// could then remove no unused method from any test's binary.
type page struct{ strings.Builder }

// add appends a line of markup. All strings among the arguments are text, and are escaped.
func (p *page) add(markup string, args ...any) {
	for i, arg := range args {
		if text, ok := arg.(string); ok {
			args[i] = html.EscapeString(text)
		}
	}
	fmt.Fprintf(p, markup, args...)
	p.WriteByte('\n')
}

// WritePage writes the overview as HTML, which loads nothing and has no script.
func (t *Test) WritePage(to io.Writer) error {
	var p page
	p.WriteString(head + "<style>\n" + style + "</style>\n")
	p.add("<title>%s</title>", t.Name)
	class := "good"
	if t.Failed || t.IsUnfinished {
		class = "bad"
	}
	p.add(`<h1>%s <span class="%s">%s</span></h1>`, t.Name, class, t.Verdict())
	p.add(`<p class="quiet">%s</p>`, t.Package)

	p.add("<h2>Requests and jobs</h2>")
	p.add(`<table><tr><th>request or job<th>writes<th>sweep<th class="short">findings`)
	for _, r := range t.Rows {
		p.addRow(r, t.NumbersOf(r))
	}
	p.add("</table>")

	if len(t.Entries) > 0 {
		p.add("<h2>Findings</h2>")
		p.add("<table><tr><th><th>state<th>finding<th>differences<th>")
		for i, e := range t.Entries {
			p.addEntry(i+1, e)
		}
		p.add("</table>")
	}

	p.add("<h2>What was compared, and what was not</h2>")
	p.addList(t.Notes)
	p.add("</html>")
	_, err := io.WriteString(to, p.String())
	return err
}

// IndexFile is the name of the overview's page in its directory.
const IndexFile = "index.html"

// FindingPage returns the HTML report of the finding with some number, which counts from 1. It links back to the
// finding's row in the overview, so it has to be written into the same directory.
func FindingPage(number int, run *trace.Run) viewer.Page {
	return viewer.Page{
		Runs:     []viewer.Named{{Name: fmt.Sprintf("Finding %d", number), Run: run}},
		Overview: fmt.Sprintf("%s#finding-%d", IndexFile, number),
	}
}

func (p *page) addRow(r Row, findings []int) {
	p.add("<tr><td><code>%s</code>", r.Name)
	if r.Problem != "" {
		p.add(`<td><span class="bad">It %s</span>`, r.Problem)
	} else {
		p.add("<td>%s", strings.Join(r.Writes, ", "))
	}
	p.add(`<td class="short">`)
	if r.Planned > 0 {
		p.add(`<progress value="%d" max="%d"></progress>`, r.Ran, r.Planned)
	}
	p.add("%s<td>", r.Sweep())
	for _, n := range findings {
		p.add(`<a href="#finding-%d">%d</a>`, n, n)
	}
}

func (p *page) addEntry(number int, e Entry) {
	p.add(`<tr id="finding-%d"><td class="short">%d`, number, number)
	if e.Known {
		p.add(`<td class="short">%s`, e.State())
	} else {
		p.add(`<td class="short bad">%s`, e.State())
	}
	p.add("<td>%s", e.Title())
	for _, comment := range e.Comments {
		p.add(`<div class="quiet">%s</div>`, comment)
	}
	p.add("<td>")
	p.addList(e.Details())
	p.add(`<td class="short">`)
	if e.Page != "" {
		p.add(`<a href="%s">Timeline</a> · <a href="%s#screen=events">All events</a>`, e.Page, e.Page)
	}
}

func (p *page) addList(items []string) {
	p.add("<ul>")
	for _, item := range items {
		p.add("<li>%s", item)
	}
	p.add("</ul>")
}
