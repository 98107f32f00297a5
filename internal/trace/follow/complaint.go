package follow

import (
	"regexp"
	"strings"
)

// A complaint is what a failure says has happened to a value.
type complaint int

const (
	unclear complaint = iota
	tooFew
	tooMany
)

var (
	saysTwice = regexp.MustCompile(`(?i)\b(?:twice|a second|duplicated?|doubled?|more than once|(?:[2-9]|\d\d+)"? times)`)
	saysLost  = regexp.MustCompile(`(?i)\b(?:never|lost|loses|missing|gone|vanished|dropped|stuck|is still|nobody|` +
		`(?:has|have|got) (?:no|"?0)|0"? times|` +
		`(?:not|n't)(?: been| yet)? (?:\w+ed|sent|paid|found|done|seen|read|written|there|in|arrive|ship|reach|exist))\b`)
)

// blamed reports whether the failure of the run names the value.
func (q *inquiry) blamed() bool {
	_, ok := q.pattern.find(q.headline)
	return ok
}

// complaint returns what the failure says of the value. The clause that names it counts first, because the name of a
// property, which comes before it, often speaks of both losses and doubles.
func (q *inquiry) complaint() complaint {
	i, ok := q.pattern.find(q.headline)
	if !ok {
		return unclear
	}
	for _, text := range []string{q.headline[max(0, strings.LastIndex(q.headline[:i], ": ")):], q.headline} {
		switch {
		case saysTwice.MatchString(text):
			return tooMany
		case saysLost.MatchString(text):
			return tooFew
		}
	}
	return unclear
}
