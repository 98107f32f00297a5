package traffic

import (
	"bytes"
	"encoding/binary"
	"regexp"
	"sync"
)

// beginnings match what the clients of protocols in text say first.
var beginnings = sync.OnceValue(func() map[string]*regexp.Regexp {
	return map[string]*regexp.Regexp{
		"http":  regexp.MustCompile(`^[A-Z-]{3,20} \S+ HTTP/1\.[01]\r\n`),
		"http2": regexp.MustCompile(`^PRI \* HTTP/2\.0\r\n\r\nSM\r\n\r\n`),
		"redis": regexp.MustCompile(`^\*\d+\r\n\$\d+\r\n[A-Za-z]`),
	}
})

// recognise returns the protocol of a connection, as the decoder names it, or "".
func recognise(client, server []byte) string {
	for protocol, beginning := range beginnings() { // at most one matches
		if beginning.Match(client[:min(len(client), 8<<10)]) {
			return protocol
		}
	}
	switch {
	case bytes.HasPrefix(server, []byte(`INFO {"`)):
		return "nats"
	case bytes.HasPrefix(client, []byte("AMQP\x00\x00\x09\x01")):
		return "amqp"
	case isMySQL(server):
		return "mysql"
	case isMongoDB(client):
		return "mongodb"
	case isPostgres(client):
		return "postgres"
	case isKafka(client):
		return "kafka"
	}
	return ""
}

// isMySQL looks for the server's greeting: a size, the sequence number 0, the protocol 10, and a version such as "8.4".
func isMySQL(b []byte) bool {
	if len(b) < 8 {
		return false
	}
	size := binary.LittleEndian.Uint32(b)
	return size >= 32 && size < 1024 && b[4] == 10 && '1' <= b[5] && b[5] <= '9' && (b[6] == '.' || b[7] == '.')
}

// isMongoDB looks for a size, a number, the 0 of a message that answers none, and OP_QUERY or OP_MSG.
func isMongoDB(b []byte) bool {
	if len(b) < 16 {
		return false
	}
	const opQuery, opMsg, largest = 2004, 2013, 48_000_000
	size, op := binary.LittleEndian.Uint32(b), binary.LittleEndian.Uint32(b[12:])
	return size > 16 && size <= largest && binary.LittleEndian.Uint32(b[8:]) == 0 && (op == opQuery || op == opMsg)
}

// isPostgres looks for a size, and a version 3 or a request such as that for TLS.
func isPostgres(b []byte) bool {
	if len(b) < 8 {
		return false
	}
	size, major, minor := binary.BigEndian.Uint32(b), binary.BigEndian.Uint16(b[4:]), binary.BigEndian.Uint16(b[6:])
	return size >= 8 && size <= 10_000 &&
		(major == 3 && bytes.Contains(b[:min(len(b), int(size))], []byte("user\x00")) ||
			major == 1234 && minor >= 5678 && minor <= 5680)
}

// isKafka looks for a size, a kind of request, its version, a number, and the name of a client. A client may leave
// out its name if it begins by asking for versions.
func isKafka(b []byte) bool {
	if len(b) < 14 {
		return false
	}
	size, name := int64(binary.BigEndian.Uint32(b)), int64(int16(binary.BigEndian.Uint16(b[12:])))
	key, version := binary.BigEndian.Uint16(b[4:]), binary.BigEndian.Uint16(b[6:])
	if key > 100 || version > 30 || size > int64(len(b)-4) || size < 10+max(name, 0) {
		return false
	}
	if name <= 0 {
		return name >= -1 && key == 18
	}
	return !bytes.ContainsFunc(b[14:14+name], func(c rune) bool { return c < ' ' || c > '~' })
}
