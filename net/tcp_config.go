package simnet

import "time"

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
