package simnet

// A Reason says why a packet was lost.
type Reason uint8

// The reasons.
const (
	LostOnLink    Reason = iota // drawn, by Link.Loss
	LostToQueue                 // the link's queue was full
	LostToSize                  // larger than the link passes
	LostToFlap                  // the link was in its lossy phase
	LostToCorrupt               // a bit flipped, and the checksum showed it
	LostToCut                   // a partition or a block
	LostToDown                  // the receiving machine was down
	LostToAddress               // no machine had that address any more
	LostToPort                  // no socket took it
	LostToBacklog               // the listener's or the socket's queue was full
	LostToReset                 // something on the way answered with a reset
	LostToMemory                // a firewall on the way had forgotten the connection
	reasons
)

var reasonNames = [reasons]string{
	"loss", "queue full", "too large", "link down", "corrupt", "cut off", "machine down", "no such address",
	"no such port", "backlog full", "reset on the way", "connection forgotten",
}

// String returns the reason in the words of events.
func (r Reason) String() string {
	if r < reasons {
		return reasonNames[r]
	}
	return "unknown"
}

// A Count counts packets and their bytes, headers included.
type Count struct{ Packets, Bytes int64 }

func (c *Count) add(size int32) {
	c.Packets++
	c.Bytes += int64(size)
}

func (c *Count) plus(d Count) {
	c.Packets += d.Packets
	c.Bytes += d.Bytes
}

// LinkStats counts what happened to the packets that were sent. Sent and Duplicated together always
// equal Delivered, Lost and InFlight together.
type LinkStats struct {
	Sent       Count
	Duplicated Count          // made by the network
	Delivered  Count          // taken by the receiving machine
	Lost       [reasons]Count // by Reason
	InFlight   Count
}

// LostTotal returns what was lost for all reasons together.
func (s *LinkStats) LostTotal() Count {
	var c Count
	for _, l := range s.Lost {
		c.plus(l)
	}
	return c
}

// Stats returns what became of all packets so far.
func (n *Network) Stats() LinkStats {
	n.lock()
	defer n.unlock()
	s := n.stats
	s.InFlight = s.inFlight()
	return s
}

// inFlight follows from the other counts. A test compares it with the packets under way.
func (s *LinkStats) inFlight() Count {
	c := s.Sent
	c.plus(s.Duplicated)
	lost := s.LostTotal()
	c.Packets -= s.Delivered.Packets + lost.Packets
	c.Bytes -= s.Delivered.Bytes + lost.Bytes
	return c
}

func (n *Network) packetsSent() map[string]int64 {
	n.lock()
	defer n.unlock()
	sent := make(map[string]int64)
	for _, h := range n.hosts {
		if h.packetsSent > 0 {
			sent[h.name] = h.packetsSent
		}
	}
	return sent
}
