package main

// This file lists what a world would go without, although it could start. Terrella init asks about each of these.

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
)

// absentDependencies returns the services that others depend on with "required: false", and that don't start.
func absentDependencies(p *types.Project) (all []stack.Omission) {
	for _, name := range p.ServiceNames() {
		for _, other := range slices.Sorted(maps.Keys(p.Services[name].DependsOn)) {
			if _, active := p.Services[other]; active {
				continue
			}
			o := stack.Omission{Service: name, Text: fmt.Sprintf("%s depends on %s, which ", name, other)}
			if disabled, defined := p.DisabledServices[other]; defined {
				o.Text += "starts only with a profile"
				o.Options = [][]string{{"Profiles", disabled.Profiles[0]}}
			} else {
				o.Text += "these compose files lack. If another one has it, give init that file too"
				o.Absent = true
			}
			all = append(all, o)
		}
	}
	return all
}

// replacedDefaults returns the variables that have one value under Docker, which ignores the sample of .env, and
// another in a world.
func replacedDefaults(sample string, defaults map[string]string, env types.Mapping) (all []stack.Omission) {
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if value := env[name]; value == "" || value == defaults[name] {
			continue
		}
		o := stack.Omission{Variable: name, Text: fmt.Sprintf(
			"%s has its value from %s, whereas Docker would take the default in the compose file", name, sample)}
		if !strings.Contains(defaults[name], "$") {
			o.Options = [][]string{{"Variable", name, defaults[name]}}
		}
		all = append(all, o)
	}
	return all
}

// passedOn returns the variables that services would take from the shell.
func (p *project) passedOn() (all []stack.Omission) {
	users := make(map[string][]string)
	for _, service := range p.ServiceNames() {
		for name, value := range p.Services[service].Environment {
			if value == nil && !slices.Contains(p.unset, name) {
				users[name] = append(users[name], service)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(users)) {
		o := stack.Omission{Variable: name, Text: fmt.Sprintf(
			"%s is not set for %s, because a world passes on no variable of your shell", name, some(users[name]))}
		if len(users[name]) == 1 {
			o.Service = users[name][0]
		}
		all = append(all, o)
	}
	return all
}

// unusedCommands returns how a Dockerfile starts a program that runs on the host, if there is more to that than
// its name.
func (p *project) unusedCommands(dir string) []stack.Omission {
	r := p.repository()
	main, err := filepath.Rel(r.root, dir)
	if err != nil {
		return nil
	}
	c := types.ServiceConfig{Name: "program"}
	own := r.dockerfileFor([]string{main}, plain(filepath.Base(dir)), "", c)
	if c.Build = own.config; c.Build == nil {
		return nil
	}
	alone := &types.Project{Name: p.Name, WorkingDir: p.WorkingDir, Services: types.Services{c.Name: c}}
	s := newProject(alone).service(c)
	var o stack.Omission
	commands := []string{strings.Join(slices.Concat(s.Entrypoint, s.Command), " ")}
	if last := len(s.Steps) - 1; last >= 0 {
		if s.Steps[last].Program != dir || last == 0 && len(s.Steps[0].Args) == 1 {
			return nil
		}
		commands = nil
		for _, step := range s.Steps {
			commands = append(commands, strings.Join(step.Args, " "))
			setup := []string{"Setup", cmp.Or(step.Program, step.Args[0])}
			o.Options = append(o.Options, append(setup, step.Args[1:]...))
		}
		o.Options[last][0] = "Program"
	}
	o.Text = fmt.Sprintf("%s starts your program with `%s`, but no service is built from that file",
		own.from, strings.Join(commands, " && "))
	return []stack.Omission{o}
}

// omit adds a note that a plan has to ask about.
func (s *service) omit(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if !slices.Contains(s.Notes, text) {
		s.project.omissions = append(s.project.omissions, stack.Omission{Service: s.Name, Text: s.Name + ": " + text})
	}
	s.note("%s", text)
}

// allOmissions adds to those that were found while the files were loaded.
func (p *project) allOmissions() []stack.Omission {
	all := slices.Concat(p.omissions, p.passedOn())
	for _, dir := range p.programs {
		all = append(all, p.unusedCommands(dir)...)
	}
	return all
}
