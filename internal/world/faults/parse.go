package faults

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// Parse returns the fault that prints as text. An error tells which word is wrong, and what was
// expected. Spacing, and the letter case of all but names, make no difference.
func Parse(text string) (Fault, error) {
	list, err := ParseAll([]string{text})
	switch {
	case err != nil:
		return Fault{}, err
	case len(list) == 0:
		return Fault{}, fmt.Errorf("fault %q: %w", text, errEmpty)
	case len(list) > 1:
		return Fault{}, fmt.Errorf("fault %q: it has %d lines with faults; want one", text, len(list))
	}
	return list[0], nil
}

var errEmpty = errors.New(`it is empty; want a fault such as "crash b at 3.2s for 800ms"`)

// ParseAll parses a plan. Each text is a line or several, as an editor has saved them. Blank lines
// are skipped. An error has the number of the line, if there are several.
func ParseAll(texts []string) ([]Fault, error) {
	var lines []string
	for _, text := range texts {
		data, err := outside.Text([]byte(text))
		if err != nil {
			return nil, fmt.Errorf("line %d: fault %q: %w", len(lines)+1, text, err)
		}
		lines = append(lines, strings.Split(strings.TrimSuffix(string(data), "\n"), "\n")...)
	}
	faults := make([]Fault, 0, len(lines))
	for i, line := range lines {
		if strings.TrimFunc(line, space) == "" {
			continue
		}
		f, err := parse(line)
		switch {
		case err != nil && len(lines) == 1:
			return nil, fmt.Errorf("fault %q: %w", line, err)
		case err != nil:
			return nil, fmt.Errorf("line %d: fault %q: %w", i+1, line, err)
		}
		faults = append(faults, f)
	}
	return faults, nil
}

// Texts returns the lines of a plan.
func Texts(faults []Fault) []string {
	lines := make([]string, len(faults))
	for i := range faults {
		lines[i] = faults[i].String()
	}
	return lines
}

func parse(text string) (f Fault, err error) {
	ws, err := words(text)
	if err != nil {
		return f, err
	}
	if len(ws) >= 2 && ws[0].spells("inject") && strings.HasSuffix(ws[1].text, ":") {
		f.Inject, err = strconv.Atoi(strings.TrimSuffix(ws[1].text, ":"))
		if err != nil || f.Inject < 0 {
			return f, fmt.Errorf("%q is no number of a call of Inject", ws[1].text)
		}
		ws = ws[2:]
	}
	if len(ws) == 0 {
		return f, errEmpty
	}
	if f.Kind = strings.ToLower(ws[0].text); byName[f.Kind] == nil {
		f.Kind = ws[0].text // for the error
	}
	k, err := KindNamed(f.Kind)
	if err != nil {
		return f, err
	}
	end := whenBegins(ws)
	if err := f.parseWhat(k, ws[1:end]); err != nil {
		return f, err
	}
	if err := f.parseWhen(ws[end:]); err != nil {
		return f, err
	}
	return f, f.Validate()
}

// whenBegins returns the index of the "at" or "for" that ends the victims, or the number of words.
//
// A node may be called AT or For, and is printed without quotation marks. So such a word is a keyword
// only before a number with a unit, and only if the line has no "at", as printed lines have.
func whenBegins(ws []word) int {
	printed := slices.ContainsFunc(ws, func(w word) bool { return w.is("at") })
	for i, w := range ws {
		if w.is("at") || w.is("for") {
			return i
		}
		if printed || i+1 == len(ws) || !w.spells("at") && !w.spells("for") {
			continue
		}
		next := ws[i+1].text
		unit := strings.TrimLeft(next, "0123456789.")
		edge := (ws[i+1].spells("start") || ws[i+1].spells("end")) && i+2 < len(ws) && ws[i+2].spells("of")
		if edge || next == "0" || unit != "" && unit != next {
			return i
		}
	}
	return len(ws)
}

// parseWhat reads victims, amount and parameters.
func (f *Fault) parseWhat(k *Kind, ws []word) error {
	for len(ws) > 0 {
		last := ws[len(ws)-1]
		key, value, ok := strings.Cut(last.text, "=")
		if last.quoted || !ok {
			break
		}
		if err := doubtful(value); err != nil && !last.exact {
			return err
		}
		if key = strings.ToLower(key); key != "path" && key != "to" {
			value = strings.ToLower(value)
		}
		f.Params = slices.Insert(f.Params, 0, Param{key, value})
		ws = ws[:len(ws)-1]
	}
	if k.Amount.Unit != None {
		if len(ws) == 0 {
			return fmt.Errorf("%s wants an amount such as %s", k.Name, units[k.Amount.Unit].example)
		}
		if err := f.parseAmount(k.Amount.Unit, ws[len(ws)-1].text); err != nil {
			return err
		}
		ws = ws[:len(ws)-1]
	}
	return f.parseVictims(k, ws)
}

// parseVictims reads names, in groups. No node has a comma in its name, but a fault point may.
func (f *Fault) parseVictims(k *Kind, ws []word) error {
	separator := "|"
	switch k.Victims {
	case Name:
	case Ways:
		separator = "->"
		ws = split(ws, separator)
	default:
		ws = split(ws, separator)
	}
	if len(ws) > 0 {
		f.Groups = [][]string{nil}
	}
	for _, w := range ws {
		if w.is(separator) {
			f.Groups = append(f.Groups, nil)
			continue
		}
		key, _, param := strings.Cut(strings.ToLower(w.text), "=")
		if !w.quoted && param && (key == "" || slices.Contains(k.Params, key)) {
			return fmt.Errorf("%q stands among the victims; want key=value without spaces, right before the time",
				w.text)
		}
		if err := doubtful(w.text); err != nil && !w.quoted {
			return err
		}
		last := len(f.Groups) - 1
		f.Groups[last] = append(f.Groups[last], w.text)
	}
	return nil
}

// A cursor is the words that are still to be read.
type cursor []word

// take returns the next word, which is empty at the end.
func (c *cursor) take() (w word) {
	if len(*c) > 0 {
		w, *c = (*c)[0], (*c)[1:]
	}
	return w
}

// skip takes a keyword, if it comes next.
func (c *cursor) skip(keyword string) bool {
	next := len(*c) > 0 && (*c)[0].spells(keyword)
	if next {
		c.take()
	}
	return next
}

// name reads a keyword and the name after it, if they come next.
func (c *cursor) name(keyword string, to *string) error {
	if !c.skip(keyword) {
		return nil
	}
	if len(*c) == 0 {
		return fmt.Errorf("%q wants a name after it", keyword)
	}
	w := c.take()
	if *to = w.text; w.quoted {
		return nil
	}
	return doubtful(w.text)
}

// time reads a keyword and the time after it, if they come next.
func (c *cursor) time(keyword string, to *time.Duration) error {
	if !c.skip(keyword) {
		return nil
	}
	return parseTime(c.take().text, to)
}

// parseWhen reads what begins with "at" or "for".
func (f *Fault) parseWhen(c cursor) error {
	if c.skip("at") {
		if err := f.When.parse(&c); err != nil {
			return err
		}
	}
	if err := c.time("for", &f.For); err != nil {
		return err
	}
	if len(c) > 0 {
		return fmt.Errorf("%q is left over; want \"at\" and a time, then \"for\" and a time", c[0].text)
	}
	return nil
}

// parse reads what follows "at".
func (w *When) parse(c *cursor) error {
	for _, e := range []Edge{AtStart, AtEnd} {
		if w.Edge == 0 && c.skip(e.String()) {
			w.Edge = e
		}
	}
	of := w.Edge != 0 && c.skip("of")
	first := c.take().text
	n, ok := parseOrdinal(strings.ToLower(first))
	switch {
	case w.Edge != 0 && !(of && ok):
		return fmt.Errorf(`the %s of what? want a call, as in "at %[1]s of 1st sync of b in wal.Append"`, w.Edge)
	case !ok:
		return parseTime(first, &w.At)
	}
	w.Nth, w.Event = n, strings.ToLower(c.take().text)
	return cmp.Or(c.name("of", &w.Of), c.name("named", &w.Named), c.functions(&w.In),
		c.time("after", &w.At), c.time("plus", &w.Plus))
}

// functions reads "in" and "from" with their names, if they come next.
func (c *cursor) functions(to *[3]string) error {
	for i, keyword := range [...]string{"in", "from", "from"} {
		if err := c.name(keyword, &to[i]); err != nil || to[i] == "" {
			return err
		}
	}
	if c.skip("from") {
		return fmt.Errorf("a call is named by at most %d functions", len(to))
	}
	return nil
}

func parseTime(text string, to *time.Duration) error {
	d, err := time.ParseDuration(strings.ToLower(text))
	if err != nil || d < 0 {
		return fmt.Errorf("%q is no time; want one such as 3.2s or 800ms", text)
	}
	*to = d
	return nil
}

// parseOrdinal reads 1st, 2nd and so on.
func parseOrdinal(text string) (int, bool) {
	if len(text) < 3 {
		return 0, false
	}
	n, err := strconv.Atoi(text[:len(text)-2])
	return n, err == nil && n > 0 && Ordinal(n) == text
}
