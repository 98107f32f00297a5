// Package goserver has what the servers that are Go programs share: how they run, and how their images are read.
package goserver

import (
	"slices"

	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A Base is what the servers that are Go programs have in common.
type Base struct {
	Args  []string // without the program's name
	At    string   // the port of clients
	Files *hooks.Image
}

// Port returns the port of clients.
func (g *Base) Port(*server.Instance) string { return g.At }

// StepOf returns the step that runs a program with the server's arguments.
func (g *Base) StepOf(p control.Program, name string) control.Step {
	return control.Step{Program: p, Args: append([]string{name}, g.Args...)}
}

// Supervise has the server start again when it gives up, and returns its files.
func (g *Base) Supervise(s *server.Instance) (*hooks.Image, error) {
	s.Container.Restart = max(s.Container.Restart, api.RestartOnFailure)
	return g.Files, nil
}

// AsFlags returns the settings as flags, except those that have some names.
func AsFlags(settings []server.Setting, except ...string) (flags []string) {
	for _, s := range settings {
		if !slices.Contains(except, s.Name) {
			flags = append(flags, "--"+s.Name+"="+s.Value)
		}
	}
	return flags
}
