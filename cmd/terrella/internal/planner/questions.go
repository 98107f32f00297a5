package planner

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/base/source"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// A Question is something that a plan leaves open.
type Question struct {
	Service string `json:"service,omitempty"`
	Text    string `json:"text"`
	// Blocks says that no world can start until it is answered.
	Blocks bool `json:"blocks"`
	// Omits says that it is about something that the plan leaves out or replaces.
	Omits   bool     `json:"omits,omitempty"`
	Answers []Answer `json:"answers,omitempty"`

	ofCode   bool   // it is about source that is missing
	variable string // that a plain text would be the value of, or ""
	weight   int    // by how much it makes the plan less complete
}

// What a question weighs if it blocks, or else if it is about something that the compose files lack.
const blockingWeight, lackingWeight, guessedWeight = 10, 2, 1

// An Answer is an option for --with, or a command to run first.
type Answer struct {
	Option  string `json:"option,omitempty"`
	Command string `json:"command,omitempty"`

	option   stackplan.Option
	pull     []string  // the arguments of terrella pull
	copies   [2]string // a file to another
	generate string    // the directory in which go generate runs
}

func with(name string, args ...string) Answer {
	o := stackplan.Call(name, args...)
	return Answer{Option: o.String(), option: o}
}

func pull(args ...string) Answer {
	a := Answer{Command: "terrella pull", pull: args}
	for _, arg := range args {
		a.Command += " " + shell.Quote(arg)
	}
	return a
}

// Blocked reports whether a question has to be answered first.
func (s *Stack) Blocked() bool {
	return slices.ContainsFunc(s.Questions, func(q Question) bool { return q.Blocks })
}

// LacksCode reports whether a program is known not to compile.
func (s *Stack) LacksCode() bool {
	return slices.ContainsFunc(s.Questions, func(q Question) bool { return q.ofCode })
}

// maxAnswers is how many of one kind are offered.
const maxAnswers = 5

func (s *Stack) questions() (all []Question) {
	for _, p := range s.Plan.Problems {
		all = append(all, s.aboutProblem(p))
	}
	for _, o := range s.Plan.Omissions {
		all = append(all, s.aboutOmission(o)...)
	}
	code := sources{settings: s.settings()}
	for _, one := range s.own() {
		all = append(all, code.questionsAbout(one, s.Files != nil)...)
	}
	for _, o := range s.Guessed {
		if o.pull != "" {
			all = append(all, Question{
				Service: o.Args[0], Answers: []Answer{pull(o.pull)}, Omits: true, weight: lackingWeight,
				Text: o.Args[0] + " is left out, since the cache lacks its image, " +
					"and no setting of your programs is known to name it",
			})
		}
	}
	for _, name := range s.Plan.Unset {
		all = append(all, Question{
			Text:    fmt.Sprintf("the variable %s is not set, so the compose file gets an empty text for it", name),
			Answers: []Answer{with("Variable", name, "VALUE")}, Omits: true, variable: name, weight: lackingWeight,
		})
	}
	for _, one := range s.own() {
		if all = append(all, aboutHosts(one)...); one.Sample != "" && !one.Job {
			all = append(all, aboutSample(one))
		}
	}
	if s.Files != nil {
		all = slices.Concat(all, s.aboutMains(), s.aboutMigrations(&code))
	}
	return all
}

func (s *Stack) aboutProblem(p stackplan.Problem) Question {
	q := Question{Service: p.Service, Text: p.Text, Blocks: true, weight: blockingWeight}
	if p.Pull != "" {
		q.Answers = append(q.Answers, pull(p.Pull))
	}
	if p.NeedsProgram {
		// The package that has the service's name is the most likely one.
		mains := filter(s.Mains, func(dir string) bool { return strings.Contains(p.Service, filepath.Base(dir)) })
		if mains == nil && p.Pull == "" {
			mains = servicesAmong(s.Mains, s.Top)
		}
		for _, dir := range mains[:min(len(mains), maxAnswers)] {
			q.Answers = append(q.Answers, with("Package", p.Service, s.Program(dir)))
		}
	}
	if sample := s.sample(); p.Built && sample != "" { // a Dockerfile may copy the file
		q.Answers = append(q.Answers, copyOf(sample))
	}
	if p.Built {
		q.Answers = append(q.Answers, s.pullBuilt())
	}
	if p.Option.Name != "" {
		q.Answers = append(q.Answers, with(p.Option.Name, p.Option.Args...))
	}
	return q
}

// pullBuilt returns the answer that takes the images which the team has built.
func (s *Stack) pullBuilt() Answer {
	args := []string{"--built"}
	for _, file := range s.Files {
		args = append(args, "-f", relative(file))
	}
	return pull(args...)
}

// aboutOmission returns a question, unless the test has all options that would answer it.
func (s *Stack) aboutOmission(o stackplan.Omission) []Question {
	q := Question{Service: o.Service, Text: o.Text, Omits: true}
	for _, option := range o.Options {
		args := slices.Clone(option.Args)
		if slices.Contains(s.Mains, args[0]) {
			args[0] = s.Program(args[0])
		}
		if !s.Has(option.Name, args...) {
			q.Answers = append(q.Answers, with(option.Name, args...))
		}
	}
	switch {
	case len(q.Answers) > 1:
		q.Text += ". To do the same, take all of these options"
	case o.Options != nil && q.Answers == nil:
		return nil
	case o.Options == nil && o.Variable != "":
		q.Answers, q.variable = []Answer{with("Variable", o.Variable, "VALUE")}, o.Variable
	case o.Built:
		q.Answers = []Answer{s.pullBuilt()}
	case o.Absent:
		q.weight = lackingWeight
	}
	return []Question{q}
}

func aboutSample(one stackplan.Service) Question {
	q := Question{Service: one.Name, Omits: true}
	q.Text = fmt.Sprintf("%s gets %s, but no .env, which it may read", one.Name, one.Sample)
	if !hasDotenv(filepath.Dir(one.Sample)) { // else .dockerignore leaves it out
		q.Answers = []Answer{copyOf(one.Sample)}
	}
	return q
}

func hasDotenv(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, ".env"))
	return err == nil
}

// sample returns that of the repository's .env if it has only that, and else "".
func (s *Stack) sample() (found string) {
	tree.Walk(s.Top, 0, func(name string) {
		if stackplan.IsSample(name) && !hasDotenv(s.Top) {
			found = relative(filepath.Join(s.Top, name))
		}
	})
	return found
}

// assignment matches one in a file such as .env, unless its value is empty.
var assignment = regexp.MustCompile(`(?m)^(?:export +)?(\w+) *= *["']?[^\s"']`)

// settings returns the variables that the repository's .env sets, or its sample.
func (s *Stack) settings() (names []string) {
	const largest = 1 << 20
	text, _ := outside.ReadFile(cmp.Or(s.sample(), filepath.Join(s.Top, ".env")), largest) // there may be none
	text, _ = outside.Text(text)
	for _, m := range assignment.FindAllSubmatch(text, -1) {
		names = append(names, string(m[1]))
	}
	return names
}

// copyOf returns the answer that makes a .env of its sample.
func copyOf(sample string) Answer {
	to := filepath.Join(filepath.Dir(sample), ".env")
	return Answer{Command: "cp " + shell.File(sample) + " " + shell.File(to), copies: [2]string{sample, to}}
}

// DotenvCommands returns the commands by which the questions offer to make a .env of its sample.
func (s *Stack) DotenvCommands() (commands []string) {
	for _, q := range s.Questions {
		for _, a := range q.Answers {
			if a.copies[0] != "" && !slices.Contains(commands, a.Command) {
				commands = append(commands, a.Command)
			}
		}
	}
	return commands
}

// aboutHosts names those that a service would look for in vain.
func aboutHosts(one stackplan.Service) (all []Question) {
	q := Question{Service: one.Name}
	var names []string
	for _, h := range one.Strangers {
		where := "an argument"
		if h.Setting != "" {
			where = h.Setting
		}
		if h.Meant != "" {
			own := Question{Service: one.Name, Omits: true, weight: lackingWeight, Text: fmt.Sprintf(
				"%s has %s in %s, with the port of %s. In a container that name leads to the container itself",
				one.Name, h.Name, where, h.Meant)}
			if h.Setting != "" {
				own.Answers = []Answer{with("Env", one.Name, h.Setting, h.Mended)}
			}
			all = append(all, own)
			continue
		}
		// A name with a dot is one of the internet, which no compose file would have.
		if names = append(names, fmt.Sprintf("%s (in %s)", h.Name, where)); !strings.Contains(h.Name, ".") {
			q.weight += lackingWeight
			q.Omits = true
		}
	}
	if names != nil {
		q.Text = fmt.Sprintf("no service answers to these hosts of %s: %s", one.Name, some(names))
		if strings.Contains(strings.Join(names, ""), ".") {
			q.Text += ". One on the internet gets a fake if a program calls it"
		}
		all = append(all, q)
	}
	return all
}

// aboutMains asks which programs are services if init has guessed several, and names those that don't run.
func (s *Stack) aboutMains() (all []Question) {
	if guessed := filter(s.Guessed, func(o Option) bool { return o.Name == "Program" }); len(guessed) > 1 {
		q := Question{Omits: true, Text: "the compose file starts none of your programs, so all that look like " +
			"services run beside it, without arguments. If you name some, only those run"}
		for _, o := range guessed {
			q.Answers = append(q.Answers, with(o.Name, o.Args...))
		}
		all = append(all, q)
	}
	unused := filter(s.Mains, func(dir string) bool { return !slices.Contains(s.packages(), dir) })
	if unused == nil || len(s.Plan.Problems) > 0 {
		return all
	}
	q := Question{Text: "these main packages don't run: " + SomePaths(unused)}
	for _, dir := range filter(servicesAmong(s.Mains, s.Top), migrates) {
		if !slices.Contains(unused, dir) {
			continue
		}
		q.Answers, q.Omits = append(q.Answers, with("Setup", s.Program(dir))), true
	}
	return append(all, q)
}

// some returns the start of a list.
func some(names []string) string { return source.Some(names, 6) }
