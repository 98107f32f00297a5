package lint

import (
	"fmt"
	"io"
	"strings"

	"github.com/rhysd/actionlint"
	"go.yaml.in/yaml/v3"
)

// knownActions replaces the versions of actions that are newer than actionlint by the last ones that it knows.
// Otherwise it would not check their inputs at all.
var knownActions = strings.NewReplacer(
	"actions/checkout@v7", "actions/checkout@v6", "actions/setup-go@v7", "actions/setup-go@v6",
	"actions/cache@v6", "actions/cache@v5",
)

// GitHub returns what is wrong with a workflow of GitHub, and the scripts in it.
func GitHub(name string, data []byte) (problems, scripts []string) {
	linter, err := actionlint.NewLinter(io.Discard, &actionlint.LinterOptions{})
	if err != nil {
		return []string{err.Error()}, nil
	}
	found, err := linter.Lint(name, []byte(knownActions.Replace(string(data))), nil)
	if err != nil {
		problems = append(problems, err.Error())
	}
	for _, e := range found {
		problems = append(problems, fmt.Sprintf("%d:%d: %s", e.Line, e.Column, e.Message))
	}
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct{ Run string }
		}
	}
	if err := yaml.Unmarshal(data, &workflow); err != nil {
		return append(problems, err.Error()), nil
	}
	for _, j := range workflow.Jobs {
		for _, s := range j.Steps {
			if s.Run != "" {
				scripts = append(scripts, s.Run)
			}
		}
	}
	return problems, scripts
}
