//go:build linux

package process

import (
	"slices"
	"strings"
	"time"
)

// Getenv returns a variable of the environment.
func (p *Process) Getenv(name string) (value string, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	value, ok = p.env[name]
	return value, ok
}

func (p *Process) Setenv(name, value string) {
	var zone *time.Location
	if name == "TZ" {
		if l, err := time.LoadLocation(strings.TrimPrefix(value, ":")); err == nil {
			zone = l
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.env[name]; !ok {
		p.order = append(p.order, name)
	}
	p.env[name] = value
	if name == "TZ" {
		p.zone = zone
	}
}

// Unsetenv removes a variable from the environment.
func (p *Process) Unsetenv(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.env, name)
	p.order = slices.DeleteFunc(p.order, func(n string) bool { return n == name })
}

// Environ returns the environment as "name=value", in the order in which it was set.
func (p *Process) Environ() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := make([]string, len(p.order))
	for i, name := range p.order {
		all[i] = name + "=" + p.env[name]
	}
	return all
}

// Zone returns the time zone that TZ names, nil for none.
func (p *Process) Zone() *time.Location {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.zone
}
