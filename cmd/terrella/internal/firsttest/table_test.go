package firsttest

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

func TestResultNamesTheDroppedHeadersOfAnAnswer(t *testing.T) {
	given, err := readAnswers("PUT /a\nConnection: close\nCookie: s=1")
	if err != nil {
		t.Fatal(err)
	}
	sent := explore.Request{Request: requests.Parse("PUT /a"), Status: 201}
	row := explore.Row{Request: sent, Outcome: explore.NoChange, IsInTest: true, DroppedHeaders: []string{"Cookie"}}
	got := triedRequest(given[0], row)
	if !got.Works || !strings.HasSuffix(got.Result, "without your headers Cookie and Connection") {
		t.Errorf("the result is %+v", got)
	}
}

func TestTableNamesTheRecordedRequestsThatTheTestLacks(t *testing.T) {
	order := func(product string, line int) explore.Request {
		return explore.Request{Request: requests.Parse("POST /orders " + product), File: "a.har", Line: line}
	}
	table := requestTable{Recorded: recordedRows([]explore.Row{
		{Request: order("mug", 1), IsInTest: true},
		{Request: order("pot", 2), WhyOmitted: "it is refused: 409 sold out"},
		{Request: order("pan", 3), IsInTest: true, DroppedHeaders: []string{"If-Match"}},
	})}
	var got strings.Builder
	table.showRecorded(&got)
	const want = `Recorded, but left out, because it is refused: 409 sold out:
  POST /orders pot (a.har)
Recorded, but sent without the header If-Match:
  POST /orders pan (a.har)
`
	if got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}
