package recording

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/serial/requests"
)

// This file reads the format of the HTTP client in JetBrains' editors, and of the REST Client for Visual Studio Code.

var (
	definition  = regexp.MustCompile(`^\s*@([\w.-]+)\s*=\s*(.*?)\s*$`)
	requestLine = regexp.MustCompile(
		`^(?:([A-Z]+|(?i:get|post|put|patch|delete))\s+([^\s/:{]*[/:{].*)|((?:https?://|\{\{).+))$`)
	version = regexp.MustCompile(`\s+HTTP/[\d.]+(?: \(.*\))?$`)
	// plainAccount matches a name and a password that the editors encode.
	plainAccount = regexp.MustCompile(`(?i)^authorization:\s*basic\s+([^\s:]+)[\s:]+(.+)`)
	inclusion    = regexp.MustCompile(`^<(?:@\S*)?\s+(.+?)\s*$`)
	// notSent matches the scripts and the files of responses that may follow a request.
	notSent = regexp.MustCompile(`^(>>?!?|<>) `).MatchString
	// spaceInForm matches what only lays out a form.
	spaceInForm = regexp.MustCompile(`\s*([&=])\s*`)
)

func isComment(line string) bool {
	line = strings.TrimSpace(line)
	return strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//")
}

func isBlank(line string) bool { return strings.TrimSpace(line) == "" }

func beginsLikeHTTPFile(text string) bool {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && !isComment(line) {
			return !strings.HasPrefix(line, `{"`) && (definition.MatchString(line) || requestLine.MatchString(line))
		}
	}
	return false
}

func (f File) readHTTPFile(text string) (all []Request, _ error) {
	lines, known := strings.Split(text, "\n"), f.environment()
	for _, line := range lines { // a variable may be used before its definition
		known.define(line)
	}
	commands := make([]string, len(lines)) // the lines of curl commands, each in its place
	for at := 0; at < len(lines); at++ {
		end := at
		for end < len(lines) && !strings.HasPrefix(strings.TrimSpace(lines[end]), "###") {
			end++
		}
		at += known.readPreamble(lines[at:end])
		block := lines[at:end]
		for i := range block {
			block[i] = known.expand(block[i])
		}
		switch {
		case len(block) == 0:
		case strings.HasPrefix(strings.TrimSpace(block[0]), "curl "):
			copy(commands[at:], block)
		default:
			all = append(all, f.readBlock(at+1, block, known))
		}
		at = end
	}
	more, err := f.readCurl(strings.Join(commands, "\n"))
	all = append(all, more...)
	slices.SortStableFunc(all, func(a, b Request) int { return a.Line - b.Line })
	return all, err
}

// environment returns the variables of JetBrains' http-client.env.json, if there is one. It takes the first
// environment that names this machine.
func (f File) environment() variables {
	known := make(variables)
	var environments map[string]map[string]json.RawMessage
	if text, err := f.beside("http-client.env.json"); err != nil || json.Unmarshal([]byte(text), &environments) != nil {
		return known // each variable that is missing is reported
	}
	for _, name := range slices.Sorted(maps.Keys(environments)) {
		local := len(environments) == 1
		for variable, value := range environments[name] {
			known[variable] = scalar(value)
			local = local || strings.Contains(known[variable], "localhost") ||
				strings.Contains(known[variable], "127.0.0.1")
		}
		if local {
			break
		}
		clear(known)
	}
	return known
}

// define reports whether a line is the definition of a variable, and follows it.
func (all variables) define(line string) bool {
	m := definition.FindStringSubmatch(line)
	if m != nil {
		all[m[1]] = all.expand(m[2])
	}
	return m != nil
}

// readPreamble takes the comments, definitions and scripts before a request, and returns how many lines they have.
func (all variables) readPreamble(lines []string) int {
	inScript := false
	for i, line := range lines {
		if inScript || strings.HasPrefix(line, "< ") {
			inScript = (inScript || strings.Contains(line, "{%")) && !strings.Contains(line, "%}")
		} else if !isBlank(line) && !isComment(line) && !all.define(line) {
			return i
		}
	}
	return len(lines)
}

// readBlock reads a request, whose first line has some number.
func (f File) readBlock(number int, lines []string, known variables) Request {
	m := requestLine.FindStringSubmatch(strings.TrimSpace(lines[0]))
	if m == nil {
		return Request{Line: number, Problem: errors.New("it does not begin with a method and a URL")}
	}
	if end := slices.IndexFunc(lines, notSent); end >= 0 {
		lines = lines[:end]
	}
	r, target := Request{Line: number}, []string{m[2], m[3]}
	for lines = lines[1:]; len(lines) > 0 && !isBlank(lines[0]); lines = lines[1:] {
		line := strings.TrimSpace(lines[0])
		continues := strings.ContainsAny(line[:1], "/?&") || lines[0][0] != line[0] && !headerLine.MatchString(line)
		switch account := plainAccount.FindStringSubmatch(line); {
		case isComment(line):
		case continues && r.Header == nil:
			target = append(target, line)
		case account != nil:
			r.setDefault("Authorization", basic(account[1]+":"+account[2]))
		default:
			r.Header = append(r.Header, line)
		}
	}
	for i := range target {
		target[i] = version.ReplaceAllString(target[i], "")
	}
	r.Method, r.Target = cmp.Or(strings.ToUpper(m[1]), http.MethodGet), strings.Join(target, "")
	if strings.EqualFold(r.header("X-Request-Type"), "GraphQL") {
		r.refuse(errors.New("its body is GraphQL; write it as JSON"))
	}
	f.readBody(&r, lines, known)
	return r
}

func (f File) readBody(r *Request, lines []string, known variables) {
	lines = slices.DeleteFunc(slices.Clone(lines), func(line string) bool {
		return isComment(line) || known.define(line)
	})
	for i, size := 0, 0; i < len(lines) && size <= largestBody; i++ {
		if m := inclusion.FindStringSubmatch(lines[i]); m != nil {
			text, err := f.beside(m[1])
			r.refuse(err)
			lines[i] = known.expand(text)
		}
		size += len(lines[i])
	}
	r.Body = strings.TrimSpace(strings.Join(lines, "\n"))
	switch contentType := r.header("Content-Type"); {
	case strings.HasPrefix(contentType, requests.FormType):
		r.Body = strings.ReplaceAll(spaceInForm.ReplaceAllString(r.Body, "$1"), " ", "%20")
	case strings.HasPrefix(contentType, "multipart/"):
		r.Body = strings.TrimSpace(strings.Join(lines, "\r\n"))
	}
}
