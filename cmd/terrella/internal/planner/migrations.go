package planner

import (
	"fmt"
	"path"
	"path/filepath"
	"regexp"

	"github.com/terrella-go/terrella/cmd/terrella/internal/tree"
	"github.com/terrella-go/terrella/internal/base/outside"
)

// namesMigrations matches a text that may lead to the files of a schema.
var namesMigrations = regexp.MustCompile(`(?i)migrat|\.sql\b|initdb`).MatchString

// aboutMigrations asks who runs those of the repository, if neither the compose files nor the programs name any.
func (s *Stack) aboutMigrations(code *sources) []Question {
	if s.Plan.Databases == nil {
		return nil
	}
	for _, p := range code.packages {
		if p.migrates {
			return nil
		}
	}
	for _, file := range s.Files {
		if text, _ := outside.ReadFile(file, largestSource); namesMigrations(string(text)) {
			return nil
		}
	}
	for _, one := range s.Plan.Services {
		if one.Job || namesMigrations(fmt.Sprint(one.Commands)) {
			return nil
		}
	}
	var found string
	tree.Walk(s.Top, 4, func(name string) {
		if found == "" && path.Ext(name) == ".sql" && namesMigrations(path.Dir(name)) {
			found = path.Dir(name)
		}
	})
	if found == "" {
		return nil
	}
	return []Question{{
		Omits: true, Answers: []Answer{with("Setup", "COMMAND", "ARGUMENT")},
		Text: "nothing seems to run the migrations in " + Shown(filepath.Join(s.Top, found)) +
			". Name the command that you would run on the host, such as migrate, psql or one of your main packages",
	}}
}
