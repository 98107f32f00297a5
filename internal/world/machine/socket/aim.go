//go:build linux

package socket

import (
	"syscall"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/hooks/site"
)

// Sends is called before a process sends data. The caller runs end afterwards, unless it is nil.
func (s *Socket) Sends(data []byte) (end func()) {
	return s.site().Sends(data)
}

// Received is called when a process has got data.
func (s *Socket) Received(data []byte) { s.site().Received(data) }

// site returns the socket as faults are aimed at it.
func (s *Socket) site() (at site.Socket) {
	if s.family != syscall.AF_UNIX {
		at.Aim = s.stack.Machine.Aim
	}
	if stream, ok := s.Socket.(hooks.Stream); ok {
		at.Stream, at.Latest, at.Accepted = stream, &s.latest, s.accepted
	}
	return at
}
