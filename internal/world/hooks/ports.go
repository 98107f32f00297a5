package hooks

import "time"

// A Port is one at which a host waits for others: a TCP listener, or a UDP socket whose program chose the port.
type Port struct {
	Number   int
	UDP      bool
	Loopback bool // it is bound to a loopback address, so no other host can reach it
}

// Ports says where a host listens. The lists are sorted by number, and a number may occur several times.
type Ports struct {
	Open, Ever []Port
	Opens      int // how often the host has opened one
	// Shut is the world's time at which it has begun to close its listeners, or zero if it has opened one since.
	Shut time.Time
	// Missed are ports of its own loopback that the host has dialled or sent datagrams to, and has never opened.
	Missed []int
	// Lacking are TCP ports that other hosts have dialled, and that this one has never opened.
	Lacking []int
	// Used says that another host has dialled a TCP port that this one has opened.
	Used bool
}

// Demand says who has asked a host for connections, and whom its main goroutine has asked in vain.
type Demand struct {
	Dials     map[Dial]int // how often each was made, whatever became of it
	Datagrams int          // that the host has received
	Waits     []Wait       // sorted by their peers
}

// A Dial is a request for a TCP connection to a port, by the host with a name.
type Dial struct {
	From string
	Port int
}

// A Wait is a series of attempts to reach a peer that the host has never reached.
type Wait struct {
	Peer        string        // a name that was looked up, or a host and a port
	First, Last time.Duration // how long ago the attempts were made; Last is 0 while one is under way
}

// A Rejection is an attempt to reach a peer that has failed.
type Rejection struct {
	Peer string // as in a Wait
	// Dropped says that the peer has accepted the connection, but that it was closed or reset at once.
	Dropped bool
}
