// Package replicas checks what nodes claim against each other, and against their own past. It is behind prop.Agree and
// prop.Monotonic.
//
// A [Ledger] keeps one claim for each key, so its memory does not grow with the number of calls. A value is kept as
// text, because the program may go on to change or reuse it.
package replicas

import (
	"fmt"
	"hash/crc32"
	"reflect"
	"time"

	"github.com/terrella-go/terrella/internal/base/source"
)

// A Claim says that a node has some value for a key.
type Claim struct {
	Name       string // of the check
	Key, Value any
	Node       string
	// Start counts the starts of the node's process, from 0.
	Start int
	At    time.Duration
	// Place returns the file and line of the claim. It is called only if the claim is kept, or contradicts another.
	Place func() string
}

// A Side is a claim that was kept.
type Side struct {
	Claim
	text, place string
}

// A Conflict is a claim that contradicts an earlier one.
type Conflict struct {
	Earlier, Later *Side
	// Gist says what is wrong, in words that are the same for all keys, values and nodes.
	Gist string
	// Subject tells it from the other conflicts with that gist.
	Subject  string
	headline string
}

// A Ledger has the claims of one world. Its zero value is empty, and its callers take turns.
type Ledger struct {
	agreed  map[entry]*Side
	highest map[string]map[entry]*Side // by node
	news    map[string]uint64          // see News
	buffer  []byte
}

type entry struct{ name, key string }

// Agree compares a claim with the first one for its key, on any node. It reports whether there was one. The error says
// that the key or the value can't be compared.
func (l *Ledger) Agree(c Claim) (compared bool, _ *Conflict, _ error) {
	at, err := l.read(c)
	if err != nil {
		return false, nil, err
	}
	first := l.agreed[at]
	if first == nil {
		if l.agreed == nil {
			l.agreed = make(map[entry]*Side)
		}
		l.agreed[at] = l.keep(c)
		l.countNew(c.Name)
		return false, nil, nil
	}
	if first.text == string(l.buffer) {
		return true, nil, nil
	}
	return true, &Conflict{
		Earlier: first, Later: l.keep(c), Gist: "there are two values for one key",
		Subject: "key " + shown(at.key), headline: "there are two values for the key " + shown(at.key),
	}, nil
}

// Monotonic compares a claim with the highest one that its node has made for the key. The value is a number or a
// string.
func (l *Ledger) Monotonic(c Claim) (compared bool, _ *Conflict, _ error) {
	at, err := l.read(c)
	if err != nil {
		return false, nil, err
	}
	highest := l.highest[c.Node][at]
	switch {
	case highest == nil:
		l.raise(at, c)
		return false, nil, nil
	case highest.text == string(l.buffer):
		return true, nil, nil
	}
	isHigher, err := exceeds(reflect.ValueOf(c.Value), reflect.ValueOf(highest.Value))
	if err != nil {
		return false, nil, err
	}
	if isHigher {
		l.raise(at, c)
		return true, nil, nil
	}
	return true, &Conflict{
		Earlier: highest, Later: l.keep(c), Gist: "a value goes back",
		Subject:  fmt.Sprintf("key %s after %s", shown(at.key), shown(highest.text)),
		headline: "the value for the key " + shown(at.key) + " goes back",
	}, nil
}

// ForgetHighest lets the values of a node begin again, as they must when it has got another disk.
func (l *Ledger) ForgetHighest(node string) { delete(l.highest, node) }

func (l *Ledger) raise(at entry, c Claim) {
	if l.highest == nil {
		l.highest = make(map[string]map[entry]*Side)
	}
	if l.highest[c.Node] == nil {
		l.highest[c.Node] = make(map[entry]*Side)
	}
	l.highest[c.Node][at] = l.keep(c)
	l.countNew(c.Name)
}

// News returns how many claims of a check had a new key, or a higher value. For the leader of each term, that is the
// number of elections.
func (l *Ledger) News(name string) uint64 { return l.news[name] }

func (l *Ledger) countNew(name string) {
	if l.news == nil {
		l.news = make(map[string]uint64)
	}
	l.news[name]++
}

// read returns the entry of a claim, and leaves the text of its value in the buffer.
func (l *Ledger) read(c Claim) (at entry, err error) {
	if l.buffer, err = appendValue(l.buffer[:0], reflect.ValueOf(c.Key), 0); err != nil {
		return at, fmt.Errorf("its key %w", err)
	}
	at = entry{c.Name, string(l.buffer)}
	if l.buffer, err = appendValue(l.buffer[:0], reflect.ValueOf(c.Value), 0); err != nil {
		return at, fmt.Errorf("its value %w", err)
	}
	return at, nil
}

func (l *Ledger) keep(c Claim) *Side { return &Side{c, string(l.buffer), c.Place()} }

func exceeds(a, b reflect.Value) (bool, error) {
	switch {
	case a.CanInt() && b.CanInt():
		return a.Int() > b.Int(), nil
	case a.CanUint() && b.CanUint():
		return a.Uint() > b.Uint(), nil
	case a.CanFloat() && b.CanFloat():
		return a.Float() >= b.Float(), nil // the two zeros have different texts
	case a.Kind() == reflect.String && b.Kind() == reflect.String:
		return a.String() > b.String(), nil
	}
	return false, fmt.Errorf("it is given values of the types %v and %v for one key; want one type", b.Type(), a.Type())
}

// String returns the message of a failure, with a line for each side.
func (c *Conflict) String() string {
	return fmt.Sprintf("%s:\n  %v\n  %v", c.headline, c.Earlier, c.Later)
}

// String says who has claimed what, when and where.
func (s *Side) String() string {
	who := s.Node
	if who == "" {
		who = "the test"
	} else if s.Start > 0 {
		who += " (after " + source.Count(s.Start, "restart") + ")"
	}
	return fmt.Sprintf("%s has %s at %v, in %s", who, shown(s.text), s.At.Round(time.Microsecond), s.place)
}

// longestShown limits the values in a message.
const longestShown = 2000

// shown returns a text whole or not at all, since a secret that is cut in two could not be masked.
func shown(text string) string {
	if len(text) > longestShown {
		return fmt.Sprintf("(%d bytes with the checksum %08x)", len(text), crc32.ChecksumIEEE([]byte(text)))
	}
	return text
}
