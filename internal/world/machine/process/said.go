//go:build linux

package process

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A process remembers its last output, since that often says why it ends.

// An utterance has the lines of one write.
type utterance struct {
	lines     []byte
	at        time.Time
	goroutine uint64
	panicking bool // a deferred call has written it during a panic
}

// noteSaid is called with the process's lock.
func (p *Process) noteSaid(lines []byte) {
	const most = 32
	if len(p.said) == most {
		p.said = slices.Delete(p.said, 0, most/2)
	}
	m, _ := kernel.Now()
	p.said = append(p.said, utterance{lines, kernel.WorldTime(), m.Goroutine, len(kernel.Panics()) > 0})
}

// Said returns what the process printed last, and the world's time then.
func (p *Process) Said() (string, time.Time) {
	return p.lastSaid(func(utterance) bool { return true })
}

// SaidLast returns the world's time at which the process last printed some words, or zero if it does not remember any.
func (p *Process) SaidLast(matches func(lines string) bool) time.Time {
	_, at := p.lastSaid(func(u utterance) bool { return matches(string(u.lines)) })
	return at
}

// SaidBeforePanic is Said for what the calling goroutine printed last before it began to panic.
func (p *Process) SaidBeforePanic() (string, time.Time) {
	m, _ := kernel.Now()
	return p.lastSaid(func(u utterance) bool { return u.goroutine == m.Goroutine && !u.panicking })
}

func (p *Process) lastSaid(wanted func(utterance) bool) (string, time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, u := range slices.Backward(p.said) {
		if wanted(u) {
			return string(u.lines), u.at
		}
	}
	return "", time.Time{}
}
