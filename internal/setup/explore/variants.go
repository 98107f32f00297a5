package explore

// This file makes the requests that one form of a route may stand for.

import (
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A variant is a request for a route.
type variant struct {
	Request
	// isGuess says that its path has a value that may well be no id. Its refusal says nothing about the route.
	isGuess bool
}

// variants returns the requests that a form of a lead may stand for: with the ids of new resources, and with usual ids.
func (e *explorer) variants(l *lead, form Route, server string) []variant {
	e.makeSecondResources(strings.Join(form.Paths, " ") + form.Body)
	var likely, lastResort []variant
	for _, body := range []string{e.withOwnID(e.fillBody(form.Body, nil)), form.Body} {
		for i, path := range form.Paths {
			r := Request{Server: server, Secrets: form.Secrets, pattern: path}
			if form.Source != Guessed {
				r.pattern = e.patternOf(form.Method, form.Paths[0])
			}
			hasRecordedID := form.Source != Guessed && i < len(form.Paths)-1
			targets := slices.Concat(
				e.targetsOf(server, form.Method, path, "1"), e.targetsOf(server, form.Method, path, SampleUUID))
			for _, t := range targets {
				r.Request = requests.Request{Method: form.Method, Target: t.path, Header: form.Header, Body: body}
				switch v := (variant{r, t.likelihood != named}); {
				case t.hasUsualID && hasRecordedID: // the recorded id is better than a usual one
				case t.likelihood >= unlikely:
					lastResort = append(lastResort, v)
				default:
					likely = append(likely, v)
				}
			}
		}
		lastResort = append(lastResort, e.withNewIDs(form, server, body)...)
	}
	return distinctVariants(e.apartFromOthers(l, form, append(likely, lastResort...)))
}

// withNewIDs returns variants for a given path whose ids don't look like any, as in /posts/hello. Only the route that
// the path belongs to shows where they are.
func (e *explorer) withNewIDs(form Route, server, body string) (all []variant) {
	given := form.Paths[0]
	if form.Source < Recorded || requests.Needs(given) != nil {
		return nil
	}
	pattern := e.patternOf(form.Method, given)
	query := strings.TrimPrefix(given, withoutQuery(given))
	for _, t := range e.targetsOf(server, form.Method, withoutQuery(pattern), "") {
		if !t.hasUsualID && t.likelihood < unlikely {
			r := Request{Server: server, Secrets: form.Secrets, pattern: pattern}
			r.Request = requests.Request{Method: form.Method, Target: t.path + query, Header: form.Header, Body: body}
			all = append(all, variant{r, true})
		}
	}
	return all
}

func distinctVariants(all []variant) (once []variant) {
	for _, v := range all {
		if !slices.ContainsFunc(once, func(o variant) bool { return isSameRequest(o.Request, v.Request) }) {
			once = append(once, v)
		}
	}
	return once
}

// isSameRequest reports whether two requests differ at most in their names.
func isSameRequest(a, b Request) bool {
	a.Name = b.Name
	return a.Server == b.Server && a.String() == b.String()
}

// apartFromOthers keeps new ids from making two of the user's requests the same, such as orders for the products 17 and
// 18. A variant that another lead has taken comes last, and a variant for a second product takes its place.
func (e *explorer) apartFromOthers(l *lead, form Route, all []variant) []variant {
	if l.Source < Recorded {
		return all
	}
	var free, taken []variant
	for _, v := range all {
		i := slices.IndexFunc(e.leads, func(other *lead) bool {
			hasOtherIDs := other.Body != l.Body || !slices.Equal(other.Paths, l.Paths)
			hasTakenIt := other.best.Accepted() && isSameRequest(other.best, v.Request)
			return other.Source >= Recorded && hasOtherIDs && hasTakenIt
		})
		if i < 0 {
			free = append(free, v)
			continue
		}
		taken = append(taken, v)
		second := v
		if names := requests.Needs(v.Target); e.leads[i].Body == l.Body && names != nil {
			second.Target = e.withSecondResource(v.Target, names[len(names)-1])
		} else {
			shared := idField.FindAllString(e.leads[i].Body, -1)
			second.Body = e.fillBody(form.Body, func(field string) bool { return !slices.Contains(shared, field) })
		}
		if !isSameRequest(second.Request, v.Request) {
			free = append(free, second)
		}
	}
	return append(free, taken...)
}

// withSecondResource returns text with references to a second resource of a producer, if there can be one.
func (e *explorer) withSecondResource(text, producer string) string {
	e.makeSecondResources("${" + producer + "2}")
	if _, exists := e.answers[producer+"2"]; !exists {
		return text
	}
	first := "${" + producer
	return strings.NewReplacer(first+".", first+"2.", first+"}", first+"2}").Replace(text)
}

// adapted returns other forms of a refused request, in which its guards fit the world and not the recording.
func (e *explorer) adapted(r Request) (all []Request) {
	if r.Status < http.StatusBadRequest || r.Status == http.StatusUnauthorized || r.Status == http.StatusNotFound {
		return nil
	}
	forms := [][]string{r.Header}
	if header := e.withCurrentTag(r); header != nil {
		forms = append(forms, header)
	}
	for _, header := range forms {
		if own := withOwnOrigin(header, r.Server); own != nil {
			forms = append(forms, own)
		}
	}
	for _, header := range forms[1:] {
		r.Header = header
		all = append(all, r)
	}
	return all
}

// withCurrentTag returns the headers of r with an If-Match that refers to the ETag of its resource, or nil.
func (e *explorer) withCurrentTag(r Request) []string {
	i := slices.IndexFunc(r.Header, func(line string) bool { return strings.HasPrefix(line, "If-Match:") })
	names := requests.Needs(r.Target)
	if i < 0 || names == nil || requests.Needs(r.Header[i]) != nil {
		return nil
	}
	tag := e.reference(names[len(names)-1], "ETag")
	if tag == "" {
		return nil
	}
	header := slices.Clone(r.Header)
	header[i] = "If-Match: " + tag
	return header
}

// withOwnOrigin returns header as a page of server would send it, or nil if it has neither an Origin nor a Referer.
func withOwnOrigin(header []string, server string) (own []string) {
	hasOrigin := false
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		page, err := url.Parse(value)
		switch {
		case name == "Host":
			continue
		case (name == "Origin" || name == "Referer") && err == nil && page.Host != "":
			hasOrigin = true
			_, path, _ := strings.Cut(value, page.Host)
			line = name + ": " + server + path
		}
		own = append(own, line)
	}
	if !hasOrigin {
		return nil
	}
	return own
}
