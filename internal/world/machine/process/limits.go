//go:build linux

package process

import (
	"maps"
	"math"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// settings are what a process has changed by setrlimit and prctl.
type settings struct {
	mu      turn.Lock
	limits  map[int]syscall.Rlimit
	options map[int]uintptr // by the number that sets them
	name    []byte
	threads map[int]string // the names of those that have their own
}

// inherit gives a child what it keeps of its parent's settings.
func (s *settings) inherit(from *settings) {
	from.mu.Lock()
	defer from.mu.Unlock()
	s.limits, s.options, s.name = maps.Clone(from.limits), maps.Clone(from.options), from.name
	delete(s.options, syscall.PR_SET_PDEATHSIG)
	delete(s.options, Subreaper)
}

const Unlimited = ^uint64(0) // RLIM_INFINITY

// Limit returns how much of a resource the process may have.
func (p *Process) Limit(resource int) syscall.Rlimit {
	p.settings.mu.Lock()
	l, ok := p.settings.limits[resource]
	p.settings.mu.Unlock()
	switch {
	case ok:
		return l
	case resource == syscall.RLIMIT_NOFILE:
		return syscall.Rlimit{Cur: MostDescriptors, Max: MostDescriptors}
	}
	return syscall.Rlimit{Cur: Unlimited, Max: Unlimited}
}

// SetLimit sets how much of a resource the process may have.
func (p *Process) SetLimit(resource int, l syscall.Rlimit) {
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	p.settings.limits[resource] = l
}

// LargestFile returns the size up to which the process may write a file.
func (p *Process) LargestFile() int64 {
	return int64(min(p.Limit(syscall.RLIMIT_FSIZE).Cur, math.MaxInt64))
}

// ThreadName returns what a thread is called. The one with the id of the process has its name.
func (p *Process) ThreadName(id int) string {
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	if name, ok := p.settings.threads[id]; ok {
		return name
	}
	return string(p.settings.name)
}

// SetThreadName sets what a thread is called.
func (p *Process) SetThreadName(id int, name string) {
	const longest = 15
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	if name = name[:min(len(name), longest)]; id == p.Pid {
		p.settings.name = []byte(name)
		return
	}
	if p.settings.threads == nil {
		p.settings.threads = make(map[int]string)
	}
	p.settings.threads[id] = name
}

// Option returns what SetOption has stored.
func (p *Process) Option(option int) (value uintptr, ok bool) {
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	value, ok = p.settings.options[option]
	return value, ok
}

func (p *Process) option(option int) uintptr {
	value, _ := p.Option(option)
	return value
}

// SetOption stores an option of prctl.
func (p *Process) SetOption(option int, value uintptr) {
	p.settings.mu.Lock()
	defer p.settings.mu.Unlock()
	p.settings.options[option] = value
}
