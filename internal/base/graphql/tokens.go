// Package graphql reads as much of GraphQL as it takes to name a request, and to list the mutations of a schema. It
// validates nothing, since the server does that. The libraries for GraphQL would change versions in users' programs.
package graphql

import "strings"

// A scanner returns the tokens of a document: names, numbers, strings with their quotes, and single punctuation marks.
type scanner struct {
	// token is the present one, or "" at the end.
	token string
	rest  string
}

func newScanner(document string) *scanner {
	s := &scanner{rest: document}
	s.next()
	return s
}

// next returns the present token, and moves to the following one.
func (s *scanner) next() string {
	present := s.token
	for {
		s.rest = strings.TrimLeft(s.rest, " \t\r\n,\ufeff")
		if !strings.HasPrefix(s.rest, "#") {
			break
		}
		_, s.rest, _ = strings.Cut(s.rest, "\n")
	}
	length := tokenLength(s.rest)
	s.token, s.rest = s.rest[:length], s.rest[length:]
	return present
}

func tokenLength(text string) int {
	const blockQuote = `"""`
	switch {
	case text == "":
		return 0
	case strings.HasPrefix(text, blockQuote):
		return stringLength(text, blockQuote, `\`+blockQuote)
	case text[0] == '"':
		return stringLength(text, `"`, `\"`, `\\`)
	}
	return max(1, len(text)-len(strings.TrimLeftFunc(text, isInName)))
}

// stringLength returns the length of the string with which text begins. One without an end takes all of text.
func stringLength(text, quote string, escapes ...string) int {
	for i := len(quote); i < len(text); i++ {
		if strings.HasPrefix(text[i:], quote) {
			return i + len(quote)
		}
		for _, escape := range escapes {
			if strings.HasPrefix(text[i:], escape) {
				i += len(escape) - 1
				break
			}
		}
	}
	return len(text)
}

func isInName(c rune) bool {
	return c == '_' || '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

func isName(token string) bool { return token != "" && isInName(rune(token[0])) }

// accept moves past the present token if it is the given one, and reports whether it was.
func (s *scanner) accept(token string) bool {
	if s.token != token {
		return false
	}
	s.next()
	return true
}

// until reports whether a list goes on. Otherwise it moves past the token that closes the list.
func (s *scanner) until(closing string) bool { return s.token != "" && !s.accept(closing) }

// skip moves past one token, or past all of a group in brackets of any kind.
func (s *scanner) skip() {
	for depth := 0; s.token != ""; {
		switch s.next() {
		case "(", "[", "{":
			depth++
		case ")", "]", "}":
			depth--
		}
		if depth <= 0 {
			return
		}
	}
}

// skipGroup moves past a group if that begins here, with the given bracket.
func (s *scanner) skipGroup(opening string) {
	if s.token == opening {
		s.skip()
	}
}

func (s *scanner) skipDirectives() {
	for s.accept("@") {
		s.next()
		s.skipGroup("(")
	}
}
