package requests

import (
	"html"
	"net/url"
	"regexp"
	"strings"
)

// This file finds the values in a page or a mail that a browser would send back.

var (
	// tag matches the start of an element, whose attributes may have a ">" between quotes.
	tag       = regexp.MustCompile(`(?i)<(input|meta|a)\s((?:"[^"]*"|'[^']*'|[^'">])*)>`)
	attribute = regexp.MustCompile(`([\w:-]+)\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s"'>]+))`)
)

// elements returns the attributes of each input, meta and a in a page.
func elements(page string) (all []map[string]string) {
	for _, element := range tag.FindAllStringSubmatch(page, -1) {
		attributes := make(map[string]string)
		for _, m := range attribute.FindAllStringSubmatch(element[2], -1) {
			attributes[strings.ToLower(m[1])] = html.UnescapeString(m[2] + m[3] + m[4])
		}
		all = append(all, attributes)
	}
	return all
}

// formField returns the value of the first input or meta element with a name.
func formField(page, name string) (string, bool) {
	for _, attributes := range elements(page) {
		if own, ok := attributes["name"]; ok && own == name {
			return attributes["value"] + attributes["content"], true
		}
	}
	return "", false
}

var (
	linkInText = regexp.MustCompile(`https?://[^\s<>"]*[^\s<>".,;:!?)\]]`)
	// oneTimeCode matches six to eight digits, as RFC 4226 has them, unless they are part of a word or of a colour.
	oneTimeCode = regexp.MustCompile(`(?:^|[\s>:"(])(\d{6,8})(?:$|[\s<.,")])`)
)

// linksIn returns the links in a mail, which is given as its plain text and its HTML.
func linksIn(mail []string) []string {
	links := linkInText.FindAllString(mail[0], -1)
	for _, attributes := range elements(mail[1]) {
		if link := attributes["href"]; strings.HasPrefix(link, "http") {
			links = append(links, link)
		}
	}
	return links
}

// mailField returns what a path such as "link", "link.confirm", "code" or "token" names in a mail. The last of these is
// a parameter of a link.
func mailField(mail []string, path string) (string, bool) {
	word, isLink := strings.CutPrefix(path+".", "link.")
	for _, link := range linksIn(mail) {
		if isLink && strings.Contains(link, strings.TrimSuffix(word, ".")) {
			return link, true
		}
		if u, err := url.Parse(link); err == nil && !isLink && u.Query().Has(path) {
			return u.Query().Get(path), true
		}
	}
	if m := oneTimeCode.FindStringSubmatch(mail[0] + "\n" + mail[1]); m != nil && path == "code" {
		return m[1], true
	}
	return "", false
}
