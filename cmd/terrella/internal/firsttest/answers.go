package firsttest

// This file reads the user's answers to a refused route, from --try or from the terminal.

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/serial/requests"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/setup/recording"
	"github.com/terrella-go/terrella/internal/setup/routes"
)

// An answer is a request, or else a statement of SQL.
type answer struct {
	Route *routes.Route `json:"Route,omitempty"`
	SQL   string        `json:"SQL,omitempty"`

	// unsent names the headers of a new answer that the test's client sets itself.
	unsent []string
	isNew  bool // the user has not heard yet what has come of it
}

// isComplete reports whether the answer can be tried. An answer from an edited file may be incomplete.
func (a answer) isComplete() bool {
	if a.Route == nil {
		return a.SQL != ""
	}
	for _, fallback := range a.Route.Fallbacks {
		if len(fallback.Paths) == 0 {
			return false
		}
	}
	return len(a.Route.Paths) > 0
}

type answers []answer

var (
	named          = regexp.MustCompile(`^([A-Za-z]\w*) = `)
	bracketedIndex = regexp.MustCompile(`\$\{[A-Za-z][\w.-]*\[\d+\][\w.-]*\}`)
	// asInTest matches a request as package workload reads it.
	asInTest = regexp.MustCompile(`^(as [A-Za-z]\w*: +)?[A-Z]+ (/|https?://|\$\{)`)
	// asStatement matches the SQL that can prepare data.
	asStatement = regexp.MustCompile(
		`(?i)^(--|/\*|(insert|update|delete|replace|merge|with|select|call|do|begin|set|use|create|alter|truncate)\b)`)
)

// readAnswers returns those of a text, which may have several curl commands.
func readAnswers(text string) (all answers, _ error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return nil, nil
	}
	if wrong := bracketedIndex.FindString(text); wrong != "" {
		return nil, fmt.Errorf("%s is no reference; write an index after a dot, as in ${list.data.0.id}", wrong)
	}
	var name string
	if m := named.FindStringSubmatch(text); m != nil {
		name, text = m[1], strings.TrimSpace(text[len(m[0]):])
	}
	var read []recording.Request
	switch {
	case asInTest.MatchString(text):
		read = []recording.Request{recording.FromTest(requests.Parse(text))}
	case asStatement.MatchString(text):
		return answers{{SQL: text, isNew: true}}, nil
	case strings.Contains(text, "curl"):
		var err error
		if read, err = readCurl(text); err != nil {
			return nil, err
		}
	}
	for _, r := range read {
		r.Name, name = name, ""
		own, leftOut := routes.FromRecording("", explore.Answer, []recording.Request{r})
		if leftOut != nil {
			return nil, fmt.Errorf("the request can't be sent, because %w", leftOut[0].Problem)
		}
		for _, route := range own {
			all = append(all, answer{Route: &route, unsent: routes.ConnectionHeaders(r), isNew: true})
		}
	}
	if all == nil {
		return nil, errors.New(`want a curl command, a request such as 'POST /orders {"sku": "mug"}', ` +
			"or a statement of SQL that changes data")
	}
	return all, nil
}

// placeholder matches one of package workload, which the user may have escaped for the shell.
var placeholder = regexp.MustCompile(`\\?\$(\{[A-Za-z]\w*(\.[\w-]+)+\}|value\b|number\b)`)

// readCurl reads some commands. It hides their placeholders meanwhile, which would pass for variables of the shell.
func readCurl(text string) ([]recording.Request, error) {
	var pairs []string
	text = placeholder.ReplaceAllStringFunc(text, func(found string) string {
		word := fmt.Sprintf("_placeholder%d_", len(pairs))
		pairs = append(pairs, word, strings.TrimPrefix(found, `\`))
		return word
	})
	all, err := readRecordingIn(".", "", []byte(text))
	restore := strings.NewReplacer(pairs...).Replace
	for i, r := range all {
		all[i].Target, all[i].Body = restore(r.Target), restore(r.Body)
		for j, line := range r.Header {
			r.Header[j] = restoreHeader(line, restore)
		}
	}
	return all, err
}

// restoreHeader also finds the placeholders in an account that was encoded for basic authentication.
func restoreHeader(line string, restore func(string) string) string {
	const basic = "Authorization: Basic "
	encoded, isBasic := strings.CutPrefix(line, basic)
	account, err := base64.StdEncoding.DecodeString(encoded)
	if isBasic && err == nil && restore(string(account)) != string(account) {
		line = basic + string(account)
	}
	return restore(line)
}

// with returns the answers and some more. One takes the place of an earlier one that is equal, or has its name.
func (all answers) with(more answers) answers {
	all = slices.Clone(all)
	for _, a := range more {
		if i := slices.IndexFunc(all, a.replaces); i >= 0 {
			all[i] = a
		} else {
			all = append(all, a)
		}
	}
	return all
}

func (a answer) replaces(old answer) bool {
	if a.Route != nil && old.Route != nil && a.Route.Name != "" {
		return a.Route.Name == old.Route.Name
	}
	x, _ := json.Marshal(a) // they have only texts and numbers
	y, _ := json.Marshal(old)
	return bytes.Equal(x, y)
}

// split returns the requests, with their numbers as their lines, and the statements.
func (all answers) split() (given []routes.Route, sql []string) {
	for _, a := range all {
		if a.Route == nil {
			sql = append(sql, a.SQL)
			continue
		}
		route := *a.Route
		route.Line, route.Fallbacks = len(given)+1, slices.Clone(route.Fallbacks)
		for i := range route.Fallbacks {
			route.Fallbacks[i].Line = route.Line
		}
		given = append(given, route)
	}
	return given, sql
}

// addAnswers refuses SQL if there is no database for it.
func (s *stackTest) addAnswers(more answers) error {
	if _, sql := more.split(); sql != nil && s.Plan.Databases == nil {
		return errors.New("SQL needs a service of PostgreSQL, MySQL or MariaDB in the compose file")
	}
	s.answers = s.answers.with(more)
	return nil
}

// askForAnswer reports whether the user gives one.
func (s *stackTest) askForAnswer(to io.Writer, lines *bufio.Scanner) bool {
	for {
		fmt.Fprint(to, "\nPaste a curl command or a statement of SQL to try it, or press Enter to finish: ")
		text := readCommand(lines)
		if strings.TrimSpace(text) == "" {
			return false
		}
		more, err := readAnswers(text)
		if err == nil {
			err = s.addAnswers(more)
		}
		if err == nil {
			return true
		}
		fmt.Fprintln(to, outside.Line(err.Error()))
	}
}

// completeCommand matches a text that does not end within quotes, or with a backslash.
var completeCommand = regexp.MustCompile(`(?s)^([^\\'"]|\\.|'[^']*'|"([^\\"]|\\.)*")*$`)

// readCommand reads lines until they are complete, or one is empty.
func readCommand(lines *bufio.Scanner) (text string) {
	for lines.Scan() && lines.Text() != "" {
		text += lines.Text()
		if completeCommand.MatchString(text) {
			break
		}
		text += "\n"
	}
	return text
}
