package mysql

import "github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"

// fullPacket is the size of a packet whose payload goes on in the next one.
const fullPacket = 1<<24 - 1

// A side is what one end has sent.
type side struct {
	data   []byte
	server bool
	at     int // what has been read
	told   int // what belongs to messages
}

// A packet is a payload, which is read from its beginning.
type packet struct {
	talk.Reader
	sequence byte // is 0 in a command, and counts the packets that belong to it
}

// next reads a packet. If no whole one follows, the result is empty and bad.
func (s *side) next() *packet {
	p, r := new(packet), talk.Reader{Rest: s.data[s.at:]}
	for size := uint64(fullPacket); size == fullPacket; {
		size = r.Little(3)
		sequence, part := byte(r.Little(1)), r.Bytes(size)
		if p.Rest == nil {
			p.Rest, p.sequence = part[:len(part):len(part)], sequence
		} else {
			p.Rest = append(p.Rest, part...)
		}
	}
	if r.Bad {
		p.Fail()
	} else {
		s.at = len(s.data) - len(r.Rest)
	}
	return p
}

// take returns the bytes that were read since the last call.
func (s *side) take() talk.Span {
	span := talk.Span{Server: s.server, Begin: s.told, End: s.at}
	s.told = s.at
	return span
}

// rest returns the bytes that belong to no message yet.
func (s *side) rest() talk.Span { return talk.Span{Server: s.server, Begin: s.told, End: len(s.data)} }

// stop ends the reading at bytes that don't parse.
func (s *side) stop() { s.at, s.data = s.told, s.data[:s.told] }

func (p *packet) begins(b byte) bool { return len(p.Rest) > 0 && p.Rest[0] == b }

// number reads what the protocol calls a length-encoded integer.
func (p *packet) number() uint64 {
	switch first := p.Little(1); first {
	case 0xfc:
		return p.Little(2)
	case 0xfd:
		return p.Little(3)
	case 0xfe:
		return p.Little(8)
	case 0xfb, 0xff:
		p.Fail()
		return 0
	default:
		return first
	}
}

// text reads a length-encoded string.
func (p *packet) text() []byte { return p.Bytes(p.number()) }
