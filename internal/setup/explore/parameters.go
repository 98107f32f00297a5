package explore

// This file finds values for the parameters of a path in earlier responses. Names and forms only put the values in
// order, and the server decides which one is right.

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// A likelihood says why a value may be the one for a parameter. The lower it is, the sooner the value is tried.
type likelihood int

const (
	named       likelihood = iota // its field has the parameter's name, or else is called id
	located                       // it has the parameter's place in a URL, such as the Location
	namedLikeID                   // such as ticket_id or slug
	generated                     // it has a digit
	// Values from here on are tried only after the usual or the recorded ids.
	unlikely
	unrelated // it comes from a request for another path
)

// A candidate is a value of a response that may fill a parameter.
type candidate struct {
	reference string // such as ${orders.ticket_id}
	value     string
	likelihood
}

// These limits keep the requests for a route few, and the search through a large response short.
const maxCandidates, maxTargets, maxFields = 8, 16, 200

var (
	idLikeName = regexp.MustCompile(`(?i)(id|key|slug|code|ref|reference|number|no|token|handle|hash|name)$`)
	// notAnID matches an empty or a long text, a sentence, a URL, or a time.
	notAnID   = regexp.MustCompile(`^$|.{200}|\s.*\s|^/|://|^\d{4}-\d\d-\d\dT`)
	plainKey  = regexp.MustCompile(`^[\w-]+$`)
	separator = strings.NewReplacer("_", "", "-", "")
)

// A target is a path whose parameters are filled. It is as likely as the least likely of its values.
type target struct {
	path string
	likelihood
	hasUsualID bool
}

// targetsOf returns the ways to fill the parameters of path, the likeliest first. A parameter gets usual unless a
// response has a field with its name.
func (e *explorer) targetsOf(server, method, path, usual string) []target {
	all := []target{{}}
	end := 0
	for _, at := range braces.FindAllStringSubmatchIndex(path, -1) {
		if path[at[0]] == '$' {
			continue
		}
		candidates := e.candidatesFor(server, method, path[:at[0]], path[at[2]:at[3]])
		hasNamed := slices.ContainsFunc(candidates, func(c candidate) bool { return c.likelihood == named })
		var longer []target
		for _, t := range all {
			t.path += path[end:at[0]]
			for _, c := range candidates {
				longer = append(longer, target{t.path + c.reference, max(t.likelihood, c.likelihood), t.hasUsualID})
			}
			if !hasNamed {
				longer = append(longer, target{t.path + usual, t.likelihood, true})
			}
		}
		all = nil
		for i, t := range longer {
			if i < maxTargets || t.likelihood == named { // only one target has no guess
				all = append(all, t)
			}
		}
		end = at[1]
	}
	for i := range all {
		all[i].path += path[end:]
	}
	return all
}

// candidatesFor returns the values for the parameter that follows prefix, as POST /orders has them for /orders/{id}.
// If prefix has no producer, the values come from the producers of other paths.
func (e *explorer) candidatesFor(server, method, prefix, parameter string) []candidate {
	var own, others []candidate
	for _, producer := range e.producers {
		if producer.Server != server {
			continue
		}
		found := e.candidatesIn(producer, prefix, parameter)
		if shapeOf(producer.pattern) == shapeOf(prefix) {
			if len(own) == 0 || own[0].likelihood != named {
				own = withBestProducer(own, found)
			}
			continue
		}
		for _, c := range found {
			hasSameName := c.likelihood == named && !strings.EqualFold(lastKey(c.reference), "id")
			switch {
			case hasSameName, c.likelihood == located:
				c.likelihood = located
			case c.likelihood < unlikely && method == http.MethodGet: // a wrong guess does no harm
				c.likelihood = unrelated
			default:
				continue
			}
			others = append(others, c)
		}
	}
	if len(own) == 0 {
		own = sortedCandidates(others)
	}
	// A value that has filled this parameter in an accepted request is the best.
	isProven := func(c candidate) bool {
		return slices.ContainsFunc(e.producers, func(producer Request) bool {
			before, _, found := strings.Cut(producer.Target, c.reference)
			return found && shapeOf(before) == shapeOf(prefix)
		})
	}
	if i := slices.IndexFunc(own, isProven); i > 0 {
		proven := own[i]
		own = slices.Insert(slices.Delete(own, i, i+1), 0, proven)
	}
	return own[:min(len(own), maxCandidates)]
}

// withBestProducer returns the candidates of the earlier producer, unless the later producer has a likelier one.
func withBestProducer(earlier, later []candidate) []candidate {
	if len(earlier) == 0 || len(later) > 0 && later[0].likelihood < earlier[0].likelihood {
		return later
	}
	return earlier
}

// lastKey returns "id" for "${orders.id}".
func lastKey(reference string) string {
	return strings.TrimSuffix(reference[strings.LastIndexByte(reference, '.')+1:], "}")
}

// sortedCandidates puts the likeliest first, and keeps only one for each value.
func sortedCandidates(all []candidate) (distinct []candidate) {
	slices.SortStableFunc(all, func(a, b candidate) int { return int(a.likelihood - b.likelihood) })
	seen := make(map[string]bool)
	for _, c := range all {
		if !seen[c.value] {
			seen[c.value] = true
			distinct = append(distinct, c)
		}
	}
	return distinct
}

// candidatesIn returns the values of a producer's response, the likeliest first.
func (e *explorer) candidatesIn(producer Request, prefix, parameter string) (all []candidate) {
	answer := e.answers[producer.Name]
	add := func(field string, l likelihood) {
		reference := "${" + strings.TrimSuffix(producer.Name+"."+field, ".") + "}"
		value, ok := answer.Field(field)
		if ok && requests.Needs(reference) != nil && (l == named || !notAnID.MatchString(value)) {
			all = append(all, candidate{reference, value, l})
		}
	}
	if parameter != "" {
		add(parameter, named)
	}
	if all == nil {
		add("id", named)
	}
	for _, field := range append([]string{"Location", "Content-Location"}, fieldsOf(answer, producer.text)...) {
		value, _ := answer.Field(field)
		isURL := strings.HasSuffix(field, "Location") || strings.HasPrefix(value, "/") || strings.Contains(value, "://")
		switch {
		case isURL && field != "":
			number, l := segmentFor(value, prefix)
			add(fmt.Sprint(field, ".", number), l)
		case field != "" && strings.EqualFold(separator.Replace(field), separator.Replace(parameter)):
			add(field, located)
		case idLikeName.MatchString(field):
			add(field, namedLikeID)
		case strings.ContainsAny(value, "0123456789"):
			add(field, generated)
		default:
			add(field, unlikely)
		}
	}
	return sortedCandidates(all)
}

// segmentFor returns the number of the segment of a URL that follows prefix, or else of its last segment.
func segmentFor(address, prefix string) (number int, _ likelihood) {
	segments := requests.Segments(address)
	before := strings.FieldsFunc(shapeOf(prefix), func(c rune) bool { return c == '/' })
	if len(segments) > len(before) && slices.EqualFunc(before, segments[:len(before)], fitsSegment) {
		if len(before) > 0 || len(segments) == 1 {
			return len(before) + 1, located
		}
	}
	return len(segments), namedLikeID
}

// fieldsOf returns a path for each text and number in a response's body, the outermost first. A path is only the
// field's name if that is enough. A body that is a single value has the path "".
func fieldsOf(answer requests.Answer, body string) (paths []string) {
	type field struct {
		path, name string
		value      any
	}
	var root any
	decoder := json.NewDecoder(strings.NewReader(body))
	decoder.UseNumber()
	if !json.Valid([]byte(body)) || decoder.Decode(&root) != nil {
		return []string{""}
	}
	for queue := []field{{value: root}}; len(queue) > 0 && len(paths) < maxFields; queue = queue[1:] {
		f := queue[0]
		switch value := f.value.(type) {
		case []any:
			if len(value) > 0 { // without an index, a reference finds the first item
				queue = append(queue, field{f.path, f.name, value[0]})
			}
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(value)) {
				if plainKey.MatchString(key) {
					queue = append(queue, field{strings.TrimPrefix(f.path+"."+key, "."), key, value[key]})
				}
			}
		case string, json.Number:
			if byName, _ := answer.Field(f.name); byName == fmt.Sprint(value) {
				f.path = f.name
			}
			paths = append(paths, f.path)
		}
	}
	return paths
}
