package firsttest

// This file says what the test lacks of the user's recordings.

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// A recordedRow is a recorded request that is not in the test as it was recorded. It is a type of --json.
type recordedRow struct {
	Request string `json:"request"`
	From    string `json:"from"`
	// LeftOut says why the test lacks the request. If it is "", the test lacks only some headers.
	LeftOut        string   `json:"left_out,omitempty"`
	DroppedHeaders []string `json:"dropped_headers,omitempty"`
}

func recordedRows(found []explore.Row) (all []recordedRow) {
	for _, row := range found {
		if row.IsInTest && row.DroppedHeaders == nil {
			continue
		}
		r := row.Request
		r.Header = nil
		all = append(all, recordedRow{
			Request: shownRequest(r), From: originOf(r),
			LeftOut: mask(row.WhyOmitted), DroppedHeaders: row.DroppedHeaders,
		})
	}
	return all
}

// showRecorded names each such request, below a heading with the reason.
func (t *requestTable) showRecorded(to io.Writer) {
	const maxRequestLen, maxReasonLen = 70, 160
	var headings []string
	names := make(map[string][]string)
	for _, row := range t.Recorded {
		heading := "Recorded, but left out, because " + source.Shorten(row.LeftOut, maxReasonLen, 0)
		if row.LeftOut == "" {
			heading = "Recorded, but sent without the " + describeHeaders(row.DroppedHeaders)
		}
		if !slices.Contains(headings, heading) {
			headings = append(headings, heading)
		}
		request := source.Shorten(strings.Join(strings.Fields(row.Request), " "), maxRequestLen, 0)
		names[heading] = append(names[heading], fmt.Sprintf("%s (%s)", request, row.From))
	}
	for _, heading := range headings {
		printParagraphs(to, heading+":")
		for _, name := range names[heading] {
			fmt.Fprintln(to, "  "+outside.Line(name))
		}
	}
}

// describeHeaders returns a text such as "headers Cookie and If-Match".
func describeHeaders(names []string) string {
	if len(names) == 1 {
		return "header " + names[0]
	}
	return "headers " + source.List(names)
}
