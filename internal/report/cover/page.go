package cover

import (
	"fmt"
	"html"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// The page is put together by hand. Package html/template would keep the linker from dropping unused
// methods in each test binary.
const pageHead = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>What the worlds have covered</title>
<style>
:root { color-scheme: light dark; font: 14px/1.5 system-ui, sans-serif; }
body { max-width: 1100px; margin: 24px auto; padding: 0 16px; }
summary { cursor: pointer; padding: 4px 0; }
table { border-collapse: collapse; width: 100%; margin: 4px 0 16px; }
td { font: 12px/1.5 ui-monospace, monospace; white-space: pre-wrap; tab-size: 4; vertical-align: top; }
td:first-child { width: 3em; padding-right: 1em; text-align: right; color: gray; user-select: none; }
td p { font: 12px/1.5 system-ui, sans-serif; margin: 0 0 2px 2em; padding: 0 6px; border-left: 3px solid; }
.covered { background: #1d7a3c22; } .covered p, p.covered { border-color: #1d7a3c; }
.gap { background: #c42b2b22; } .gap p, p.gap { border-color: #c42b2b; }
</style>
<h1>What the worlds have covered</h1>
`

// A remark stands below a line of the source. A gap is something that was not covered.
type remark struct {
	text string
	gap  bool
}

// context is how many lines are shown before and after one that has a remark.
const context = 6

// writePage writes the source, with a remark at each site and each handler.
func (s *Set) writePage(to io.Writer) error {
	l, files := s.labelled(), make(map[string]map[int][]remark)
	note := func(at Place, r remark) {
		if files[at.File] == nil {
			files[at.File] = make(map[int][]remark)
		}
		files[at.File][at.Line] = append(files[at.File][at.Line], r)
	}
	for _, at := range l.Sites {
		note(at.Place, remark{fmt.Sprintf("The %s %s.", at.Name, at.Met()), at.Faults == nil})
	}
	for _, h := range l.Handlers {
		if h.Ran {
			note(h.Place, remark{"This error handler has run.", false})
		} else {
			note(h.Place, remark{"This error handler never ran.", true})
		}
	}
	var b strings.Builder
	b.WriteString(pageHead)
	lines := s.Summary("")
	if lines == nil {
		lines = []string{nothing}
	}
	for _, line := range lines {
		fmt.Fprintf(&b, "<p>%s%s.</p>\n", strings.ToUpper(line[:1]), html.EscapeString(line[1:]))
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if name != "" {
			writeFile(&b, name, s.source(name), files[name])
		}
	}
	if files[""] != nil {
		writeFile(&b, "Call sites of libraries", nil, files[""])
	}
	_, err := io.WriteString(to, b.String())
	return err
}

// source returns the lines of a Go file below the root, or nil. A set may come from a stranger, who
// must not get any other file into the page.
func (s *Set) source(name string) []string {
	const most = 16 << 20
	var root outside.Folders
	name = filepath.FromSlash(name)
	if filepath.Ext(name) != ".go" || !filepath.IsLocal(name) || root.Add(s.Root) != nil {
		return nil
	}
	data, err := root.ReadFile(filepath.Join(s.Root, name), most)
	if err != nil {
		return nil
	}
	return strings.Split(string(data), "\n")
}

// writeFile writes the lines of a file that have remarks, and those around them.
func writeFile(b *strings.Builder, name string, source []string, remarks map[int][]remark) {
	shown, gaps, all := make(map[int]bool), 0, 0
	for line, list := range remarks {
		shown[line] = true
		for near := max(line-context, 1); near-context <= line && near <= len(source); near++ {
			shown[near] = true
		}
		for _, r := range list {
			if all++; r.gap {
				gaps++
			}
		}
	}
	fmt.Fprintf(b, "<details%s><summary><b>%s</b>: %d of %d covered</summary><table>\n",
		map[bool]string{true: " open"}[gaps > 0], html.EscapeString(name), all-gaps, all)
	class := map[bool]string{false: "covered", true: "gap"}
	for i, line := range slices.Sorted(maps.Keys(shown)) {
		if i > 0 && !shown[line-1] {
			b.WriteString("<tr><td>⋯<td>\n")
		}
		number, text, row := "", "", ""
		if line > 0 {
			number = fmt.Sprint(line)
		}
		if line > 0 && line <= len(source) {
			text = source[line-1]
		}
		if list := remarks[line]; list != nil {
			row = class[slices.ContainsFunc(list, func(r remark) bool { return r.gap })]
		}
		fmt.Fprintf(b, `<tr class="%s"><td>%s<td>%s`, row, number, html.EscapeString(text))
		for _, r := range remarks[line] {
			fmt.Fprintf(b, `<p class="%s">%s</p>`, class[r.gap], html.EscapeString(r.text))
		}
		b.WriteString("</tr>\n")
	}
	b.WriteString("</table></details>\n")
}
