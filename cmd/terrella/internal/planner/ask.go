package planner

import (
	"bufio"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/stack/stackplan"
)

// A Terminal is where a user answers questions.
type Terminal struct {
	In  io.Reader
	Out io.Writer
	// Pull runs terrella pull with some arguments, and Generate runs go generate in a module.
	Pull     func(args []string) error
	Generate func(root string) error
}

// Ask shows the plan, and has the user answer its questions. It shows the plan again after each answer, and returns
// when the user agrees to it or the input ends.
func (s *Stack) Ask(t Terminal) {
	lines := bufio.NewScanner(t.In)
	var left []string // the questions that the user has left open
	for changed := true; ; {
		if changed {
			s.Show(t.Out)
		}
		i := slices.IndexFunc(s.Questions, func(q Question) bool {
			return (q.Blocks || q.Omits) && !slices.Contains(left, q.Text)
		})
		var q Question
		if i >= 0 {
			q = s.Questions[i]
			q.prompt(t.Out)
		} else if s.ShowQuestions(t.Out); s.Files != nil {
			fmt.Fprint(t.Out, "Press Enter to go on, "+
				"or type an option such as compose.Setup(\"../cmd/migrate\", \"up\"): ")
		} else {
			return
		}
		if !lines.Scan() {
			fmt.Fprintln(t.Out)
			return
		}
		text := strings.TrimSpace(lines.Text())
		if changed = false; text == "" && i < 0 {
			return
		} else if text == "" {
			left = append(left, q.Text)
		} else if err := s.answer(t, q, text); err != nil {
			fmt.Fprintln(t.Out, outside.Lines(err.Error()))
		} else {
			changed = true
			fmt.Fprintln(t.Out)
		}
	}
}

func (q Question) prompt(to io.Writer) {
	fmt.Fprintln(to)
	say(to, "", "Question: %s.", q.Text)
	if q.variable != "" {
		fmt.Fprint(to, "Type its value, or press Enter to leave it so: ")
		return
	}
	for i, a := range q.Answers {
		if a.Option == "" {
			a.Option = "run " + a.Command
		}
		fmt.Fprintf(to, "  %d. %s\n", i+1, outside.Line(a.Option))
	}
	if q.Answers == nil {
		fmt.Fprint(to, "Type an option, or press Enter to leave it open: ")
	} else {
		fmt.Fprint(to, "Type one or more numbers, or an option with your own arguments, "+
			"or press Enter to leave it open: ")
	}
}

// answer does what the user has typed, and makes the plan anew. After an error the stack has the options as before.
func (s *Stack) answer(t Terminal, q Question, text string) error {
	answers, err := q.read(text)
	given := slices.Clip(s.Given)
	for _, a := range answers {
		switch {
		case err != nil:
		case a.pull != nil:
			err = t.Pull(a.pull)
		case a.copies[0] != "":
			var text []byte
			if text, err = outside.ReadFile(a.copies[0], largestSource); err == nil {
				err = wholefile.Write(a.copies[1], text)
			}
		case a.generate != "":
			err = t.Generate(a.generate)
		default:
			given = append(given, a.option)
		}
	}
	if err != nil {
		return err
	}
	other := *s
	if other.Given = given; len(given) == len(s.Given) {
		return s.Settle()
	} else if err := other.Settle(); err != nil {
		return err
	}
	// A slip of the hand must not stay in the test for good.
	for _, p := range other.Plan.Problems {
		isOld := slices.ContainsFunc(s.Plan.Problems, func(old stackplan.Problem) bool { return old.Text == p.Text })
		if p.Service == "" && !isOld && s.Plan.Services != nil {
			return fmt.Errorf("that is not taken: %s", p.Text)
		}
	}
	*s = other
	return nil
}

// read returns the answers that a text stands for.
func (q Question) read(text string) (answers []Answer, _ error) {
	option, err := stackplan.ParseOption(text)
	switch {
	case err == nil:
		return []Answer{{option: option}}, nil
	case q.variable != "":
		return []Answer{with("Variable", q.variable, text)}, nil
	}
	for word := range strings.FieldsSeq(strings.ReplaceAll(text, ",", " ")) {
		n, _ := strconv.Atoi(word)
		if n < 1 || n > len(q.Answers) {
			return nil, fmt.Errorf("%q is none of the numbers, and no option; %w", text, err)
		}
		answers = append(answers, q.Answers[n-1])
	}
	return answers, nil
}
