package mysql

import (
	"bytes"

	"github.com/terrella-go/terrella/internal/report/decode/wire/internal/talk"
)

// These are the capabilities that change the form of packets. MariaDB's own are in the upper half.
const (
	clientMySQL                     = 1 << 0
	clientCompress                  = 1 << 5
	clientProtocol41                = 1 << 9
	clientSSL                       = 1 << 11
	clientDeprecateEOF              = 1 << 24
	clientOptionalResultsetMetadata = 1 << 25
	clientZstdCompression           = 1 << 26
	clientQueryAttributes           = 1 << 27
	mariaDBClientExtendedMetadata   = 1 << 35
	mariaDBClientCacheMetadata      = 1 << 36

	unsupported = clientCompress | clientZstdCompression | clientOptionalResultsetMetadata
)

// tlsHandshake is how a record of TLS begins that the world could not look into.
var tlsHandshake = []byte{22, 3}

// login reads the handshake, and reports whether commands follow that can be read.
func (s *session) login() bool {
	offered := s.greeting()
	p := s.client.next()
	wanted := p.Little(4)
	p.Bytes(24) // the largest packet, the character set, and a filler
	wanted |= p.Little(4) << 32
	if !p.Bad && wanted&clientSSL != 0 && len(p.Rest) == 0 {
		s.Routine(s.client.take(), "encrypt")
		if bytes.HasPrefix(s.Client[s.client.at:], tlsHandshake) {
			return false
		}
		p = s.client.next()
	}
	if p.Bad || wanted&clientProtocol41 == 0 {
		s.Hide(s.client.rest())
		return false
	}
	s.capabilities = offered & wanted
	s.authenticate("connect")
	return s.capabilities&unsupported == 0
}

// greeting reads what the server says first, and returns its capabilities. Without a greeting it returns them all, so
// that those of the client count.
func (s *session) greeting() (capabilities uint64) {
	p := s.server.next()
	protocol, version := p.Little(1), p.Terminated()
	p.Bytes(13) // the number of the connection, and the first part of the challenge
	capabilities = p.Little(2)
	p.Bytes(3) // the character set and the status
	capabilities |= p.Little(2) << 16
	p.Bytes(7)
	if own := p.Little(4); capabilities&clientMySQL == 0 {
		capabilities |= own << 32
	}
	if p.Bad || protocol != 10 {
		s.server.stop()
		return ^uint64(0)
	}
	at := s.server.take()
	s.Hide(at)
	s.Routine(at, "greeting").Add("version", version)
	return capabilities
}

// authenticate adds the login that was just read, with all its further rounds, and hides each byte of them.
func (s *session) authenticate(verb string) {
	add := func(verb string) *talk.Message {
		m := s.Routine(s.client.take(), verb)
		m.Add("password", talk.Masked)
		s.Hide(m.Span)
		return m
	}
	request := add(verb)
	for s.client.at+3 < len(s.Client) && s.Client[s.client.at+3] != 0 { // only a command has the sequence number 0
		if s.client.next().Bad {
			s.Hide(s.client.rest())
			break
		}
		add("authenticate")
	}
	for {
		p := s.server.next()
		if p.begins(headerOK) || p.begins(headerERR) {
			if r := new(result); s.outcome(p, r) {
				r.show(s.Reply(request, s.server.take(), ""))
				return
			}
		}
		if p.Bad {
			s.Hide(s.server.rest())
			s.server.stop()
			return
		}
		s.Hide(s.Routine(s.server.take(), "authenticate").Span)
	}
}
