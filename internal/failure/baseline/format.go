package baseline

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

// version is the latest one, which adds the words "needs", "failure", "values", "among", "steady", "census" and
// "file". A file without them is written as version 1, so that an update changes no more lines than it has to.
const version = 2

// powerFailure is the value of "needs".
const powerFailure = "power failure"

const digestsPerLine = 12

// newHeading begins a new file.
var newHeading = []string{
	"# The known findings of one test, which fails only for findings that are not listed here.",
	"# go test -sim.baseline=update writes this file, and keeps your comments.",
}

// Encode returns the text of the file.
func (f *File) Encode() []byte {
	lines := slices.Clone(f.heading)
	if f.heading == nil {
		lines = slices.Clone(newHeading)
	}
	add := func(word, value string) { lines = append(lines, word+" "+quote(value)) }
	addDigests := func(word string, values results.Values) {
		for digests := range slices.Chunk(values, digestsPerLine) {
			add(word, strings.Trim(fmt.Sprintf("%08x", digests), "[]"))
		}
	}
	if len(f.Failures) > 0 || slices.ContainsFunc(f.Entries, func(e Entry) bool { return e.PowerFailure }) {
		add("baseline", strconv.Itoa(version))
	} else {
		add("baseline", "1")
	}
	byName := func(a, b Working) int { return strings.Compare(a.Name, b.Name) }
	for i, w := range slices.SortedStableFunc(slices.Values(f.Working), byName) {
		if i == 0 {
			lines = append(lines, "")
		}
		lines = append(lines, w.comments...)
		add("works", w.Name)
	}
	byRequest := func(a, b Entry) int { return samebug.ByRequest(a.Anomaly, b.Anomaly) }
	for _, e := range slices.SortedStableFunc(slices.Values(f.Entries), byRequest) {
		lines = slices.Concat(lines, []string{""}, e.Comments)
		add("finding", e.Kind)
		add("\trequest", e.Request)
		if e.With != "" {
			add("\twith", e.With)
		}
		if e.Client != "" {
			add("\tclient", string(e.Client))
		}
		if e.PowerFailure {
			add("\tneeds", powerFailure)
		}
		for _, d := range e.Differences {
			add("\t"+string(d.How), d.Where)
		}
		if e.Keep {
			lines = append(lines, "\tkeep")
		}
	}
	for _, known := range f.Failures {
		lines = slices.Concat(lines, []string{""}, known.Comments)
		add("failure", known.Title)
		if known.Limit.Count > 0 {
			add("\tvalues", strconv.Itoa(known.Limit.Count))
		}
		addDigests("\tamong", known.Limit.Among)
		addDigests("\tsteady", known.Limit.Steady)
		if census := known.Limit.Census; census != nil {
			add("\tcensus", strings.Trim(fmt.Sprint(census), "[]"))
		}
		add("\tfile", known.File)
	}
	if f.footing != nil {
		lines = slices.Concat(lines, []string{""}, f.footing)
	}
	return []byte(strings.Join(lines, "\n") + "\n")
}

// quote writes a value as a Go string if it would not be read back as it is.
func quote(value string) string {
	isUnprintable := func(r rune) bool { return !unicode.IsPrint(r) || r == utf8.RuneError }
	isPlain := value != "" && value == strings.TrimSpace(value) && value[0] != '"'
	if isPlain && !strings.ContainsFunc(value, isUnprintable) && commentIn(value) < 0 {
		return value
	}
	return strconv.Quote(value)
}

// commentIn returns where a comment begins after a value, or -1. Its # stands alone, unlike the # in "POST /orders #2".
func commentIn(text string) int {
	padded := " " + strings.ReplaceAll(text, "\t", " ") + " "
	return strings.Index(padded, " # ")
}

// Parse reads the text of a file, however an editor has saved it.
func Parse(data []byte) (*File, error) {
	data, err := outside.Text(data)
	if err != nil {
		return nil, err
	}
	p := &parser{file: new(File)}
	for i, line := range strings.Split(string(data), "\n") {
		if err := p.parseLine(strings.TrimSpace(line), i+1); err != nil {
			return nil, fmt.Errorf("line %d: %w", i+1, err)
		}
	}
	if !p.hasVersion {
		return nil, errors.New(`it has no line "baseline 1"`)
	}
	p.file.footing = p.comments
	return p.file, p.endEntry()
}

// A parser reads one file, line by line.
type parser struct {
	file       *File
	hasVersion bool
	comments   []string // since the last line that was none
	entry      *Entry   // that is being read, or nil
	failure    *Failure // that is being read instead, or nil
	entryLine  int
}

func (p *parser) takeComments() []string {
	comments := p.comments
	p.comments = nil
	return comments
}

func (p *parser) parseLine(line string, number int) error {
	switch {
	case line == "":
		return nil
	case line[0] == '#':
		p.comments = append(p.comments, line)
		return nil
	case strings.HasPrefix(line, "<<<<<<<"):
		return errors.New("git has left a conflict here; keep the findings of both sides")
	}
	word := strings.Fields(line)[0]
	value, err := p.parseValue(strings.TrimSpace(line[len(word):]))
	switch {
	case err != nil:
		return err
	case !p.hasVersion:
		return p.parseVersion(word, value)
	case value == "" && word != "keep":
		return fmt.Errorf("%.40q needs a value", word)
	case word == "file":
		return p.parseFile(value)
	case word == "values", word == "among", word == "steady", word == "census":
		return p.parseLimit(word, value)
	case word != "works" && word != "finding" && word != "failure":
		return p.parseField(word, value)
	}
	if err := p.endEntry(); err != nil {
		return err
	}
	switch word {
	case "works":
		p.file.Working = append(p.file.Working, Working{value, p.takeComments()})
	case "failure":
		p.failure = &Failure{Title: value, Comments: p.takeComments()}
	default:
		p.entry = &Entry{Anomaly: plan.Anomaly{Kind: value}, Comments: p.takeComments()}
	}
	p.entryLine = number
	return nil
}

// parseFile reads the line that completes a known failure.
func (p *parser) parseFile(name string) error {
	if p.failure == nil {
		return errors.New(`"file" has no line "failure" above it`)
	}
	p.failure.File = name
	p.failure.Comments = append(p.failure.Comments, p.takeComments()...)
	p.file.Failures = append(p.file.Failures, *p.failure)
	p.failure = nil
	return nil
}

func (p *parser) parseLimit(word, value string) (err error) {
	if p.failure == nil {
		return fmt.Errorf(`%q has to stand between the lines "failure" and "file"`, word)
	}
	limit := &p.failure.Limit
	switch word {
	case "values":
		if limit.Count, err = strconv.Atoi(value); err != nil || limit.Count < 1 {
			return fmt.Errorf("values is %.40q; want a positive number", value)
		}
	case "among":
		limit.Among, err = withDigests(limit.Among, word, value)
	case "steady":
		limit.Steady, err = withDigests(limit.Steady, word, value)
	case "census":
		limit.Census, err = parseCensus(value)
	}
	return err
}

// withDigests adds the digests of a line to those of the earlier lines with its word.
func withDigests(digests results.Values, word, line string) (results.Values, error) {
	for text := range strings.FieldsSeq(line) {
		digest, err := strconv.ParseUint(text, 16, 32)
		if err != nil {
			return nil, fmt.Errorf("%s has %.40q; want digests of eight hexadecimal digits", word, text)
		}
		digests = append(digests, uint32(digest))
	}
	return digests.With(nil), nil
}

func parseCensus(line string) (counts []int, err error) {
	for text := range strings.FieldsSeq(line) {
		count, err := strconv.ParseUint(text, 10, 31)
		if err != nil {
			return nil, fmt.Errorf("census has %.40q; want a number of values for each world", text)
		}
		counts = append(counts, int(count))
	}
	return counts, nil
}

// parseValue reads the rest of a line, and notes the comment at its end.
func (p *parser) parseValue(text string) (value string, err error) {
	value, rest := text, ""
	if strings.HasPrefix(text, `"`) {
		quoted, err := strconv.QuotedPrefix(text)
		if err != nil {
			return "", fmt.Errorf("%.60s is no Go string", text)
		}
		value, _ = strconv.Unquote(quoted) // QuotedPrefix has checked it
		rest = strings.TrimSpace(text[len(quoted):])
	} else if i := commentIn(text); i >= 0 {
		value, rest = strings.TrimSpace(text[:i]), text[i:]
	}
	if rest != "" && rest[0] != '#' {
		return "", fmt.Errorf("%.40q follows a quoted value", rest)
	}
	if rest != "" {
		p.comments = append(p.comments, rest)
	}
	return value, nil
}

func (p *parser) parseVersion(word, value string) error {
	n, err := strconv.Atoi(value)
	if word != "baseline" || err != nil || n < 1 {
		return errors.New(`want "baseline 1" before anything but comments`)
	}
	p.hasVersion = true
	p.file.heading = append([]string{}, p.takeComments()...)
	return outside.CheckVersion("baseline", n, version)
}

// parseField reads a line of the present entry.
func (p *parser) parseField(word, value string) error {
	const words = "works, finding, request, with, client, needs, missing, extra, column, message, keep, " +
		"failure, values, among, steady, census and file"
	e := p.entry
	if e == nil {
		e = new(Entry)
	}
	e.Comments = append(e.Comments, p.takeComments()...)
	var once *string
	switch word {
	case "request":
		once = &e.Request
	case "with":
		once = &e.With
	case "client":
		once = (*string)(&e.Client)
		if !slices.Contains([]plan.ClientView{plan.SawAccepted, plan.SawRefused, plan.SawError}, plan.ClientView(value)) {
			return fmt.Errorf("client is %.40q; want accepted, refused or error", value)
		}
	case "needs":
		e.PowerFailure = true
		if value != powerFailure {
			return fmt.Errorf("needs is %.40q; want %s", value, powerFailure)
		}
	case string(plan.Missing), string(plan.Extra), string(plan.Column), string(plan.Message):
		e.Anomaly = e.Adding(plan.Difference{How: plan.How(word), Where: value})
	case "keep":
		e.Keep = true
		if value != "" {
			return errors.New("keep takes no value; begin a comment with #")
		}
	default:
		return fmt.Errorf("unknown word %.40q; there are %s, and a comment begins with #", word, words)
	}
	switch {
	case p.entry == nil:
		return fmt.Errorf("%q has no line \"finding\" above it", word)
	case once != nil && *once != "":
		return fmt.Errorf("the finding of line %d has %q twice", p.entryLine, word)
	case once != nil:
		*once = value
	}
	return nil
}

func (p *parser) endEntry() error {
	if p.failure != nil {
		return fmt.Errorf("the failure of line %d has no file", p.entryLine)
	}
	e := p.entry
	if e == nil {
		return nil
	}
	if e.Request == "" {
		return fmt.Errorf("the finding of line %d has no request", p.entryLine)
	}
	p.file.Entries = append(p.file.Entries, *e)
	p.entry = nil
	return nil
}
