package story

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/report/explain/departure"
)

// maxWords is how long a part of a story's event may be, in characters.
const maxWords = 80

// maxRead is how much data is looked at.
const maxRead = 1024

// words returns data as people read it: HTTP by its first line, with the body; JSON without its quotes;
// what is no text by its size. HTTP comes here if it was not decoded: in an old trace, or without the decoder.
func words(data []byte) string {
	size := len(data)
	data = data[:min(size, maxRead)]
	for n := 0; size > maxRead && n < utf8.UTFMax-1 && !utf8.Valid(data); n++ {
		data = data[:len(data)-1] // a part of a character
	}
	head, body, http := bytes.Cut(data, []byte("\r\n\r\n"))
	first, _, _ := strings.Cut(string(head), "\r\n")
	switch {
	case http && strings.HasPrefix(first, "HTTP/"):
		_, first, _ = strings.Cut(first, " ")
	case http && strings.Contains(first, " HTTP/"):
		first, _, _ = strings.Cut(first, " HTTP/")
	default:
		http = false
		data = bytes.TrimSpace(data)
	}
	if http {
		if b := words(body); b != "" {
			first += " " + b
		}
		return short(first, 2*maxWords)
	}
	printable := 0
	for _, c := range string(data) {
		if c != utf8.RuneError && (unicode.IsPrint(c) || c == '\n' || c == '\t') {
			printable++
		}
	}
	if !utf8.Valid(data) || printable < utf8.RuneCount(data) {
		return source.Count(uint64(size), "byte")
	}
	return tidy(string(data), true)
}

var spaces = regexp.MustCompile(`\s+`)

// tidy returns a text in one line. JSON loses its quotes and the fields that hold nothing. If it is
// to be brief, it loses those that hold 0 or false, too.
func tidy(text string, brief bool) string {
	text = strings.TrimSpace(text)
	if unquoted, err := strconv.Unquote(text); err == nil && text[0] == '"' {
		text = unquoted
	}
	if strings.HasPrefix(text, "{") {
		d := json.NewDecoder(strings.NewReader(text))
		d.UseNumber()
		if plain, ok := plainJSON(d, brief); ok && !d.More() {
			return strings.TrimSuffix(strings.TrimPrefix(plain, "{"), "}")
		}
	}
	return spaces.ReplaceAllString(text, " ")
}

// plainJSON returns the next value. Values that hold nothing are empty.
func plainJSON(d *json.Decoder, brief bool) (text string, ok bool) {
	t, err := d.Token()
	if err != nil {
		return "", false
	}
	switch t := t.(type) {
	case json.Delim:
		var parts []string
		for d.More() {
			name := ""
			if t == '{' {
				key, err := d.Token()
				if err != nil {
					return "", false
				}
				name = fmt.Sprint(key, ":")
			}
			value, ok := plainJSON(d, brief)
			if !ok {
				return "", false
			}
			if value != "" || t == '[' {
				parts = append(parts, name+value)
			}
		}
		end, err := d.Token()
		if err != nil || len(parts) == 0 {
			return "", err == nil
		}
		return fmt.Sprint(t, strings.Join(parts, ", "), end), true
	case nil:
		return "", true
	case json.Number:
		if t == "0" && brief {
			return "", true
		}
	case bool:
		if !t && brief {
			return "", true
		}
	case string:
		return spaces.ReplaceAllString(t, " "), true
	}
	return fmt.Sprint(t), true
}

var (
	nothing = regexp.MustCompile(`^\{?([A-Za-z]+:(0|false|\[\]|<nil>)? ?)+\}?$`)
	wrapped = regexp.MustCompile(`^[A-Za-z]+:\{([^{}]*)\}$`)
	onlyOne = regexp.MustCompile(`^[A-Za-z]+:([^,{}\[\]]+)$`)
)

// output returns the result of an operation. One field needs no name; a value that holds nothing is none.
func output(text string) string {
	if nothing.MatchString(text) {
		return ""
	}
	return onlyOne.ReplaceAllString(wrapped.ReplaceAllString(text, "$1"), "$1")
}

// label returns a request in a word or two: the method and path of HTTP, the first value of JSON.
func label(text string) string {
	first, _, _ := strings.Cut(text, ",")
	if name, value, ok := strings.Cut(first, ":"); ok && !strings.Contains(name, " ") {
		if value = strings.Trim(value, "{} "); strings.Contains(value, ":") || value == "" {
			return name
		}
		if value == "true" {
			return name
		}
		return value
	}
	words := strings.Fields(first)
	return strings.Join(words[:min(len(words), 2)], " ")
}

// short cuts a text in its middle, where it is longer than so many characters. It keeps words whole, unless they are
// very long.
func short(text string, most int) string { return source.Shorten(text, most, most/4) }

// changedColumns returns the columns in which two results for one row differ by more than their times and ids.
func changedColumns(a, b string) (columns []string) {
	these := strings.Split(departure.WithoutTimesAndIDs(a), ", ")
	those := strings.Split(departure.WithoutTimesAndIDs(b), ", ")
	for i := range these {
		if column, _, ok := strings.Cut(these[i], "="); ok && len(these) == len(those) && these[i] != those[i] {
			columns = append(columns, column)
		}
	}
	return columns
}

// shortRow shortens a result such as "id=7, name=Ann, language=en". If that is long and has some of the given columns,
// it leaves out the others.
func shortRow(text string, columns []string) string {
	const most = maxWords * 3 / 4
	cells := slices.DeleteFunc(strings.Split(text, ", "), func(cell string) bool {
		column, _, _ := strings.Cut(cell, "=")
		return !slices.Contains(columns, column)
	})
	if len(text) > most && len(cells) > 0 {
		return "a row with " + short(strings.Join(cells, ", "), most)
	}
	return short(text, most)
}

// headline returns the first sentence of a message.
func headline(message string) string {
	return strings.TrimSuffix(source.FirstLine(message), ":")
}
