package explore

// This file gives requests the ids that earlier answers have had.

import (
	"cmp"
	"fmt"
	"net/http"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// SampleUUID stands for an id that is not known.
const SampleUUID = "00000000-0000-4000-8000-000000000001"

var (
	// idField matches a field such as "buyer_id": 1 in JSON, unless it has a reference.
	idField   = regexp.MustCompile(`"(\w+?)_?(?i:id)":\s*(?:"[^"{]*"|\d+)`)
	notInName = regexp.MustCompile(`^[^A-Za-z]+|\W`)
)

// giveName lets later requests refer to the response of an accepted one. Without a name from the user, only a POST
// gets one. Such a request is called a producer, since it may have created a resource.
func (e *explorer) giveName(r *Request, name string) {
	if slices.ContainsFunc(e.opening, func(s Step) bool { return s.Name == name }) {
		name = "" // it stays that of the opening
	}
	if name == "" && r.Method != http.MethodPost {
		return
	}
	usual := notInName.ReplaceAllString(cmp.Or(Mutation(r.Body), kindOf(*r)), "")
	r.Name = cmp.Or(name, e.freeName(cmp.Or(usual, "thing")))
	if r.order == 0 {
		r.order = e.addToLog(Step{Request: *r})
	}
	e.answers[r.Name] = r.answer
	e.log[r.order-1].Name = r.Name
	e.graph.Name(r.order-1, r.Name)
	e.producers = append(e.producers, *r)
	// The id in the response to a dry run is the last resort.
	slices.SortStableFunc(e.producers, func(a, b Request) int {
		return min(b.Changes.places(), 1) - min(a.Changes.places(), 1)
	})
}

func (e *explorer) freeName(base string) string {
	name := base
	for i := 2; ; i++ {
		_, taken := e.answers[name]
		if !taken && name != loginName && !slices.ContainsFunc(e.Routes, func(r Route) bool { return r.Name == name }) {
			return name
		}
		name = fmt.Sprint(base, i)
	}
}

// kindOf returns the last part of a producer's path, such as "orders", or the resource that its mutation names.
func kindOf(producer Request) string {
	return cmp.Or(resourceOf(Mutation(producer.Body)), path.Base(shapeOf(producer.pattern)))
}

// makeSecondResources sends a producer such as accounts once more if a text refers to accounts2.
func (e *explorer) makeSecondResources(text string) {
	for _, name := range requests.Needs(text) {
		i := slices.IndexFunc(e.producers, func(m Request) bool { return m.Name+"2" == name })
		if _, exists := e.answers[name]; exists || i < 0 || e.producers[i].onlyReads() {
			continue
		}
		again := e.producers[i]
		again.Name, again.Changes = "", Changes{}
		e.send(&again, e.newValue())
		if again.Accepted() {
			e.noteWrite(&again)
			e.giveName(&again, name)
		}
	}
}

// fillBody gives a field such as "from_account_id" the id of a resource from a path such as /accounts. A second field
// for that kind gets a second resource, since a transfer needs two accounts. So does each field for which wantsSecond
// holds, unless that is nil.
func (e *explorer) fillBody(body string, wantsSecond func(field string) bool) string {
	usedBy := make(map[string]string) // the first field that has got each resource
	return idField.ReplaceAllStringFunc(body, func(field string) string {
		key, _, _ := strings.Cut(field, ":")
		names := []string{strings.Trim(key, `"`), "id"}
		i := slices.IndexFunc(e.producers, func(m Request) bool {
			return produces(m, idField.FindStringSubmatch(field)[1]) && e.reference(m.Name, names...) != ""
		})
		if i < 0 {
			return field
		}
		producer := e.producers[i].Name
		value := e.reference(producer, names...)
		usedBy[producer] = cmp.Or(usedBy[producer], field)
		if usedBy[producer] != field || wantsSecond != nil && wantsSecond(field) {
			e.makeSecondResources("${" + producer + "2}")
			value = cmp.Or(e.reference(producer+"2", names...), value)
		}
		if strings.HasSuffix(field, `"`) {
			return key + `:"` + value + `"`
		}
		return key + ":" + value
	})
}

// produces reports whether a field refers to a producer's resources, as from_account does to POST /accounts.
func produces(producer Request, field string) bool {
	isKind := func(plural, singular string) bool {
		root, ok := strings.CutSuffix(strings.ToLower(kindOf(producer)), plural)
		return ok && root != "" && strings.HasSuffix(strings.ToLower(field), root+singular)
	}
	return isKind("", "") || isKind("s", "") || isKind("es", "") || isKind("ies", "y")
}

// reference returns one to the first of some fields that a named response has, or "".
func (e *explorer) reference(name string, fields ...string) string {
	for _, field := range fields {
		text := "${" + name + "." + field + "}"
		if _, ok := e.answers[name].Field(field); ok && field != "" && requests.Needs(text) != nil {
			return text
		}
	}
	return ""
}
