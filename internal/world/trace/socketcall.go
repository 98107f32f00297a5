package trace

import "fmt"

// A SocketCall is the read or write on a TCP connection at which a fault was injected. Messages are decoded only after
// the world has ended, so the fault's sentence can't name the message yet. A reader finds the message by these fields.
type SocketCall struct {
	// Node makes the call, and Peer is at the other end. Port is the port of the end that has dialled.
	Node, Peer string
	Port       uint16
	Reads      bool
	// Next is the number of the first event after the call began.
	Next uint64
	// Phrase stands for the message in the fault's sentence, such as "a request to db".
	Phrase string
}

const socketCallFormat = "node %q peer %q port %d reads %t next %d phrase %q"

// Bytes returns the data of an attachment with the key [AttachedCall].
func (c SocketCall) Bytes() []byte {
	return fmt.Appendf(nil, socketCallFormat, c.Node, c.Peer, c.Port, c.Reads, c.Next, c.Phrase)
}

// ParseSocketCall reads what [SocketCall.Bytes] has returned.
func ParseSocketCall(data []byte) (c SocketCall, ok bool) {
	_, err := fmt.Sscanf(string(data), socketCallFormat, &c.Node, &c.Peer, &c.Port, &c.Reads, &c.Next, &c.Phrase)
	return c, err == nil
}
