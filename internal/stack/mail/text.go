package mail

// This file makes the texts that Mailpit derives from the HTML of a message.

import (
	"cmp"
	"html"
	"regexp"
	"strings"
)

var (
	hiddenElement = regexp.MustCompile(`(?is)<(?:style|script|head)\b.*?</(?:style|script|head)>|<!--.*?-->`)
	htmlTag       = regexp.MustCompile(`<[^>]*>`)
	// htmlEntity needs its semicolon, so that "&region=eu" stays a parameter of a link.
	htmlEntity = regexp.MustCompile(`&#?\w+;`)
	// htmlLink matches an anchor, its target in one of three kinds of quotes, and its label.
	htmlLink = regexp.MustCompile(
		`(?is)<a\s(?:[^>]*?\s)?href\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))[^>]*>(.*?)</a\s*>`)
)

// plainText returns the text of a message, which is made from its HTML if it has no other.
func (s *stored) plainText() string {
	if body := s.body("text/plain"); body != "" {
		return strings.ReplaceAll(strings.ReplaceAll(body, "\r\n", "\n"), "\n", "\r\n")
	}
	return textWithLinks(s.body("text/html"))
}

// searchText returns what a search looks at. The HTML goes before the plain text.
func (s *stored) searchText() string {
	return cmp.Or(textWithLinks(s.body("text/html")), oneLine(s.body("text/plain")))
}

// snippet returns the text for a list of messages, which has no targets of links.
func (s *stored) snippet() string {
	return cmp.Or(visibleText(s.body("text/html")), oneLine(s.body("text/plain")))
}

// textWithLinks turns `<a href="https://shop.example">Shop</a>` into "Shop ( https://shop.example )".
func textWithLinks(page string) string {
	page = hiddenElement.ReplaceAllString(page, " ")
	return visibleText(htmlLink.ReplaceAllStringFunc(page, func(link string) string {
		m := htmlLink.FindStringSubmatch(link)
		target := strings.TrimPrefix(strings.TrimSpace(m[1]+m[2]+m[3]), "mailto:")
		target = htmlEntity.ReplaceAllStringFunc(target, html.UnescapeString)
		label := m[4]
		if target == "" || target == visibleText(label) {
			return link
		}
		return " " + label + " ( " + html.EscapeString(target) + " ) "
	}))
}

func visibleText(page string) string {
	page = hiddenElement.ReplaceAllString(page, " ")
	return oneLine(html.UnescapeString(htmlTag.ReplaceAllString(page, " ")))
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
