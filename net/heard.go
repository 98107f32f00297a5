package simnet

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// A host notes what has come of its connections, so that a test fails if its clients have never been served.

// Heard takes no lock, since it is called after the world has ended, and to release the lock may set a timer.
func (in hostInside) Heard() hooks.Heard {
	h := in.h
	heard := h.heard
	heard.Listened = h.listening.ever
	early := h.listening.early
	if slices.ContainsFunc(early, peerPort.wasOpen) {
		heard.FoundServer = true
	} else if len(early) > 0 {
		heard.Astray, heard.AstrayAtPeer = h.addressOf(early[0]), early[0].host != h
	}
	return heard
}

// noteAstray is called when a name or an address leads to no host.
func (h *Host) noteAstray(peer string) { h.heard.Astray = cmp.Or(h.heard.Astray, peer) }

// noteAnswer is called before one end of a connection writes some data.
func (c *tcpConn) noteAnswer(data []byte) {
	if c.dialer || c.peer == nil || c.peer.host.heard.Served {
		return
	}
	heard := &c.peer.host.heard
	switch status := statusIn(data); {
	case status == 400, status == 404, status == 405, status >= 500:
		heard.Missed++
		heard.Status = status
	case status != 0:
		heard.Served = true
	case c.written == 0: // it speaks another protocol
		heard.Served = true
	}
}

// statusIn returns the status of the HTTP response that data begins with, or 0.
func statusIn(data []byte) int {
	const from, to = len("HTTP/1.1 "), len("HTTP/1.1 200")
	if len(data) < to || !bytes.HasPrefix(data, []byte("HTTP/1.")) {
		return 0
	}
	status, _ := strconv.Atoi(string(data[from:to]))
	return status
}
