package requests

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An Answer is one of a server to a request that it has accepted.
type Answer struct {
	header   http.Header
	redirect http.Header // may be nil
	body     any         // decoded from JSON, or else a string
	// Mail may be nil. It returns each mail that has been sent since the request, as its plain text and its HTML.
	Mail func() [][]string
}

// NewAnswer returns one with a header and a body.
func NewAnswer(header http.Header, body []byte) Answer {
	a, decoder := Answer{header: header}, json.NewDecoder(bytes.NewReader(body))
	if decoder.UseNumber(); !json.Valid(body) || decoder.Decode(&a.body) != nil {
		a.body = string(bytes.TrimSpace(body))
	}
	return a
}

// Field returns the text of a field, and reports whether there is one. The path "order.id" means the outermost field
// called id within the outermost one called order, so envelopes such as "data" need not be named. In "orders.1.id", the
// number picks the second item of a list. A header of the answer counts as a field too, and the path "" means the whole
// body.
func (a Answer) Field(path string) (string, bool) {
	v := a.body
	for key := range strings.FieldsFuncSeq(path, func(c rune) bool { return c == '.' }) {
		v = fieldOrItem(v, key)
	}
	switch v.(type) {
	case string, json.Number, bool:
		return fmt.Sprint(v), true
	}
	if value := cmp.Or(a.header.Get(path), a.redirect.Get(path)); value != "" {
		return value, true
	}
	return a.segment(path)
}

// Redirected returns the answer together with the headers of the redirect that has led to it.
func (a Answer) Redirected(j Journey) Answer {
	a.redirect = j.Header
	return a
}

// browserField returns a value that a browser would have after the response, if its body has no such field. It comes
// from an input of the page, a cookie or a mail.
func (a Answer) browserField(path string, cookie func(name string) (string, bool)) (string, bool) {
	if page, ok := a.body.(string); ok {
		if value, ok := formField(page, path); ok {
			return value, true
		}
	}
	if value, ok := cookie(strings.TrimPrefix(path, "cookie.")); ok {
		return value, true
	}
	if inMail, ok := strings.CutPrefix(path, "mail."); ok && a.Mail != nil {
		return a.awaitMail(inMail)
	}
	return "", false
}

// awaitMail returns a field of the first mail that has it. A worker may send that some time after the response.
func (a Answer) awaitMail(path string) (string, bool) {
	const patience, pause = 20 * time.Second, 250 * time.Millisecond
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(pause) {
		for _, mail := range a.Mail() {
			if value, ok := mailField(mail, path); ok {
				return value, true
			}
		}
	}
	return "", false
}

// fieldOrItem returns the outermost field with the name key, or else the item of a list with that index, or nil.
func fieldOrItem(v any, key string) any {
	if field := outermost(v, key); field != nil {
		return field
	}
	list, _ := v.([]any)
	if index, err := strconv.Atoi(key); err == nil && index >= 0 && index < len(list) {
		return list[index]
	}
	return nil
}

// outermost returns the value of the field with a name that is least deep in v, whatever its case, or nil.
func outermost(v any, name string) any {
	for next := []any{v}; len(next) > 0; next = next[1:] {
		switch v := next[0].(type) {
		case []any:
			next = append(next, v...)
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				if strings.EqualFold(key, name) && v[key] != nil {
					return v[key]
				}
				next = append(next, v[key])
			}
		}
	}
	return nil
}

// Paths returns those of all texts in the answer, for Field.
func (a Answer) Paths() (all []string) {
	var walk func(v any, path string)
	walk = func(v any, path string) {
		switch v := v.(type) {
		case string:
			all = append(all, strings.TrimPrefix(path, "."))
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				walk(v[key], path+"."+key)
			}
		}
	}
	walk(a.body, "")
	return append(all, slices.Sorted(maps.Keys(a.header))...)
}

// Answers has the latest answer to each request with a name.
type Answers map[string]Answer

// reference matches ${order.id}.
var reference = regexp.MustCompile(`\$\{([A-Za-z]\w*)((?:\.[\w-]+)*)\}`)

// Fill returns a request in which references have become the fields that they name. One to an unknown name stays as it
// is, since it may be the program's own text.
func (all Answers) Fill(r Request, cookie func(name string) (string, bool)) (_ Request, err error) {
	fill := func(text string, escape func(string) string) string {
		return referenceOrDollar.ReplaceAllStringFunc(text, func(whole string) string {
			if whole == Dollar {
				return "$"
			}
			m := reference.FindStringSubmatch(whole)
			answer, known := all[m[1]]
			if !known {
				return whole
			}
			path := strings.TrimPrefix(m[2], ".")
			value, ok := answer.Field(path)
			if !ok {
				value, ok = answer.browserField(path, cookie)
			}
			if !ok {
				err = errors.Join(err, fmt.Errorf("the answer to %s has no field for %s", m[1], whole))
			}
			return escape(value)
		})
	}
	inBody := inJSON
	r.Header = slices.Clone(r.Header)
	for i, line := range r.Header {
		if r.Header[i] = fill(line, func(s string) string { return s }); strings.Contains(line, FormType) {
			inBody = inURL
		}
	}
	if link := leadingLink(r.Target); link != "" {
		r.Target = fill(strings.TrimPrefix(link, "/"), asTarget) + fill(r.Target[len(link):], inURL)
	} else {
		r.Target = fill(r.Target, inURL)
	}
	r.Body = fill(r.Body, inBody)
	return r, err
}

// leadingLink returns the reference that stands for the beginning of a target, and not for a part of its path, or "".
func leadingLink(target string) string {
	first := target[:strings.IndexByte(target, '}')+1]
	isMailLink := strings.HasPrefix(first, "/${") && strings.Contains(first, ".mail.link")
	if isMailLink || strings.HasPrefix(first, "${") {
		return first
	}
	return ""
}

// asTarget returns the path and the query of a link, which has the public host of the program. It escapes any other
// text.
func asTarget(text string) string {
	if u, err := url.Parse(text); err == nil && (u.Host != "" || strings.HasPrefix(text, "/")) {
		return u.RequestURI()
	}
	return inURL(text)
}

// FollowsMail reports whether a request goes to a link of a mail. Such a request usually confirms something, although
// it is a GET.
func (r Request) FollowsMail() bool {
	_, inReference, _ := strings.Cut(r.Target, "${")
	return strings.Contains(inReference, ".mail.")
}

// Substitute returns a JSON text in which the references to one name have become the values that a function finds.
func Substitute(text, name string, field func(path string) (string, bool)) (_ string, err error) {
	text = reference.ReplaceAllStringFunc(text, func(whole string) string {
		m := reference.FindStringSubmatch(whole)
		if m[1] != name {
			return whole
		}
		value, ok := field(strings.TrimPrefix(m[2], "."))
		if !ok {
			err = errors.Join(err, fmt.Errorf("the %s has no field for %s", name, whole))
		}
		return inJSON(value)
	})
	return text, err
}

// FormType is the content type of an HTML form.
const FormType = "application/x-www-form-urlencoded"

// inURL escapes a text for both a path and a query.
func inURL(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

func inJSON(text string) string {
	quoted, _ := json.Marshal(text) // any string can be encoded
	return string(quoted[1 : len(quoted)-1])
}

// AddTo sets the request's headers in h, in the place of any with the same names.
func (r Request) AddTo(h http.Header) {
	for _, line := range r.Header {
		key, value, _ := strings.Cut(line, ":")
		value = strings.TrimSpace(value)
		if strings.EqualFold(key, "Authorization") {
			value = EncodeBasic(value)
		}
		h.Set(key, value)
	}
}
