package routes

// A test is meant to be committed, so this file keeps the credentials of a recording out of it where that is possible,
// and names them otherwise. Names don't tell all of them, so any value that looks generated counts too.

import (
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/secrets"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
)

var (
	finder   = secrets.NewSet(nil, nil)
	uuid     = regexp.MustCompile(`^(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	longWord = regexp.MustCompile(`[\w-]{15,}`)
	email    = regexp.MustCompile(`\$?[\w.+-]+(@|%40)[\w-]+(\.[\w-]+)+`)
	userName = regexp.MustCompile(`(?i)(\b(?:user_?name|login)(?:"\s*:\s*"|=))[^"&@%$]+("|&|$)`)
	// unknownEmail and unknownPassword match such fields if a variable without a value fills them.
	unknownEmail    = regexp.MustCompile(`(?i)(email(?:"\s*:\s*"|=))` + recording.Variable.String())
	unknownPassword = regexp.MustCompile(`(?i)(password\w*(?:"\s*:\s*"|=))` + recording.Variable.String())
	// multipartField matches the name and the value of one.
	multipartField = regexp.MustCompile(`; name="([^"]*)"\r\n\r\n([^\r]*)`)
)

// minSecretLen is the length from which the value of any unknown header may be one.
const minSecretLen = 8

// bySecrecy returns three forms of a recorded route: without anything that may be a secret, without those that are
// known by their names, and as it is. An answer keeps each header that is not named like a credential.
func bySecrecy(literal Route) []Route {
	unnamed := literal
	unnamed.Paths, unnamed.Header, unnamed.Body = nil, nil, withNewAccount(literal.Body)
	for _, p := range literal.Paths {
		unnamed.Paths = append(unnamed.Paths, withoutSecrets(p))
	}
	clean := unnamed
	clean.Paths = slices.Concat(clean.Paths[:1], slices.DeleteFunc(slices.Clone(clean.Paths[1:]), looksGenerated))
	literal.Header = slices.Clone(literal.Header)
	for i, line := range literal.Header {
		name, value, _ := strings.Cut(line, ": ")
		if requests.IdempotencyKey(http.Header{name: {value}}, "") != "" {
			if !requests.Varies(value) && requests.Needs(value) == nil {
				line = name + ": " + requests.UUID
			}
			literal.Header[i] = line
		} else if isCredential(name) && requests.Needs(value) == nil {
			continue
		}
		unnamed.Header = append(unnamed.Header, line)
		switch {
		case literal.Source == explore.Answer, !mayBeSecret(line):
			clean.Header = append(clean.Header, line)
		case name == "Referer":
			clean.Header = append(clean.Header, name+": "+originOf(value)+"/")
		case uuid.MatchString(value):
			clean.Header = append(clean.Header, name+": "+requests.UUID)
		}
	}
	forms := []Route{clean, unnamed, literal}
	for i, r := range forms {
		forms[i].Secrets = secretsIn(r)
	}
	return forms
}

// isCredential reports whether the name of a header says that it has one.
func isCredential(name string) bool { return finder.FindInField(name, "a="+samplePassword) != nil }

// mayBeSecret reports whether a header may have one. A variable without a value is none.
func mayBeSecret(line string) bool {
	name, value, _ := strings.Cut(line, ": ")
	isFilledIn := requests.Varies(value) || requests.Needs(value) != nil || recording.Variable.MatchString(value)
	switch {
	case name == "Referer": // a page's URL may have a token
		return withoutSecrets(value) != value || looksGenerated(strings.TrimPrefix(value, originOf(value)))
	case isFilledIn, isPublic(name):
		return false
	}
	return len(value) >= minSecretLen || isCredential(name)
}

// looksGenerated reports whether a text has a long word with digits, such as a token or the number of a card.
func looksGenerated(text string) bool {
	return slices.ContainsFunc(longWord.FindAllString(text, -1), func(word string) bool {
		return word != samplePassword && strings.ContainsAny(word, "0123456789")
	})
}

// secretsIn names the parts of a route that may have one.
func secretsIn(r Route) (parts []string) {
	has := func(text string) bool { return withoutSecrets(text) != text || looksGenerated(text) }
	if slices.ContainsFunc(r.Paths, has) {
		parts = append(parts, "its URL")
	}
	for _, line := range r.Header {
		if name, _, _ := strings.Cut(line, ":"); mayBeSecret(line) {
			parts = append(parts, "its header "+name)
		}
	}
	if has(r.Body) {
		parts = append(parts, "its body")
	}
	return parts
}

// withoutSecrets replaces those of a text that are known by their names or their forms.
func withoutSecrets(text string) string {
	text = multipartField.ReplaceAllStringFunc(text, func(whole string) string {
		if m := multipartField.FindStringSubmatch(whole); isCredential(m[1]) {
			return strings.TrimSuffix(whole, m[2]) + samplePassword
		}
		return whole
	})
	var b strings.Builder
	done := 0
	for _, s := range finder.Find(text) {
		if !hasReference(text[s.Begin:s.End]) {
			b.WriteString(text[done:s.Begin] + samplePassword)
			done = s.End
		}
	}
	return b.String() + text[done:]
}

// hasReference reports whether a text has at least the beginning of a reference to an earlier response.
func hasReference(text string) bool {
	return strings.Count(text, "${") > strings.Count(text, "${$")
}

// withNewAccount returns a body that has another user each time, with a sample for a password.
func withNewAccount(body string) string {
	body = email.ReplaceAllString(withoutSecrets(body), "$$value${1}example.com")
	return userName.ReplaceAllString(body, "${1}user$$number$2")
}
