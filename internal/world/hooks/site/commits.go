package site

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/internal/base/protocol"
)

// commitWords are what programs and protocols call a request that hands work over for good.
var commitWords = []string{"commit", "ack", "nack", "acknowledge", "publish", "produce", "enqueue", "unlock"}

// commitCommands begin such a request in the protocols of SQL, Redis and NATS. SQL's "insert" is missing, since it is
// mostly part of a transaction.
var commitCommands = []string{"commit", "exec", "xack", "xadd", "lpush", "rpush", "publish", "pub", "hpub"}

// Commits reports whether a function on the stack is named for a commit, an acknowledgement or a publish, such as
// Tx.Commit or XAck. It is a guess, and only good for deciding where faults are best spent.
func (s *Stack) Commits() bool {
	return slices.ContainsFunc(s.Funcs, func(fn string) bool {
		name := fn[strings.LastIndexByte(fn, '.')+1:] // a package or a type may be named for all that it does
		return slices.ContainsFunc(words(name), func(word string) bool { return slices.Contains(commitWords, word) })
	})
}

// words splits a name such as XAckAll into x, ack and all.
func words(name string) []string {
	var b strings.Builder
	letters := []rune(name)
	for i, r := range letters {
		lower := func(k int) bool { return k >= 0 && k < len(letters) && unicode.IsLower(letters[k]) }
		if unicode.IsUpper(r) && (lower(i-1) || lower(i+1)) {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return strings.FieldsFunc(b.String(), func(r rune) bool { return !unicode.IsLetter(r) })
}

// Commits makes the same guess as [Stack.Commits] from what a call sends. Many libraries write from a goroutine of
// their own, whose stack is the same for all requests. The answer to an HTTP request that changes something counts
// too, because it acknowledges the change.
func (c *Call) Commits() bool {
	if method, _, ok := strings.Cut(c.Request, " "); ok {
		return c.Kind != Receive && slices.Contains([]string{"POST", "PUT", "PATCH", "DELETE"}, method)
	}
	return c.Kind == Request && (c.kafkaCommits() || slices.Contains(commitCommands, c.command()))
}

// OnlyReads reports whether the protocol of a call shows that it changes nothing.
func (c *Call) OnlyReads() bool {
	if _, isKafka := c.kafkaKey(); isKafka && c.Kind == Request || c.Request != "" {
		return !c.Commits()
	}
	return c.Kind == Request && c.Head[0] == '*' && protocol.Redis(c.command()) == protocol.Reads
}

// Consumes reports whether the protocol of a call shows that a program takes messages from a broker: it fetches from
// Kafka, or gets a message of NATS.
func (c *Call) Consumes() bool {
	const fetch = 1 // API key
	if c.Kind == Receive {
		return bytes.HasPrefix(c.Head[:], []byte("MSG ")) || bytes.HasPrefix(c.Head[:], []byte("HMSG "))
	}
	key, isKafka := c.kafkaKey()
	return c.Kind == Request && isKafka && key == fetch
}

// command returns the first word of a request, in lower case. It passes over the lengths and single letters that
// protocols put before it.
func (c *Call) command() string {
	text := strings.ToLower(string(c.Head[:]))
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return r < 'a' || r > 'z' }) {
		if len(word) > 1 {
			return word
		}
	}
	return ""
}

// Command returns a word that tells a request from others with the same stack, such as "xack", or the API key of a
// request to Kafka. If the protocol is an unknown one, the word may be a piece of the request's data.
func (c *Call) Command() string {
	if key, ok := c.kafkaKey(); ok {
		return strconv.Itoa(int(key))
	}
	return c.command()
}

// kafkaCommits reports whether the call sends one request of Kafka's protocol that produces or commits.
func (c *Call) kafkaCommits() bool {
	const produce, offsetCommit, endTxn = 0, 8, 26 // API keys
	key, ok := c.kafkaKey()
	return ok && (key == produce || key == offsetCommit || key == endTxn)
}

// kafkaKey returns the API key, if the call sends what looks like one request of Kafka's protocol.
func (c *Call) kafkaKey() (key uint16, ok bool) {
	if c.Size < 12 || int64(binary.BigEndian.Uint32(c.Head[:])) != int64(c.Size-4) {
		return 0, false
	}
	return binary.BigEndian.Uint16(c.Head[4:]), true
}
