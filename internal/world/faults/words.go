package faults

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A word is a token of a fault's text. Quoted words are names, whatever they look like.
type word struct {
	text   string
	quoted bool
	exact  bool // it is a parameter whose value was quoted
}

// is reports whether the word is a keyword as plans print it.
func (w word) is(keyword string) bool { return !w.quoted && w.text == keyword }

// spells reports whether the word is a keyword in any letter case.
func (w word) spells(keyword string) bool { return !w.quoted && strings.EqualFold(w.text, keyword) }

// space reports whether a character separates words. No-break spaces do. So do the byte order mark
// and the space without width, which come along with copied text.
func space(c rune) bool { return unicode.IsSpace(c) || c == '\uFEFF' || c == '\u200B' }

// invisible reports whether a reader would overlook a character, or could not tell which it is.
func invisible(c rune) bool { return !unicode.IsGraphic(c) || c == utf8.RuneError }

// otherQuotes look like quotation marks, and are none in a plan.
const otherQuotes = "'‘’“”„«"

// words cuts a line at spaces. A quoted word, or the quoted value of a parameter, may hold them.
func words(line string) (out []word, err error) {
	for rest := strings.TrimLeftFunc(line, space); rest != ""; rest = strings.TrimLeftFunc(rest, space) {
		plain := rest[:plainLength(rest)]
		if i := strings.IndexFunc(plain, invisible); i >= 0 {
			_, size := utf8.DecodeRuneInString(plain[i:])
			return nil, fmt.Errorf("%+q is no printable character; take it out, or save the plan as UTF-8",
				plain[i:i+size])
		}
		rest = rest[len(plain):]
		if !strings.HasPrefix(rest, `"`) || plain != "" && !strings.HasSuffix(plain, "=") {
			out = append(out, word{text: plain})
			continue
		}
		q, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return nil, errors.New("a quotation mark is not closed")
		}
		s, _ := strconv.Unquote(q) // QuotedPrefix has checked it
		out, rest = append(out, word{text: plain + s, quoted: plain == "", exact: plain != ""}), rest[len(q):]
	}
	return out, nil
}

// plainLength returns the length of what a text has before a space, or before a quotation begins.
func plainLength(text string) int {
	for i, c := range text {
		opens := c == '"' && (i == 0 || strings.IndexByte("=,|", text[i-1]) >= 0 || strings.HasSuffix(text[:i], "->"))
		if opens || space(c) {
			return i
		}
	}
	return len(text)
}

// doubtful returns an error for an unquoted name or value whose punctuation may not be meant as a
// part of it. Nothing would complain later: a fault of the path "wal," just strikes no file.
func doubtful(name string) error {
	first, _ := utf8.DecodeRuneInString(name)
	_, afterComma, _ := strings.Cut(name, ",")
	switch {
	case strings.ContainsRune(otherQuotes, first):
		return fmt.Errorf("%s begins with %c; only \" is a quotation mark in a plan", name, first)
	case strings.HasSuffix(name, ",") || strings.Contains(afterComma, "="):
		return fmt.Errorf("%q has a comma; take it out, or put quotation marks around a name that has one", name)
	}
	return nil
}

// split cuts the unquoted words among victims at commas and around separators.
func split(ws []word, separators ...string) (out []word) {
	for _, w := range ws {
		if w.quoted || w.exact {
			out = append(out, w)
			continue
		}
		text := strings.ReplaceAll(w.text, ",", " ")
		for _, s := range separators {
			text = strings.ReplaceAll(text, s, " "+s+" ")
		}
		for part := range strings.FieldsSeq(text) {
			out = append(out, word{text: part})
		}
	}
	return out
}

// quote returns a name as events and reports have it. Hashes of runs depend on the result.
func quote(s string) string {
	if s == "" || keyword(s) || strings.ContainsAny(s, " \t\n\"|=") || s == "->" {
		return strconv.Quote(s)
	}
	return s
}

// literal returns a word that is read as one name.
func literal(s string) string {
	if strings.Contains(s, ",") || strings.Contains(s, "->") || doubtful(s) != nil ||
		strings.ContainsFunc(s, space) || strings.ContainsFunc(s, invisible) {
		return strconv.Quote(s)
	}
	return quote(s)
}

func keyword(s string) bool {
	return s == "at" || s == "for" || s == "of" || s == "after" || s == "inject"
}
