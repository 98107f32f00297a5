package main

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// A policy says what a signed form may upload, and until when.
type policy struct {
	expiration       time.Time
	rules            []fieldRule
	minSize, maxSize int64
}

// A fieldRule is a condition of a policy on a field of the form.
type fieldRule struct {
	operator     string // "eq" or "starts-with"
	field, value string // the field's name is in the canonical form of a header's
}

// A policy is not quite JSON. Amazon's own examples have a comma before a closing bracket, and strings have two
// more escapes.
var (
	stringOrLastComma = regexp.MustCompile(`"(\\.|[^"\\])*"|,\s*[\]}]`)
	ownEscapes        = strings.NewReplacer(`\\`, `\\`, `\$`, `$`, `\v`, `\u000b`)
)

// parsePolicy reads a policy in base64.
func parsePolicy(encoded string) (*policy, error) {
	text, err := base64.StdEncoding.DecodeString(encoded)
	if err != nil {
		return nil, err
	}
	strict := stringOrLastComma.ReplaceAllStringFunc(string(text), func(match string) string {
		return ownEscapes.Replace(strings.TrimPrefix(match, ","))
	})
	var document struct {
		Expiration time.Time
		Conditions []any
	}
	decoder := json.NewDecoder(strings.NewReader(strict))
	decoder.UseNumber()
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&document); err != nil {
		return nil, err
	}
	if document.Expiration.IsZero() || document.Conditions == nil {
		return nil, errors.New("it needs an expiration and conditions")
	}
	p := &policy{expiration: document.Expiration, maxSize: math.MaxInt64}
	for _, condition := range document.Conditions {
		if !p.add(condition) {
			return nil, fmt.Errorf("%v is no condition", condition)
		}
	}
	return p, nil
}

// add adds a condition, which is an object with a field and its value, or a list of an operator and two operands.
func (p *policy) add(condition any) (ok bool) {
	if object, ok := condition.(map[string]any); ok && len(object) == 1 {
		for field, value := range object {
			condition = []any{"eq", "$" + field, value}
		}
	}
	list, _ := condition.([]any)
	var words []string
	for _, element := range list {
		switch element.(type) {
		case string, json.Number:
			words = append(words, fmt.Sprint(element))
		}
	}
	if len(list) != 3 || len(words) != 3 {
		return false
	}
	switch operator := strings.ToLower(words[0]); operator {
	case "eq", "starts-with":
		field, ok := strings.CutPrefix(words[1], "$")
		p.rules = append(p.rules, fieldRule{operator, http.CanonicalHeaderKey(field), words[2]})
		return ok
	case "content-length-range":
		least, leastErr := strconv.ParseUint(words[1], 10, 63)
		most, mostErr := strconv.ParseUint(words[2], 10, 63)
		p.minSize, p.maxSize = max(p.minSize, int64(least)), min(p.maxSize, int64(most))
		return leastErr == nil && mostErr == nil
	}
	return false
}

// freeFields are those that a form may have although its policy does not name them.
var freeFields = []string{"Awsaccesskeyid", "Policy", "Signature", "X-Amz-Signature"}

// check refuses a form that the policy does not allow now. Size is that of its file.
func (p *policy) check(fields http.Header, size int, now time.Time) *answer {
	if now.After(p.expiration) {
		return accessDenied.saying("Policy expired: it was valid until %s, and the server's time is %s",
			xmlTime(p.expiration), xmlTime(now))
	}
	for _, rule := range p.rules {
		if value := listOf(fields, rule.field); !rule.allows(value) {
			return accessDenied.saying("The field %s is %q, but the policy wants %s %q",
				rule.field, value, rule.operator, rule.value)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		named := slices.ContainsFunc(p.rules, func(rule fieldRule) bool { return rule.field == name })
		if !named && !slices.Contains(freeFields, name) && !strings.HasPrefix(name, "X-Ignore-") {
			return accessDenied.saying("The policy has no condition for the field %s", name)
		}
	}
	switch {
	case int64(size) < p.minSize:
		return entityTooSmall.saying("The file has %d bytes, but the policy wants at least %d", size, p.minSize)
	case int64(size) > p.maxSize:
		return entityTooLarge.saying("The file has %d bytes, but the policy allows at most %d", size, p.maxSize)
	}
	return nil
}

func (rule fieldRule) allows(value string) bool {
	if rule.operator == "eq" {
		return value == rule.value
	}
	values := []string{value}
	if rule.field == "Content-Type" { // each type of a list must fit
		values = strings.Split(strings.ReplaceAll(value, ", ", ","), ",")
	}
	return !slices.ContainsFunc(values, func(v string) bool { return !strings.HasPrefix(v, rule.value) })
}
