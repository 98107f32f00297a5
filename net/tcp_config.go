package simnet

import (
	"time"

	"github.com/terrella-go/terrella/internal/hooks"
)

// The constants of TCP are those of Linux (Documentation/networking/ip-sysctl.rst), and the
// keep-alive of package net.
const (
	synRetries    = 6 // after 1 s, 2 s, 4 s and so on, so a dial fails after 127 s
	synAckRetries = 5
	// giveUpAfter is how long data may stay unacknowledged: what the 15 retries of Linux take. The
	// next retransmission then ends the connection.
	giveUpAfter = 924600 * time.Millisecond
	// rtoMin and rtoMax limit the time after which data is sent again, and rtoInitial is that time
	// before a round trip was measured.
	rtoMin     = 200 * time.Millisecond
	rtoMax     = 120 * time.Second
	rtoInitial = time.Second

	windowProbes = 15                     // that may stay unanswered
	corkTime     = 200 * time.Millisecond // for which a segment waits to be filled

	bufferSize   = 128 << 10   // of each direction at each end
	mostBacklog  = 4096        // connections that wait to be accepted
	waitAfterFIN = time.Minute // TIME-WAIT

	// An unreachable peer is probed after so long without any packet, and as often, before the
	// connection ends.
	keepAliveEvery  = 15 * time.Second
	keepAliveProbes = 9
)

// tcpSettings are the constants above as one network has them. A KeepAlive below 0 means never.
type tcpSettings struct {
	SynRetries, SynAckRetries               int
	GiveUpAfter, RTOMin, RTOMax, RTOInitial time.Duration
	SendBuffer, ReceiveBuffer, Backlog      int
	TimeWait, KeepAlive                     time.Duration
	KeepAliveProbes                         int
}

// options returns the options of a new TCP socket of a Host.
func (t *tcpSettings) options() *options {
	o := goOptions.clone()
	o[hooks.SynRetries], o[hooks.KeepAliveProbes] = int64(t.SynRetries), int64(t.KeepAliveProbes)
	o[hooks.KeepAliveIdle], o[hooks.KeepAliveInterval] = int64(t.KeepAlive), int64(t.KeepAlive)
	return o
}
