// Package viewer makes of recorded runs one HTML page that shows them: self-contained, so that it
// opens from a disk, offline.
//
// The page is written as plain ES modules, in the folder page, which are joined into one script.
// The runs stand in it as the compressed columns of package trace, in base64, which holds nothing
// that HTML could take for a tag; the page unpacks them. Its content security policy lets no other
// script run and nothing be loaded, and the page sets what comes from a run as text only.
//
// All screens are drawn from one state, which is the fragment of the address (page/address.js). Keys, clicks and the
// browser's history only change that state (page/app.js). Events get their words here, from package story, so that
// they read the same on each screen and in the terminal.
package viewer

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"io/fs"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/follow"
	"github.com/terrella-go/terrella/internal/report/explain/story"
	"github.com/terrella-go/terrella/internal/world/trace"
)

//go:embed page
var files embed.FS

// modules are the page's scripts, each after those that it imports.
var modules = []string{
	"dom.js", "model.js", "contents.js", "address.js", "layout.js", "causality.js", "text.js", "query.js", "svg.js",
	"surface.js", "marks.js", "draw.js", "view.js", "diff.js", "panel.js", "table.js", "events.js", "rows.js",
	"interleaving.js", "chain.js", "paths.js", "diagram.js", "requests.js", "story.js", "sequence.js", "steps.js",
	"header.js", "keys.js", "app.js",
}

// A Named is a run with the name under which the page shows it.
type Named struct {
	Name string
	Run  *trace.Run
	// Followed is the trail that the page opens on. If it is nil, the story of the run decides.
	Followed *follow.Trail
}

// Write writes the page that shows one run, or two side by side.
func Write(to io.Writer, runs ...Named) error { return Page{Runs: runs, Both: true}.Write(to) }

// A Page is what one file shows.
type Page struct {
	Runs []Named // one or two
	// Both shows two runs side by side from the beginning. Else the first is shown, and the second
	// a key away.
	Both bool
	// Overview is the relative address of the page that lists this one, or is empty.
	Overview string
}

// Write writes the page.
func (p Page) Write(to io.Writer) error {
	runs := p.Runs
	if len(runs) == 0 || len(runs) > 2 {
		return fmt.Errorf("viewer: %d runs; a page shows one or two", len(runs))
	}
	script, err := joinModules()
	if err != nil {
		return err
	}
	style, err := files.ReadFile("page/style.css")
	if err != nil {
		return err
	}
	sequence, err := files.ReadFile("page/sequence.css")
	if err != nil {
		return err
	}
	style = append(style, sequence...)
	page, err := files.ReadFile("page/page.html")
	if err != nil {
		return err
	}
	shown, histories := p.read()
	summaries, err := json.Marshal(shown)
	if err != nil {
		return err
	}
	policy := fmt.Sprintf("default-src 'none'; script-src '%s'; style-src '%s'; img-src data: blob:; "+
		"base-uri 'none'; form-action 'none'", digest(script), digest(style))
	parts := map[string]func(io.Writer) error{
		"Policy":   text(policy),
		"Title":    text(html.EscapeString(cmp.Or(runs[0].Run.Test, "Terrella"))),
		"Contents": text(base64.StdEncoding.EncodeToString(summaries)),
		"Style":    text(string(style)),
		"Script":   text(string(script)),
		"Index":    func(to io.Writer) error { return writeIndex(to, runs[0].Run) },
		"Runs":     func(to io.Writer) error { return writeRuns(to, runs, histories) },
	}
	for len(page) > 0 {
		before, rest, found := bytes.Cut(page, []byte("{{."))
		if _, err := to.Write(before); err != nil {
			return err
		}
		if !found {
			return nil
		}
		name, behind, _ := bytes.Cut(rest, []byte("}}"))
		if err := parts[string(name)](to); err != nil {
			return err
		}
		page = behind
	}
	return nil
}

// read returns the contents of the page, and the history of each run.
func (p Page) read() (c contents, histories []*action.History) {
	c = contents{Asked: p.Runs[0].Followed, Both: p.Both && len(p.Runs) > 1, Overview: p.Overview}
	if !c.Both {
		c.Story = story.Kept(p.Runs[0].Run)
	}
	told := c.Story
	for _, r := range p.Runs {
		h := action.Of(r.Run)
		histories = append(histories, h)
		c.Runs = append(c.Runs, summarize(r.Name, h, told))
		told = nil // it is the story of the first run
	}
	return c, histories
}

func text(s string) func(io.Writer) error {
	return func(to io.Writer) error {
		_, err := io.WriteString(to, s)
		return err
	}
}

func writeRuns(to io.Writer, runs []Named, histories []*action.History) error {
	for i, r := range runs {
		attribute := fmt.Sprintf(`data-run="%s"`, html.EscapeString(r.Name))
		if err := writeData(to, attribute, withWords(histories[i]).Columns); err != nil {
			return err
		}
	}
	return nil
}

// writeIndex writes the index in which the page finds the path of any value, as JSON that is packed by gzip.
func writeIndex(to io.Writer, run *trace.Run) error {
	return writeData(to, `id="carriers"`, func(to io.Writer) error {
		packed := gzip.NewWriter(to)
		return errors.Join(json.NewEncoder(packed).Encode(indexOf(run)), packed.Close())
	})
}

// writeData writes an element that holds data in base64.
func writeData(to io.Writer, attribute string, write func(io.Writer) error) error {
	if _, err := fmt.Fprintf(to, `<script type="application/octet-stream" %s>`, attribute); err != nil {
		return err
	}
	encoder := base64.NewEncoder(base64.StdEncoding, to)
	if err := errors.Join(write(encoder), encoder.Close()); err != nil {
		return err
	}
	_, err := io.WriteString(to, "</script>\n")
	return err
}

// digest names a script or style in a content security policy.
func digest(b []byte) string {
	sum := sha256.Sum256(b)
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}

var (
	importLine = regexp.MustCompile(`(?m)^import \{[^}]*\} from "\./([a-z]+\.js)";\n`)
	exportWord = regexp.MustCompile(`(?m)^export (class|function|const|async function) `)
)

// joinModules makes one module of all: names at their top level are different, and each stands
// after what it needs.
func joinModules() ([]byte, error) {
	var b bytes.Buffer
	done := make(map[string]bool)
	for _, name := range modules {
		source, err := fs.ReadFile(files, "page/"+name)
		if err != nil {
			return nil, err
		}
		for _, m := range importLine.FindAllSubmatch(source, -1) {
			if !done[string(m[1])] {
				return nil, fmt.Errorf("viewer: %s imports %s, which does not stand before it", name, m[1])
			}
		}
		done[name] = true
		fmt.Fprintf(&b, "// %s\n", name)
		b.Write(exportWord.ReplaceAll(importLine.ReplaceAll(source, nil), []byte("$1 ")))
	}
	if i := strings.Index(b.String(), "</script"); i >= 0 {
		return nil, fmt.Errorf("viewer: the script would end its element at byte %d", i)
	}
	return b.Bytes(), nil
}
