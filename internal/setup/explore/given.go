package explore

// This file says what the test lacks of the requests that the user has given.

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
)

// isInTest reports whether the test sends the request of a lead, among its requests or in its setup.
func (c *chooser) isInTest(l *lead, f *Findings) bool {
	r := l.result()
	isOwn := func(o Request) bool {
		if o.order != 0 {
			return o.order == r.order
		}
		isSameLead := o.Source == l.Source && o.File == l.File && o.Line == l.Line
		if l.Method == http.MethodGet { // a file may have all its requests on one line
			return isSameLead && isSameRequest(o, r)
		}
		return isSameLead && o.Method == l.Method && (r.Method == "" || o.route() == r.route())
	}
	isSent := func(o Request) bool { return isOwn(o) && o.Works() }
	return slices.ContainsFunc(f.Requests, isSent) ||
		slices.ContainsFunc(f.Setup, func(s Step) bool { return isOwn(s.Request) })
}

// whyOmitted returns the reason for which the test lacks the request of a lead, whose row is given.
func (c *chooser) whyOmitted(l *lead, row Row, f *Findings) string {
	r := l.result()
	switch {
	case row.Outcome == Untried:
		return "there are too many routes to try it"
	case row.Outcome == NotServed:
		return "no program has its route, or it needs an id that init lacks"
	case row.Outcome == Refused:
		return "it is refused: " + row.Message
	case row.Outcome == InSetup:
		return "the setup has another request for its route"
	case row.Message != "":
		return row.Message
	case slices.ContainsFunc(f.Requests, func(o Request) bool { return isSameRequest(o, r) }):
		return "with new ids or a new account, it is the same as another request of the test"
	case c.session.onlyLogsIn(r), !r.Writes() && r.Method != http.MethodGet:
		return "it only logs in"
	case !f.ChecksData, c.lacksRoom[r.order]:
		return "the test has no room for more requests; give it by --try to add it"
	case r.Method == http.MethodGet:
		return "the test takes only a few of the GET requests whose results its writes change"
	}
	return "it changes nothing that Terrella can compare"
}

// droppedHeaders returns the names of the headers that some form of route has, and that sent lacks. Credential is the
// header that the test's client adds to each request. It is expected to replace a recorded one, but not an answer's.
func droppedHeaders(route Route, sent Request, credential string) (names []string) {
	has := make(map[string]bool)
	has[headerName(credential)] = route.Source == Recorded
	for _, line := range sent.Header {
		has[headerName(line)] = true
	}
	for _, form := range append([]Route{route}, route.Fallbacks...) {
		for _, line := range form.Header {
			if name := headerName(line); !has[name] && line != credential {
				has[name] = true
				names = append(names, name)
			}
		}
	}
	return names
}

func headerName(line string) string {
	name, _, _ := strings.Cut(line, ":")
	return name
}

// addGiven completes the row of a lead that the user has given, and adds it to the table's lists of such rows.
func (c *chooser) addGiven(t *Table, l *lead, row Row, f *Findings) {
	row.IsInTest = c.isInTest(l, f)
	if row.IsInTest {
		credential := c.session.header
		if credential == "" && c.session.steps != nil {
			credential = "Cookie:" // the client has its own cookies
		}
		row.DroppedHeaders = droppedHeaders(l.Route, row.Request, credential)
	} else {
		row.WhyOmitted = c.whyOmitted(l, row, f)
	}
	if l.Source == Answer {
		t.Answers = append(t.Answers, row)
		return
	}
	if row.Request.Method == "" || !row.IsInTest && row.Outcome == InSetup {
		row.Request = Request{Source: l.Source, File: l.File, Line: l.Line}
		row.Request.Method = l.Method
	}
	row.Request.Target = cmp.Or(row.Request.Target, l.Paths[0])
	t.Recorded = append(t.Recorded, row)
}
