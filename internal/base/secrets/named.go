package secrets

import (
	"regexp"
	"strings"
	"sync"
)

// byName returns the values that follow the names of secrets.
func byName(text string) (found []Span) {
	for at := 0; at < len(text); {
		n := run(text[at:], inName)
		if n == 0 {
			at++
			continue
		}
		p := pair{before: text[max(0, at-512):at], name: text[at : at+n]}
		at += n
		p.after = text[at:min(len(text), at+longest)]
		if p.kind = kindByEnding(p.name); p.kind == ordinary && p.mayHaveValue() {
			p.kind = kindByMention(p.name)
		}
		if p.kind == ordinary {
			continue
		}
		if v := p.value(); p.kind.hides(p.after[v.Begin:v.End]) {
			found = append(found, Span{at + v.Begin, at + v.End})
			at += v.End
		}
	}
	return found
}

// A pair is the name of a secret, with the text around it.
type pair struct {
	before, name, after string
	kind                kind
}

// mayHaveValue reports whether the name may be more than a word of a sentence. It only saves time.
func (p pair) mayHaveValue() bool {
	rest := strings.TrimLeft(p.after, " \t")
	return p.name[0] == '-' || rest != "" && !inName(rest[0])
}

// otherForms match what follows a name if no colon or equals sign does. Their last group is the value.
var otherForms = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:` + strings.Join([]string{
		`>([^<\r\n]*)</`,                                       // XML
		`"\r\n\r\n([^\r]*)\r\n--`,                              // a multipart form
		`\r\n\$\d+\r\n([^\r]*)\r\n`,                            // a field of a hash in Redis
		`"\s*,\s*"[vV]alue"\s*:\s*"((?:[^"\\]|\\.)*)`,          // a list of names and values in JSON
		`\r?\n +value: *["']?([^\r\n"']*)`,                     // the same in YAML
		`(?:%3[dD]|%22%3[aA]%22)((?:[\w.~+-]|%[^2]|%2[^26])*)`, // a form or JSON within a URL
	}, "|") + `)`)
})

// typeOfString matches what assertion libraries print before a string, such as `(string) (len=3) `, `<string>` and
// `string(`. Its group is the opening quote.
var typeOfString = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(?:(?:\([\w.*=]+\)[ (]*)+|<[\w.*]+>:? ?|[\w.]+\()(\\*")`)
})

// value returns where in p.after the value is. The span is empty if the name stands alone, or in a sentence.
func (p pair) value() Span {
	rest := p.after
	for _, closing := range [...]string{`\"`, `"`, `'`, `]`, `%5D`} {
		rest = strings.TrimPrefix(rest, closing)
	}
	enclosed := len(rest) < len(p.after)
	sign := strings.TrimLeft(rest, " \t")
	at := len(p.after) - len(sign)
	switch {
	case strings.HasPrefix(sign, "=="), strings.HasPrefix(sign, ":="), strings.HasPrefix(sign, "::"):
		return Span{} // code
	case strings.HasPrefix(sign, "=>"):
		return p.assigned(at+2, enclosed)
	case strings.HasPrefix(sign, "="), strings.HasPrefix(sign, ":"):
		return p.assigned(at+1, enclosed)
	case p.name[0] == '-':
		return p.argument()
	case p.kind == password && len(sign) < len(rest) && !enclosed:
		return p.directive(at)
	}
	if m := otherForms().FindStringSubmatchIndex(p.after); m != nil {
		for g := 2; g < len(m); g += 2 {
			if m[g] >= 0 {
				return Span{m[g], m[g+1]}
			}
		}
	}
	return Span{}
}

// argument returns the value of a flag, in a command line or in a list of arguments.
func (p pair) argument() Span {
	at := run(p.after, func(c byte) bool { return strings.IndexByte(`\",`, c) >= 0 })
	listed := at > 0
	at += run(p.after[at:], func(c byte) bool { return c == ' ' || c == 0 })
	rest := p.after[at:]
	switch {
	case listed && strings.HasSuffix(p.after[:at], `"`):
		at = len(strings.TrimSuffix(p.after[:at-1], `\`))
	case at == 0 || rest == "":
		return Span{}
	case p.after[at-1] == 0:
		rest, _, _ = strings.Cut(rest, "\x00")
		if !strings.HasPrefix(rest, "-") {
			return Span{at, at + len(rest)}
		}
	}
	v, ok := p.quoted(at)
	if !ok && !listed {
		v = Span{at, at + bare(rest)}
	}
	// "--password is required" is a sentence.
	if text := p.after[v.Begin:v.End]; strings.HasPrefix(text, "-") || !ok && p.beginsPhrase(v) {
		return Span{}
	}
	return v
}

// directive returns a value that only a space separates from its name, as in SQL and in redis.conf.
func (p pair) directive(at int) Span {
	v, quoted := p.quoted(at)
	if !quoted {
		v = Span{at, at + bare(p.after[at:])}
	}
	text := p.after[v.Begin:v.End]
	switch {
	case strings.EqualFold(p.name, "requirepass"), strings.EqualFold(p.name, "masterauth"):
	case quoted && p.after[at] == '\'':
	case strings.EqualFold(p.name, "pass"), len(text) < 6, all(text, isDigit), strings.ContainsAny(text, " =:(/"),
		all(text[1:], func(c byte) bool { return !isDigit(c) && !isUpper(c) }), all(text, isLetter):
		return Span{} // the next word of a sentence
	}
	return v
}

// quoted returns the inside of the string that begins at an offset. One that is cut off ends with its line.
func (p pair) quoted(at int) (v Span, ok bool) {
	rest := p.after[at:]
	slashes := run(rest, func(c byte) bool { return c == '\\' }) // in a string that is itself in a string
	if slashes == len(rest) || rest[slashes] != '"' && rest[slashes] != '\'' {
		return Span{}, false
	}
	quote, escaped := rest[slashes], 0
	v.Begin = at + slashes + 1
	for v.End = v.Begin; v.End < len(p.after) && p.after[v.End] >= ' '; v.End++ {
		switch c := p.after[v.End]; {
		case c == '\\':
			escaped++
			continue
		case c == '\'' && c == quote && v.End > v.Begin && strings.HasPrefix(p.after[v.End:], "''"): // as SQL has it
			v.End++
		case c == quote && escaped < slashes:
			return Span{v.Begin, v.End - escaped}, true
		case c == quote && escaped%(2*slashes+2) == slashes:
			return Span{v.Begin, v.End - slashes}, true
		}
		escaped = 0
	}
	return v, true
}

// assigned returns the value after a colon or an equals sign, which ends at an offset. Enclosed says that the
// name is in quotes or brackets.
func (p pair) assigned(at int, enclosed bool) Span {
	colon, sign := p.after[at-1] == ':', at
	at += run(p.after[at:], func(c byte) bool { return c == ' ' || c == '\t' })
	if typed := typeOfString().FindStringSubmatchIndex(p.after[at:min(len(p.after), at+128)]); typed != nil {
		v, _ := p.quoted(at + typed[2])
		return v
	}
	spaced, rest := at > sign, p.after[at:]
	list := len(rest) - len(strings.TrimPrefix(strings.TrimPrefix(rest, "[]string{"), "["))
	if v, ok := p.quoted(at + list); ok {
		return v
	}
	word := Span{at, at + bare(rest)}
	line := strings.TrimRight(rest[:run(rest, func(c byte) bool { return c >= ' ' })], " ")
	whole := Span{at, at + len(line)}
	indent, first := p.indentation()
	switch {
	case strings.HasPrefix(rest, "{"), list > 0 && strings.HasPrefix(rest[list:], "{"):
		return Span{} // its own fields have names
	case strings.HasSuffix(p.before, "--- "):
		return Span{} // the verdict on a test
	case list > 0:
		inside, _, _ := strings.Cut(line[list:], "]")
		return Span{at + list, at + list + len(inside)}
	case enclosed && colon:
		return Span{at, at + run(rest, func(c byte) bool { return c > ' ' && strings.IndexByte(`,}]"\`, c) < 0 })}
	case colon && first && strings.HasPrefix(rest[len(line):], "\r\n"):
		return whole // a header
	case spaced && beginsPair(rest, p.after[sign-1]) && !(first && colon) && !p.isCookie():
		return Span{} // the value is empty
	case p.isCookie() && strings.Contains(p.after[word.Begin:word.End], "="):
		return Span{at, at + cookies(rest)}
	case spaced && first && (indent || p.kind == password || !p.beginsPhrase(word)):
		return whole // YAML, or a file of settings
	case !spaced && colon && p.inBraces():
		return Span{at, at + printedField(line)}
	}
	if scheme, credentials := cutScheme(rest); scheme != "" && (colon || p.kind == certain) {
		return Span{at, at + len(scheme) + bare(credentials)}
	}
	if text := p.after[word.Begin:word.End]; !spaced && !colon {
		if strings.EqualFold(p.name, "pass") && len(text) < 3 && all(text, isDigit) { // of an algorithm
			return Span{}
		}
		return word
	}
	// Of "token:ann" and "db/secret:1" nobody can tell whether they are keys of a store.
	if !spaced && (p.kind != password || strings.HasSuffix(p.before, ":")) || p.inSentence(word) {
		return Span{}
	}
	return word
}

func (p pair) isCookie() bool { return strings.EqualFold(lastWord(p.name), "cookie") }

// indentation reports whether the name is the first of its line, and whether spaces or a dash come before it.
func (p pair) indentation() (indented, first bool) {
	before := strings.TrimRight(p.before, " \t-")
	first = before == "" || strings.HasSuffix(before, "\n")
	return first && len(before) < len(p.before), first
}

// inBraces reports whether the name is that of a field of a struct, or a key of a map, as package fmt prints them.
func (p pair) inBraces() bool {
	line := p.before[strings.LastIndexByte(p.before, '\n')+1:]
	open := strings.Count(line, "{") + strings.Count(line, "map[") - strings.Count(line, "}")
	return open > 0 && strings.IndexByte("{[ ", line[len(line)-1]) >= 0
}

// beginsPhrase reports whether a value is an ordinary word that another one follows.
func (p pair) beginsPhrase(v Span) bool {
	next, ok := strings.CutPrefix(p.after[v.End:], " ")
	return ok && isWord(p.after[v.Begin:v.End]) && isWord(next[:bare(next)])
}

// inSentence reports whether what follows "name: " is more likely the next part of a message, as in
// "wrong password: try again", than a value.
func (p pair) inSentence(v Span) bool {
	text := p.after[v.Begin:v.End]
	switch {
	case strings.HasSuffix(text, ":"), isPath(text), len(text) < 4 && all(text, isDigit), p.beginsPhrase(v):
		return true
	case !isWord(text):
		return false
	}
	return lastWord(p.name) == p.name && !p.inBraces() && !strings.HasPrefix(p.after, " =")
}

// beginsPair reports whether a text begins with a name, a sign, and more than the padding of Base64.
func beginsPair(text string, sign byte) bool {
	n := run(text, inName)
	return n > 0 && n+1 < len(text) && text[n] == sign && text[n+1] != sign
}

// bare returns the length of a value without quotes. Passwords have all kinds of signs, so "&", ";" and ","
// end one only if a space or the next name follows.
func bare(text string) int {
	n := 0
	for ; n < len(text) && text[n] > ' ' && text[n] != '"' && text[n] != '\'' && text[n] != 0x7f; n++ {
		c, next := text[n], text[n+1:]
		if c == '\\' && next != "" && strings.IndexByte(`nrtux"\`, next[0]) >= 0 {
			break
		}
		if c == '&' || c == ';' || c == ',' {
			name := run(next, func(c byte) bool { return inName(c) || c == '%' || c == '[' || c == ']' })
			if next == "" || next[0] <= ' ' || name > 0 && strings.HasPrefix(next[name:], "=") {
				break
			}
		}
	}
	return len(strings.TrimRight(text[:n], ")]}"))
}

// cookies returns the length of a list of cookies.
func cookies(text string) int {
	n := bare(text)
	for strings.HasPrefix(text[n:], ";") {
		n += 1 + run(text[n+1:], func(c byte) bool { return c == ' ' })
		n += bare(text[n:])
	}
	return n
}

// printedField returns the length of a value that %+v has printed, which may have spaces.
func printedField(line string) int {
	for n := range len(line) {
		next := line[n+1:]
		switch line[n] {
		case ' ':
			if name := run(next, inName); name > 0 && strings.HasPrefix(next[name:], ":") {
				return n
			}
		case '}', ']':
			if next == "" || strings.IndexByte(` }],:;"\`, next[0]) >= 0 {
				return n
			}
		}
	}
	return len(line)
}
