package site

import "github.com/terrella-go/terrella/internal/world/kernel/turn"

// A Stream is a TCP connection.
type Stream interface {
	// PeerHost returns the name of the host at the other end, or "".
	PeerHost() string
	// ClientPort returns the port of the end that has dialled, or 0 if there is no connection yet.
	ClientPort() uint16
}

// A Socket is what a call on a socket says of it.
type Socket struct {
	Aim Aim // nil if there is none
	// Stream and Latest are nil for datagrams.
	Stream   Stream
	Latest   *Latest
	Accepted bool
}

// Latest holds the beginning of the latest HTTP request on a connection.
type Latest struct {
	mu      turn.Lock
	request string
}

// Sends begins the faults that are aimed at the start of a write. The caller runs end afterwards, unless it is nil.
func (s Socket) Sends(data []byte) (end func()) {
	switch {
	case s.Stream == nil:
		return s.reach(Send, data)
	case s.Accepted:
		return s.reach(Answer, data)
	}
	return s.reach(Request, data)
}

// Received begins the faults that are aimed at a read which has got some data.
func (s Socket) Received(data []byte) {
	if len(data) == 0 {
		return
	}
	if end := s.reach(Receive, data); end != nil {
		end()
	}
}

// reach tells the Aim of a call.
func (s Socket) reach(kind string, data []byte) (end func()) {
	if s.Aim == nil {
		return nil
	}
	c := Call{Kind: kind, Conn: s.Stream, Size: len(data)}
	copy(c.Head[:], data)
	if kind == Request {
		c.Data = data
	}
	if l := s.Latest; l != nil {
		if fromClient := kind == Request || kind == Receive && s.Accepted; !fromClient {
			data = nil
		}
		l.mu.Lock()
		if request := RequestIn(data); request != nil && string(request) != l.request {
			l.request = string(request)
		}
		c.Request = l.request
		l.mu.Unlock()
	}
	start, end := s.Aim(c)
	if start != nil {
		start()
	}
	return end
}
