package provider

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
)

// Prepare has the API record its requests from now on.
func (a *API) Prepare(func() int) error {
	a.locked(func() { a.Records = true })
	return nil
}

// note adds a call to the journal, and relates it to the earlier ones with its idempotency key.
func (a *API) note(c *Call) {
	a.mu.Lock()
	defer a.mu.Unlock()
	c.number = len(a.journal)
	if c.key != "" && !c.onlyReads {
		for _, earlier := range a.journal {
			isSameTarget := earlier.table == c.table && earlier.request.URL.Path == c.request.URL.Path
			if earlier.key != c.key || !isSameTarget || earlier.operation != c.operation || !earlier.hasEffect() {
				continue
			}
			c.reusesKey = !c.keyIsMessageID && !slices.Equal(earlier.fields, c.fields)
			if !c.reusesKey {
				c.original, c.number = earlier, earlier.number
				break
			}
		}
	}
	a.journal = append(a.journal, c)
}

// accepted returns the calls that were not refused, apart from the repeats of an idempotency key.
func (a *API) accepted() (calls []*Call) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range a.journal {
		isRepeat := c.original != nil && !c.original.refused // a handler may refuse it after the repeat has come
		if !c.refused && !isRepeat {
			calls = append(calls, c)
		}
	}
	return calls
}

// effects returns the accepted calls that do more than read.
func (a *API) effects() []*Call {
	return slices.DeleteFunc(a.accepted(), func(c *Call) bool { return c.onlyReads })
}

// Read returns a table for each route, with a row for each call that has had an effect. It leaves
// out the PUT and DELETE requests that later ones have superseded.
func (a *API) Read() (s state.State, _ error) {
	calls := a.effects()
	fates := fatesOf(calls)
	overwritten := overwrittenAmong(calls)
	repeats := a.repeats()
	for _, c := range calls {
		if !fates[c].isCompared() {
			continue
		}
		row := slices.Concat(c.fields, c.ids)
		if overwritten[c] || fates[c] == maybeOverwritten {
			row = row.With("(overwritten)", "true")
		}
		t := s.Table(state.Table{Name: c.table, Sent: true})
		t.Rows = append(t.Rows, row)
		for _, sent := range append(repeats[c], c) {
			noteHeaders(t, row, sent)
		}
	}
	return s, nil
}

// Requests returns a copy of each accepted request. A repeat of an idempotency key is left out.
func (a *API) Requests() (all []*http.Request) {
	for _, c := range a.accepted() {
		r := c.request.Clone(context.Background())
		r.Body = io.NopCloser(bytes.NewReader(c.body))
		all = append(all, r)
	}
	return all
}

// Usage implements control.OutsideAPI.
func (a *API) Usage() (usage control.APIUsage) {
	fates := fatesOf(a.effects())
	for _, c := range a.accepted() {
		usage.IsCalled = true
		if c.LoginEndpoint() == Discovery || usage.LoginURL == "" && c.revealsLoginProvider() {
			usage.LoginURL = c.url()
		}
		if c.assumed {
			usage.AssumedReads = appendNew(usage.AssumedReads, c.table)
		}
		if fates[c] == assumedSuperseded {
			put := http.MethodPut + strings.TrimPrefix(c.table, c.request.Method) // it may have replaced a DELETE
			usage.AssumedReplacements = appendNew(usage.AssumedReplacements, put)
		}
		if c.update == undeclared {
			usage.UndeclaredUpdates = appendNew(usage.UndeclaredUpdates, c.table)
		}
	}
	a.addUnknownRoutes(&usage)
	return usage
}

// addUnknownRoutes adds the routes for which the API has had neither a sample nor a handler.
func (a *API) addUnknownRoutes(usage *control.APIUsage) {
	var calls []*Call
	a.locked(func() { calls = slices.Clone(a.journal) })
	for _, c := range calls {
		if c.login != nil {
			continue
		}
		route := c.request.Method + " " + generalPath(c.request.URL.Path)
		switch a.sampleFor(c) {
		case notFoundSample:
			usage.IsCalled = true
			usage.NotFound = appendNew(usage.NotFound, route)
		case emptySample:
			usage.EmptyResponses = appendNew(usage.EmptyResponses, route)
			if c.onlyReads {
				usage.EmptyReads = appendNew(usage.EmptyReads, route)
			}
		}
	}
}

func appendNew(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// url returns where a call was sent, without its query.
func (c *Call) url() string {
	if c.isEncrypted {
		return "https://" + c.request.Host + c.request.URL.Path
	}
	return "http://" + c.request.Host + c.request.URL.Path
}
