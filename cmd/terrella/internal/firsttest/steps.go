package firsttest

// This file has the steps by which init comes to the test of a stack: it plans the start, sees that the programs do
// start, and then tries requests for as long as the user has answers.

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/terrella-go/terrella/cmd/terrella/internal/build"
	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/cmd/terrella/internal/planner"
	"github.com/terrella-go/terrella/cmd/terrella/internal/self"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

func (s *stackTest) initialize(to io.Writer, input given, result *initialized) error {
	s.file = filepath.Join(s.setApart(input.dir), input.name)
	if !input.onlyPlan {
		unlock, err := s.lockMemory(to)
		if err != nil {
			return console.Environment(err)
		}
		defer unlock()
	}
	m, err := s.take(input)
	if err != nil {
		return err
	}
	if s.recorded, result.Warnings, err = readRecordings(s.recordings); err != nil {
		return err
	}
	printParagraphs(to, result.Warnings...)
	if err := s.plan(); err != nil {
		return err
	}
	if input.tries {
		s.resume(m)
	}
	if s.ran == nil {
		s.showPlan(to, input.asks)
	}
	result.Plan, s.command = s.Reply(), s.again(input.args)
	if err := s.addAnswers(input.answers); err != nil {
		return console.Usage("--try: %w", err)
	}
	switch {
	case input.onlyPlan && s.Blocked():
		return &console.ExitError{Code: console.ExitFailed}
	case input.onlyPlan:
		result.Next = []string{s.command}
		fmt.Fprintf(to, "To write the test:\n  %s\n", s.command)
		return nil
	case s.ran != nil:
	case s.edited:
		return errExists(s.file)
	default:
		if err := s.startPrograms(to, result); err != nil || s.Empty() {
			return err
		}
	}
	return s.findRequests(to, input, result)
}

// take gives the test what the user has told init, now and before. It returns the memory of the test, which may be nil.
func (s *stackTest) take(input given) (m *memory, err error) {
	m, err = s.recall()
	if err != nil {
		return nil, err
	}
	isOwn := isDraft(s.file) || m != nil && m.Text == string(textOf(s.file))
	s.edited = exists(s.file) && !isOwn
	s.lastSeen = string(textOf(s.file))
	switch {
	case !s.edited || input.onlyPlan:
	case !input.tries:
		return nil, errExists(s.file)
	case m == nil:
		return nil, console.Usage("this machine's cache lacks the answers with which %s was written, "+
			"so it stays as it is; add the request to its list yourself, or name another file by --file", s.file)
	}
	// Until the test checks data, a run without --try stands by itself, so that a wrong option can be taken back.
	if m != nil && (input.tries || !isDraft(s.file) && !input.onlyPlan) {
		input.inherit(m)
	}
	if m != nil {
		s.answers = m.Answers
	}
	if input.files != nil {
		s.Stack = *planner.Find(s.Dir, input.files)
	}
	s.recordings, s.Given, s.named = input.recordings, input.options, input.files != nil
	if m != nil && !s.named { // the user's new options are meant for the plan that init has shown
		s.named = s.Keep(m.Files)
	}
	s.fakes = input.fakes
	s.Package, err = packageName(s.Dir)
	return m, err
}

// noteEdits notices if the user has changed the test while init was at work, or waited for an answer.
func (s *stackTest) noteEdits() {
	if exists(s.file) && string(textOf(s.file)) != s.lastSeen {
		s.edited = true
	}
}

// write writes the test as it stands, and remembers what has led to it.
func (s *stackTest) write() error {
	source, names, err := withFreeNames(execute(stackTemplates, s), s.file)
	if err != nil {
		return err
	}
	if !s.ChecksData() {
		source = asDraft(source)
	}
	s.test = names["TestStack"]
	if err := cmp.Or(s.save(source), s.remember(source)); err != nil {
		return console.Environment(err)
	}
	return nil
}

// save writes a text of the test, unless the user has edited the file.
func (s *stackTest) save(source []byte) error {
	if s.noteEdits(); s.edited {
		return nil
	}
	s.lastSeen = string(source)
	return wholefile.Write(s.file, source)
}

// startPrograms writes a test without requests, and returns an error unless the programs start in it.
func (s *stackTest) startPrograms(to io.Writer, result *initialized) (err error) {
	dir := filepath.Dir(s.file)
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return console.Environment(err)
	}
	if err := s.writeModule(to, dir); err != nil {
		return console.Environment(err)
	}
	s.Calm = true
	if err := s.write(); err != nil {
		return err
	}
	defer func() {
		s.Calm = false
		err = cmp.Or(err, s.write())
	}()
	result.File, result.Test = s.file, s.test
	fmt.Fprintf(to, "%s is written.\n", s.file)
	if s.LacksCode() { // go mod tidy would look for it on the internet
		return s.errOpen(s.file)
	}
	if err := build.RequireTerrella(to, dir); err != nil {
		return err
	}
	if s.Blocked() {
		return s.errOpen(s.file)
	}
	tc, err := buildFirstTest(dir)
	if err != nil {
		return err
	}
	tried, err := s.fit(to, tc)
	if err != nil {
		return console.Environment(err)
	}
	if err := s.verdict(to, tried, s.file); err != nil {
		return err
	}
	s.ran = tried.ran
	if s.Empty() {
		printNext(to, dir, s.test, result)
	}
	fmt.Fprintln(to)
	printParagraphs(to, s.summary()...)
	return nil
}

// findRequests tries the guesses and the answers, and gives the test those that work.
func (s *stackTest) findRequests(to io.Writer, input given, result *initialized) error {
	tc, err := build.Prepare(s.Dir)
	if err != nil {
		return err
	}
	guesses, lines := s.guessRequests(to), bufio.NewScanner(os.Stdin)
	asks := input.asks && !input.tries
	for {
		if err := s.tryRequests(to, tc, guesses); errors.Is(err, errProbe) {
			return &console.ExitError{Code: console.ExitFailed, Err: err}
		} else if err != nil {
			return console.Environment(err)
		}
		s.noteEdits()
		s.dropUnusedFakes()
		result.Requests = s.table()
		s.settleAnswers()
		if err := s.write(); err != nil {
			return err
		}
		result.Requests.show(to)
		if !asks || s.failsForLackOfTables() || !result.Requests.wantsAnswer() || !s.askForAnswer(to, lines) {
			break
		}
	}
	result.File, result.Test, result.Warnings = s.file, s.test, append(result.Warnings, s.warnings()...)
	if s.failsForLackOfTables() {
		fmt.Fprintln(to)
		printParagraphs(to, s.warnings()...)
		return &console.ExitError{Code: console.ExitFailed}
	}
	if !asks && result.Requests.wantsAnswer() {
		result.Requests.showHowToAnswer(to, s.baseCommand(input)+" --try")
	}
	fmt.Fprintln(to)
	s.showFakes(to, s.baseCommand(input)+" --try ''")
	printParagraphs(to, s.warnings()...)
	if s.edited {
		fmt.Fprintf(to, "You have edited %s, so it stays as it is. Take what you need from this:\n%s\n",
			s.file, outside.Lines(result.Requests.Code))
	} else {
		printParagraphs(to, s.checks())
		printNext(to, filepath.Dir(s.file), s.test, result)
	}
	if !asks && slices.ContainsFunc(result.Requests.Answers, func(a triedAnswer) bool { return !a.Works }) {
		return &console.ExitError{Code: console.ExitFailed}
	}
	return nil
}

// baseCommand returns the command that can take one more answer.
func (s *stackTest) baseCommand(input given) string {
	command := self.Command() + " init " + shell.Quote(input.dir)
	if input.name != usualName {
		command += " --file " + shell.Quote(input.name)
	}
	return command
}

// printParagraphs prints some paragraphs, which may quote what others have written.
func printParagraphs(to io.Writer, paragraphs ...string) {
	for _, text := range paragraphs {
		fmt.Fprintln(to, source.Wrap(outside.Line(text), lineWidth))
	}
}

const lineWidth = 120
