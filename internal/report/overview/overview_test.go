package overview

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

const markup = "<img src=x onerror=a()> | [a](b)\n```\n# c"

func hostile() *Test {
	finding := plan.Anomaly{Kind: "lost effect", Request: markup}.
		Adding(plan.Difference{How: plan.Missing, Where: markup})
	return &Test{
		Package: markup, Name: markup, Failed: true, Notes: []string{markup}, Directory: markup,
		Rows:    []Row{{Subject: results.Subject{Name: markup, Writes: []string{markup}}, Ran: 3, Planned: 8}},
		Entries: []Entry{{Anomaly: finding, Page: "finding-1.html", Report: markup, Comments: []string{markup}}},
	}
}

func TestTextStaysTextOnThePage(t *testing.T) {
	var page strings.Builder
	if err := hostile().WritePage(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"failed with 1 new finding", "3 of at least 8 worlds", `href="finding-1.html"`, "&lt;img",
	} {
		if !strings.Contains(page.String(), want) || strings.Contains(page.String(), "<img") {
			t.Fatalf("the page lacks %q, or has an image:\n%s", want, &page)
		}
	}
}

func TestTextStaysTextInMarkdown(t *testing.T) {
	text := string(hostile().Markdown(1 << 20))
	for i, part := range strings.Split(text, "\n````\n") {
		tables, _, _ := strings.Cut(part, "<details>") // Markdown has no effect in the HTML that follows
		hasMarkup := strings.Contains(part, "<img") || strings.Contains(tables, " [a](b)") ||
			strings.Contains(part, "\n# c")
		if isCode := i%2 == 1; hasMarkup != isCode {
			t.Errorf("part %d of the summary is\n%s", i, part)
		}
	}
	short := hostile().Markdown(len(text) - 1)
	if len(short) >= len(text) || !strings.Contains(string(short), "left out") {
		t.Errorf("with less room the summary is\n%s", short)
	}
}
