package secrets

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/shell"
)

// A Set knows the values of secret settings, and finds them wherever they appear. A nil *Set knows none,
// and finds secrets by their names and shapes alone.
type Set struct {
	values     []string       // sorted, in all their spellings
	beginnings *[1 << 16]bool // by hashOfBeginning; nil if there are no values
	public     []string
}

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
			found = append(found, kindOf(name).secretsOf(value)...)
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
	return (&Set{public: public}).With(found)
}

// secretsOf returns the texts by which a whole value shows, if it is a secret under a name of this kind.
func (k kind) secretsOf(value string) []string {
	if !k.hides(value) {
		return nil
	}
	_, credentials := cutScheme(value)
	found := []string{strings.TrimSpace(credentials)}
	if strings.Contains(strings.TrimSpace(value), "\n") {
		found = append(found, opaqueLines(value)...)
	}
	return found
}

// With returns a set that also knows some more values, as far as they are distinctive. The receiver may be nil.
func (s *Set) With(values []string) *Set {
	with := new(Set)
	if s != nil {
		with.values, with.public = slices.Clone(s.values), s.public
	}
	for _, value := range slices.Compact(slices.Sorted(slices.Values(values))) {
		if distinctive(value) && !with.isPublic(value) {
			with.values = append(with.values, spellings(value)...)
		}
	}
	slices.Sort(with.values)
	with.values = slices.Compact(with.values)
	if len(with.values) > 0 {
		with.beginnings = new([1 << 16]bool)
	}
	for _, value := range with.values {
		with.beginnings[hashOfBeginning(value)] = true
	}
	return with
}

// isPublic reports whether masking a value would hide a part of a name that a reader needs.
func (s *Set) isPublic(value string) bool {
	return slices.ContainsFunc(s.public, func(name string) bool { return strings.Contains(name, value) })
}

// Generated returns the secrets in a text that look generated, given where they were found. A set that is given them
// finds them without their names too, as when a token of a response becomes the parameter of a statement.
func Generated(text string, found []Span) (values []string) {
	for _, s := range found {
		scheme, secret := cutScheme(text[s.Begin:s.End])
		forms := []string{secret}
		if plain, err := url.PathUnescape(secret); err == nil {
			forms = append(forms, plain)
		}
		if login, err := base64.StdEncoding.DecodeString(secret); err == nil && strings.EqualFold(scheme, "basic ") {
			_, password, _ := strings.Cut(string(login), ":")
			forms = append(forms, password)
		}
		if _, cookie, ok := strings.Cut(strings.TrimRight(secret, "="), "="); ok { // of several, the first
			cookie, _, _ = strings.Cut(cookie, ";")
			forms = append(forms, cookie)
		}
		for _, value := range forms {
			if isRandom(value) {
				values = append(values, strings.Clone(value)) // the text may be large
			}
		}
	}
	return values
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

// spellings returns a value as it is, and as URLs, JSON, %q, shell commands, hexadecimal and Base64 write it.
func spellings(value string) []string {
	inJSON, _ := json.Marshal(value) // which can't fail for a string
	quoted := strconv.Quote(value)
	forms := []string{
		value, url.QueryEscape(value), url.PathEscape(value), url.UserPassword("", value).String()[1:],
		string(inJSON[1 : len(inJSON)-1]), quoted[1 : len(quoted)-1], hex.EncodeToString([]byte(value)),
		strings.ReplaceAll(value, "'", `'\''`), shell.Format(" " + value)[1:],
	}
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		forms = append(forms, encoding.EncodeToString([]byte(value)))
		// Within a longer text, as in "user:password", the letters at both ends also depend on the neighbours.
		for before := range 3 {
			letters := encoding.EncodeToString(append(make([]byte, before), value...))
			if inner := letters[(before*8+5)/6 : (before+len(value))*8/6]; len(inner) >= minPart {
				forms = append(forms, inner)
			}
		}
	}
	return forms
}

const (
	// minBeginning is how much of a value is recognised before the mark of a shortened text.
	minBeginning = 4
	// minPart is how many letters of Base64 are unlikely to appear by chance.
	minPart = 8
)

func hashOfBeginning(text string) uint16 {
	n := uint32(text[0]) | uint32(text[1])<<8 | uint32(text[2])<<16 | uint32(text[3])<<24
	return uint16(n * 0x9e3779b1 >> 16)
}

// byValue returns where the known values are, and their beginnings where a text was shortened. It reads the text once,
// however many values there are.
func (s *Set) byValue(text string) (found []Span) {
	if s == nil || s.beginnings == nil {
		return nil
	}
	for at := 0; at+minBeginning <= len(text); at++ {
		if !s.beginnings[hashOfBeginning(text[at:])] {
			continue
		}
		if n := s.valueAtStart(text[at:]); n > 0 {
			found = append(found, Span{at, at + n})
		}
	}
	return found
}

// valueAtStart returns the length of the longest value that a text begins with, or 0.
func (s *Set) valueAtStart(text string) int {
	i, _ := slices.BinarySearch(s.values, text)
	n := 0 // the longest beginning that the text has in common with a value, which is one of its neighbours
	for _, value := range s.values[max(0, i-1):min(len(s.values), i+1)] {
		n = max(n, commonLen(value, text))
	}
	if n >= minBeginning && strings.HasPrefix(text[n:], "…") {
		return n
	}
	if rest, isCut := strings.CutPrefix(text[n:], gap); isCut && n >= minPart {
		return n + len(gap) + s.endAtStart(text[:n], rest)
	}
	if n == len(text) && isRandom(text) { // a trace keeps only the beginning of a write
		return n
	}
	for n >= minBeginning {
		i, isValue := slices.BinarySearch(s.values, text[:n])
		if isValue {
			return n
		}
		if i == 0 {
			break
		}
		n = commonLen(s.values[i-1], text[:n])
	}
	return 0
}

// gap stands for the middle of a long value in the explanations of the checker.
const gap = " … "

// endAtStart returns how many bytes at the start of a text are the end of a value with a given beginning.
func (s *Set) endAtStart(beginning, text string) (n int) {
	const maxEndLen = 256
	i, _ := slices.BinarySearch(s.values, beginning)
	for ; i < len(s.values) && strings.HasPrefix(s.values[i], beginning); i++ {
		for end := min(len(text), maxEndLen); end > n; end-- {
			if strings.HasSuffix(s.values[i], text[:end]) {
				n = end
			}
		}
	}
	return n
}

func commonLen(a, b string) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}
