package main

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/terrella-go/terrella/sim/compose/reader/internal/script"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/stack"
	"github.com/terrella-go/terrella/sim/compose/reader/internal/tree"
)

// command applies the overrides of the compose file to ENTRYPOINT and CMD.
func (s *service) command() {
	s.Entrypoint, s.Command = s.image.Entrypoint, s.image.Command
	if s.config.Entrypoint != nil {
		s.Entrypoint, s.Command = s.config.Entrypoint, []string{}
		if slices.Equal(s.Entrypoint, []string{""}) {
			s.Entrypoint = []string{}
		}
	}
	if s.config.Command != nil {
		s.Command = s.config.Command
	}
}

// start takes the service's command and its health check apart, and finds its ports.
func (s *service) start() {
	m := &script.Machine{Files: s.image.Files, Dir: s.Dir, Log: s.image.Log, Env: slices.Clone(s.image.Defaults)}
	m.User = cmp.Or(s.config.User, s.image.User)
	if s.Hostname != "" || s.Replicas == 1 {
		m.Env = append(m.Env, "HOSTNAME="+cmp.Or(s.Hostname, s.Name))
	}
	if m.Env = append(m.Env, s.Env...); s.Dir != "" {
		m.Files.Mkdir(s.Dir)
	}
	if len(s.image.Problems) == 0 {
		s.steps(m)
	}
	s.image.Files = m.Files
	s.ports(m.Log.Debuggers)
	s.health(m)

	for _, text := range m.Log.Failures {
		if !slices.ContainsFunc(s.Steps, isGo) && (s.image.Plain || s.Entrypoint != nil) || s.lacksCommand(m) {
			s.problem("", "%s", text)
		} else {
			s.note("%s", text)
		}
	}
	for _, text := range m.Log.Notes {
		s.note("%s", text)
	}
	if len(m.Log.Skipped) > 0 {
		s.note("files that these commands would make or change are missing: %s", some(m.Log.Skipped))
	}
}

func isGo(step stack.Step) bool { return step.Program != "" }

// lacksCommand reports whether a step names a file whose contents are not known.
func (s *service) lacksCommand(m *script.Machine) bool {
	return slices.ContainsFunc(s.Steps, func(step stack.Step) bool {
		n := m.Files.Get(tree.Abs(cmp.Or(step.Dir, s.Dir), step.Args[0]))
		return !isGo(step) && strings.Contains(step.Args[0], "/") && (n == nil || n.Foreign)
	})
}

func (s *service) steps(m *script.Machine) {
	args := slices.Concat(s.Entrypoint, s.Command)
	if len(args) == 0 {
		if s.Built && s.image.Plain {
			s.problem("", "neither its Dockerfile nor the compose file gives it a command")
		}
		return
	}
	// The entrypoint of a published image hands on a shell or a file of the project. All else is its own affair.
	if s.Entrypoint == nil && !script.IsShell(args) && !m.Has(args) {
		return
	}
	var err error
	if s.Steps, err = m.Start(args); err != nil {
		s.problem("", "its command can't be followed: %v", err)
	}
}

func (s *service) health(m *script.Machine) {
	var h stack.Health
	if s.image.Health != nil {
		h = *s.image.Health
	}
	if c := s.config.HealthCheck; c != nil {
		switch {
		case c.Disable || len(c.Test) > 0 && c.Test[0] == "NONE":
			return
		case len(c.Test) == 0:
			if s.image.Health == nil {
				s.note("its health check has no test, and that of the image is not known")
			}
		case c.Test[0] == "CMD":
			h.Args = c.Test[1:]
		case c.Test[0] == "CMD-SHELL":
			h.Args = append([]string{"/bin/sh", "-c"}, c.Test[1:]...)
		default:
			s.problem("healthcheck", "the test of its health check starts with none of CMD, CMD-SHELL and NONE")
		}
		set := func(to *time.Duration, from *types.Duration) {
			if from != nil {
				*to = time.Duration(*from)
			}
		}
		set(&h.Interval, c.Interval)
		set(&h.Timeout, c.Timeout)
		set(&h.StartPeriod, c.StartPeriod)
		if c.Retries != nil {
			h.Retries = int(*c.Retries)
		}
	}
	if len(h.Args) == 0 {
		return
	}
	h.Interval, h.Timeout = cmp.Or(h.Interval, 30*time.Second), cmp.Or(h.Timeout, 30*time.Second)
	h.Retries = cmp.Or(h.Retries, 3)
	var err error
	if h.Steps, err = m.Check(h.Args); err != nil {
		h.Why = err.Error()
	}
	s.Health = &h
}
