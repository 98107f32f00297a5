package secrets

import (
	"encoding/base64"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// A Set knows the values of secret settings, and finds them wherever they appear. A nil *Set knows none,
// and finds secrets by their names and shapes alone.
type Set struct{ values []string }

// NewSet returns the secrets of settings. A setting is "NAME=value", or a command line whose arguments are
// separated by NUL. Public are names that a reader needs, such as those of nodes.
//
// A value that is also a common word or a part of a public name is left out. Otherwise the password "test"
// would wipe out much of each report, and the gaps would give it away.
func NewSet(settings, public []string) *Set {
	var found []string
	public = slices.Clone(public)
	for _, setting := range settings {
		name, value, _ := strings.Cut(setting, "=")
		switch {
		case !all(name, inName) || strings.Contains(value, "\x00"):
		case kindOf(name).hides(value):
			_, credentials := cutScheme(value)
			found = append(found, strings.TrimSpace(credentials))
			if strings.Contains(strings.TrimSpace(value), "\n") {
				found = append(found, opaqueLines(value)...)
			}
		case slices.Contains(publicWords, strings.ToLower(lastWord(name))):
			public = append(public, value)
		}
		for _, s := range (*Set)(nil).Find(setting) {
			_, text := cutScheme(setting[s.Begin:s.End])
			found = append(found, text)
			if plain, err := url.PathUnescape(text); err == nil {
				found = append(found, plain)
			}
		}
	}
	s := new(Set)
	for _, value := range found {
		if distinctive(value) && !slices.ContainsFunc(public, func(p string) bool { return strings.Contains(p, value) }) {
			s.values = append(s.values, spellings(value)...)
		}
	}
	slices.Sort(s.values)
	s.values = slices.Compact(s.values)
	return s
}

var (
	// publicWords end the names of settings whose values reports have to show.
	publicWords = strings.Fields("user username db database host hostname bucket topic")
	// commonWords are usual passwords of test setups that are long enough to pass for real ones.
	commonWords = strings.Fields(`cassandra changeit changeme clickhouse database development keycloak localhost
		localstack minioadmin password postgres postgresql production rabbitmq temporal terrella`)
)

// opaqueLines returns the lines of a secret file that can stand for it. A log gets them one by one.
func opaqueLines(value string) (lines []string) {
	for line := range strings.Lines(value) {
		if line = strings.TrimSpace(line); len(line) >= 16 && !strings.ContainsAny(line, " :") {
			lines = append(lines, line)
		}
	}
	return lines
}

// distinctive reports whether a value is unlikely to appear by chance.
func distinctive(value string) bool {
	switch {
	case isPath(value), slices.Contains(commonWords, strings.ToLower(value)):
		return false
	case all(value, isDigit):
		return len(value) >= 10
	case all(value, isLetter):
		return len(value) >= 8
	}
	return len(value) >= 6
}

// spellings returns a value as it is, and as URLs, JSON, %q and Base64 write it.
func spellings(value string) []string {
	inJSON, _ := json.Marshal(value) // which can't fail for a string
	quoted := strconv.Quote(value)
	return []string{
		value, url.QueryEscape(value), url.PathEscape(value), url.UserPassword("", value).String()[1:],
		string(inJSON[1 : len(inJSON)-1]), quoted[1 : len(quoted)-1],
		base64.RawStdEncoding.EncodeToString([]byte(value)), base64.RawURLEncoding.EncodeToString([]byte(value)),
	}
}

// byValue returns where the known values are, and their beginnings where a text was shortened.
func (s *Set) byValue(text string) (found []Span) {
	if s == nil {
		return nil
	}
	const shortest = 4 // beginning
	for _, value := range s.values {
		each(text, value[:shortest], func(at int) int {
			rest := text[at:]
			n := 0
			for n < min(len(value), len(rest)) && rest[n] == value[n] {
				n++
			}
			if n == len(value) || strings.HasPrefix(rest[n:], "…") {
				found = append(found, Span{at, at + n})
				return n
			}
			return 0
		})
	}
	return found
}
