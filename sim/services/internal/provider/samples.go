package provider

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A Sample is the response to the requests of a route. Its body may have the placeholders of package requests, and
// references such as ${request.amount}.
type Sample struct {
	Route  Route
	Status int
	Body   string
}

var (
	emptySample = &Sample{Status: http.StatusOK, Body: "{}"}
	// notFoundSample is for a path that a login provider does not know. With an empty success, a program would go on
	// without its keys or its user.
	notFoundSample = &Sample{
		Status: http.StatusNotFound,
		Body: `{"error": "not_found", "error_description": ` +
			`"Terrella's login provider does not know this path; give it a sample by services.Response"}`,
	}
	// tokenSample is a successful response of OAuth (RFC 6749, section 5.1).
	tokenSample = &Sample{
		Status: http.StatusOK, Body: `{"access_token": "sample-token", "token_type": "Bearer", "expires_in": 3600}`,
	}
)

// explicitSample returns the first of the test's samples for a call, or nil.
func (a *API) explicitSample(c *Call) *Sample {
	for i, s := range a.Samples {
		if _, ok := s.Route.match(c); ok {
			return &a.Samples[i]
		}
	}
	return nil
}

// sampleFor returns the response to a call, or nil if the handler responds.
func (a *API) sampleFor(c *Call) (s *Sample) {
	kernel.Aside(func() {
		s = a.explicitSample(c)
		switch {
		case s != nil || a.Handler != nil:
		case a.Login != nil && !c.managesProvider():
			s = notFoundSample
		case c.asksForToken():
			s = tokenSample
		default:
			s = emptySample
		}
	})
	return s
}

func (a *API) respond(w http.ResponseWriter, c *Call, s *Sample) {
	var body string
	var err error
	kernel.Aside(func() { body, err = a.fill(c, s) })
	if err != nil {
		refuse(w, http.StatusBadRequest, err.Error())
		return
	}
	if json.Valid([]byte(body)) {
		w.Header().Set("Content-Type", "application/json")
	}
	w.WriteHeader(s.Status)
	io.WriteString(w, body) // the client may have hung up
}

// fill returns the body of a sample for a call, and notes the fresh ids in it. These ids are long enough to be
// unmistakable, and differ from seed to seed as real ones would.
func (a *API) fill(c *Call, s *Sample) (string, error) {
	const lowest, spread = 200_000_000, 700_000_000
	number := strconv.Itoa(lowest + int(a.IDs.Uint64()%spread) + c.number)
	parameters, _ := s.Route.match(c)
	text := requests.WithValue(s.Body, "value-"+number)
	body, err := requests.Substitute(text, "request", func(path string) (string, bool) {
		if value, ok := parameters[path]; ok {
			return value, true
		}
		return c.fields.Value(path)
	})
	if err != nil {
		return "", fmt.Errorf("the sample response of the fake can't be filled: %w", err)
	}
	var ids state.Row
	for _, field := range (state.Row{}).With(state.IssuedColumn, body) {
		if strings.Contains(field.Value, number) {
			ids = append(ids, field)
		}
	}
	a.locked(func() { c.ids = ids })
	return body, nil
}
