package planner

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// A Reply is the plan as --json prints it.
type Reply struct {
	Files      []string `json:"files,omitempty"`
	OtherFiles []string `json:"other_files,omitempty"`
	*stackplan.Plan
	Options   []ReplyOption `json:"options,omitempty"`
	Questions []Question    `json:"questions,omitempty"`
}

// A ReplyOption is one that the test gets.
type ReplyOption struct {
	Option string `json:"option"`
	Why    string `json:"why"`
}

// Reply returns the plan for programs to read.
func (s *Stack) Reply() *Reply {
	r := &Reply{Plan: s.Plan, Questions: s.Questions}
	for _, file := range s.Files {
		r.Files = append(r.Files, relative(file))
	}
	for _, file := range s.Others {
		r.OtherFiles = append(r.OtherFiles, relative(file))
	}
	for _, o := range s.Options() {
		r.Options = append(r.Options, ReplyOption{o.String(), o.Why})
	}
	return r
}

// width is that of the lines of a plan.
const width = 120

// say prints a paragraph with a hanging indent. Names in it may come from anybody's files.
func say(to io.Writer, indent, format string, args ...any) {
	for i, line := range strings.Split(outside.Lines(fmt.Sprintf(format, args...)), "\n") {
		if i == 1 {
			indent += "  "
		}
		fmt.Fprintln(to, indent+strings.ReplaceAll(source.Wrap(line, width-len(indent)-2), "\n", "\n  "+indent))
	}
}

// Show prints the plan without its questions.
func (s *Stack) Show(to io.Writer) {
	if s.Files == nil {
		say(to, "", "This is the plan for the programs under %s:", Shown(filepath.Join(s.Top, "cmd")))
	} else {
		say(to, "", "This is the plan for %s:", SomePaths(s.Files))
	}
	for _, one := range s.Plan.Services {
		showService(to, one)
	}
	for _, note := range s.Plan.Notes {
		if slices.ContainsFunc(s.Questions, func(q Question) bool { return q.Text == note }) {
			continue
		}
		say(to, "  ", "Note: %s.", note)
	}
	for _, o := range s.Guessed {
		say(to, "", "The test gets %v (%s).", o.Option, o.Why)
	}
	if len(s.Others) > 0 {
		say(to, "", "It does not use these compose files: %s. %s To choose yourself, give init the files as arguments.",
			SomePaths(s.Others), s.passedOver)
	}
}

func showService(to io.Writer, one stackplan.Service) {
	switch one.Kind {
	case stackplan.Server:
		say(to, "  ", "%s runs the installed server, in the place of the image %s.", one.Name, one.Image)
	case stackplan.StandIn:
		say(to, "  ", "%s runs a server that is written in Go, in the place of the image %s.", one.Name, one.Image)
	case stackplan.Image:
		say(to, "  ", "%s runs the image %s as it is.", one.Name, one.Image)
	case stackplan.Unknown:
		say(to, "  ", "%s has the image %s, for which this machine has nothing to run.", one.Name, one.Image)
	case stackplan.LeftOut:
		say(to, "  ", "%s is left out (%s).", one.Name, one.From)
	default:
		if one.Commands == nil {
			say(to, "  ", "%s has no command that is known.", one.Name)
		} else {
			say(to, "  ", "%s runs this, according to %s:", one.Name, one.From)
		}
		for _, c := range one.Commands {
			fmt.Fprintf(to, "      %s\n", outside.Line(commandLine(c)))
		}
		if place := placeOf(one); place != "" {
			say(to, "    ", "%s", place)
		}
	}
	for _, note := range one.Notes {
		say(to, "    ", "Note: %s.", note)
	}
}

// commandLine returns a command with its package in the place of its name.
func commandLine(c stackplan.Command) string {
	var words []string
	for _, arg := range c.Args {
		words = append(words, shell.Quote(arg))
	}
	if c.Package != "" {
		words[0] = "go run "
		if len(c.Tags) > 0 {
			words[0] += "-tags=" + strings.Join(c.Tags, ",") + " "
		}
		words[0] += shell.Quote(c.Package)
	}
	if c.Optional {
		return fmt.Sprintf("%s    # whenever that starts %s", words[0], c.Args[0])
	}
	return strings.Join(words, " ")
}

// placeOf says where a service starts, and with which files.
func placeOf(one stackplan.Service) string {
	var with []string
	if one.Kind == stackplan.Program && one.Image != "" {
		with = append(with, "the files of the image "+one.Image)
	}
	if one.Files != nil {
		with = append(with, some(one.Files))
	}
	switch {
	case one.Dir == "" && with == nil:
		return ""
	case with == nil:
		return fmt.Sprintf("It starts in %s, and has no file of the repository.", one.Dir)
	case one.Dir == "":
		return fmt.Sprintf("It has %s.", strings.Join(with, ", and "))
	}
	return fmt.Sprintf("It starts in %s, and has %s.", one.Dir, strings.Join(with, ", and "))
}

const (
	minorHeading     = "This is worth a look:"
	omissionsHeading = "The plan leaves out or replaces the following. Can your programs do without it?"
	blockingHeading  = "No world can start until this is settled. Choose one of the lines for each point:"
)

func (q Question) heading() string {
	switch {
	case q.Blocks:
		return blockingHeading
	case q.Omits:
		return omissionsHeading
	}
	return minorHeading
}

// ShowQuestions prints them, each with the flags and commands that answer it.
func (s *Stack) ShowQuestions(to io.Writer) {
	for _, heading := range []string{minorHeading, omissionsHeading, blockingHeading} {
		questions := filter(s.Questions, func(q Question) bool { return q.heading() == heading })
		if questions != nil {
			fmt.Fprintln(to, "\n"+heading)
		}
		for _, q := range questions {
			say(to, "  ", "- %s.", q.Text)
			for _, a := range q.Answers {
				if a.Option != "" {
					a.Command = "--with " + shell.Quote(a.Option)
				}
				fmt.Fprintf(to, "      %s\n", outside.Line(a.Command))
			}
		}
	}
	fmt.Fprintln(to)
}

func relative(name string) string {
	if here, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(here, name); err == nil {
			return rel
		}
	}
	return name
}

// Shown returns a path as the user would type it.
func Shown(name string) string { return outside.Line(relative(name)) }

// SomePaths returns the first of some paths.
func SomePaths(paths []string) string {
	var names []string
	for _, name := range paths {
		if name = Shown(name); name == "." { // a full stop may follow
			name = "./"
		}
		names = append(names, name)
	}
	return some(names)
}
