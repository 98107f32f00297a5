package redis

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/expiry"
)

// A store reads the keys of a server. It connects from the server's own node, where no fault is in the way, and uses
// no script, since a server may forbid scripts.
//
// It leaves out the keys that count only through their effects: short-lived keys (package expiry)
// and queues (queues.go). The others become tables (tables.go), one for each family of keys
// ([state.Family]).
type store struct {
	node    *sim.Node
	port    string
	account account
	expiry  expiry.Memory[key]
	queues  queues
	// omitted has the families in which a reading has left out a key.
	omitted map[string]bool
	// shortLived has the rows of such keys in the latest reading.
	shortLived []state.ShortLived
}

// A keyID identifies a key of a server.
type keyID struct {
	database int
	name     string
}

// A key is what one reading has found of a key. It implements [expiry.Item].
type key struct {
	keyID
	dataType string // as the command TYPE says it
	// deadline is when the key expires, by the server's clock. It is zero for a key without an expiry.
	deadline time.Time
	value    reply
}

func (k key) ID() string          { return strconv.Itoa(k.database) + " " + k.name }
func (k key) Family() string      { return state.Family(k.name, nil) }
func (k key) Deadline() time.Time { return k.deadline }

// readLimit is how much virtual time a reading gets.
const readLimit = 10 * time.Second

// errKeyChanged says that a program has deleted or replaced a key between two commands of a reading.
var errKeyChanged = errors.New("its keys change faster than they can be read")

// Read implements [control.Store].
func (s *store) Read() (state.State, error) {
	conn, err := s.dial()
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(readLimit))
	c := connection{conn, bufio.NewReader(conn)}
	keys, err := s.readKeys(c)
	for retries := 3; retries > 0 && errors.Is(err, errKeyChanged); retries-- {
		keys, err = s.readKeys(c)
	}
	return tablesOf(keys), err
}

func (s *store) dial() (conn net.Conn, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), readLimit)
	defer cancel()
	for _, host := range []string{"127.0.0.1", s.node.Name()} { // it may listen on only one
		if conn, err = s.node.Net().DialContext(ctx, "tcp", net.JoinHostPort(host, s.port)); err == nil {
			break
		}
	}
	return conn, err
}

// readKeys returns the keys that are compared, in order. That takes one round trip, and up to four more for each
// database that has keys.
func (s *store) readKeys(c connection) ([]key, error) {
	databases, now, err := s.greet(c)
	if err != nil {
		return nil, err
	}
	var all []key
	s.shortLived = nil
	for _, database := range databases {
		ids, err := scan(c, database)
		if err != nil {
			return nil, err
		}
		keys, err := describe(c, s.queues.withoutLibraries(slices.Clone(ids)), now)
		if err != nil {
			return nil, err
		}
		keys, shortLived := s.expiry.Split(keys, now)
		if err := s.noteShortLived(c, shortLived, now); err != nil {
			return nil, err
		}
		if keys, err = s.fetch(c, keys); err != nil {
			return nil, err
		}
		all = append(all, keys...)
		s.noteOmitted(ids, keys)
	}
	return s.expiry.Complete(all, now), nil
}

// noteShortLived reads the values of some keys. It passes over those that are gone or have another type by now.
func (s *store) noteShortLived(c connection, keys []key, now time.Time) error {
	if len(keys) == 0 {
		return nil
	}
	var commands [][]string
	for _, k := range keys {
		commands = append(commands, layoutOf(k.dataType).command(k.name))
	}
	replies, err := c.send(commands...)
	if err != nil {
		return err
	}
	for i, k := range keys {
		if k.value = replies[i]; k.value.isError {
			continue
		}
		for _, row := range k.rows() {
			own := slices.DeleteFunc(slices.Clone(row), func(c state.Cell) bool {
				return c.Column != state.FamilyColumn && c.Column != "value"
			})
			s.shortLived = append(s.shortLived, state.ShortLived{
				Table: k.Family(), Row: row, Own: own, Left: k.deadline.Sub(now),
			})
		}
	}
	return nil
}

// ShortLived implements [control.Expirer].
func (s *store) ShortLived() []state.ShortLived { return s.shortLived }

// noteOmitted is given the keys of a database, and the ones among them that are compared, both in order.
func (s *store) noteOmitted(ids []keyID, compared []key) {
	for _, id := range ids {
		if len(compared) > 0 && compared[0].keyID == id {
			compared = compared[1:]
		} else {
			s.omitted[cmp.Or(libraryOf(id.name), state.Family(id.name, nil))] = true
		}
	}
}

// Omitted returns the families of the short-lived keys and of the queues that readings have left out so far.
func (s *store) Omitted() []string { return slices.Sorted(maps.Keys(s.omitted)) }

// greet logs in, and returns the databases that have keys, and the time on the server's clock.
func (s *store) greet(c connection) (databases []int, now time.Time, _ error) {
	commands := append(s.account.login(), []string{"INFO", "replication"}, []string{"INFO", "keyspace"}, []string{"TIME"})
	replies, err := c.send(commands...)
	if err != nil {
		return nil, now, err
	}
	replies = replies[len(replies)-3:] // AUTH fails if the server needs no password after all
	for _, r := range replies {
		if r.isError {
			return nil, now, errors.New(r.text)
		}
	}
	if parseInfo(replies[0].text)["role"] == "slave" {
		return nil, now, control.ErrStandby
	}
	for name := range parseInfo(replies[1].text) {
		if number, err := strconv.Atoi(strings.TrimPrefix(name, "db")); err == nil {
			databases = append(databases, number)
		}
	}
	slices.Sort(databases)
	seconds, err := strconv.ParseInt(replies[2].at(0).text, 10, 64)
	return databases, time.Unix(seconds, 0), err
}

// scan selects a database, and returns its keys in order.
func scan(c connection, database int) (ids []keyID, _ error) {
	for cursor := "0"; ; {
		replies, err := c.run([]string{"SELECT", strconv.Itoa(database)}, []string{"SCAN", cursor, "COUNT", "100000"})
		if err != nil {
			return nil, err
		}
		for _, name := range replies[1].at(1).elements {
			ids = append(ids, keyID{database, name.text})
		}
		if cursor = replies[1].at(0).text; cursor == "0" {
			slices.SortFunc(ids, func(a, b keyID) int { return strings.Compare(a.name, b.name) })
			return slices.Compact(ids), nil
		}
	}
}

// describe returns the types and deadlines of the keys that still exist.
func describe(c connection, ids []keyID, now time.Time) (keys []key, _ error) {
	if len(ids) == 0 {
		return nil, nil
	}
	var commands [][]string
	for _, id := range ids {
		commands = append(commands, []string{"TYPE", id.name}, []string{"TTL", id.name})
	}
	replies, err := c.run(commands...)
	if err != nil {
		return nil, err
	}
	const noExpiry, noKey = -1, -2
	for i, id := range ids {
		k := key{keyID: id, dataType: replies[2*i].text}
		left, err := strconv.ParseInt(replies[2*i+1].text, 10, 64)
		if err != nil {
			return nil, err
		}
		if left != noExpiry {
			k.deadline = time.Unix(now.Unix()+left, 0)
		}
		if left != noKey && k.dataType != "none" {
			keys = append(keys, k)
		}
	}
	return keys, nil
}

// fetch returns the keys with their values, except for the streams that have consumer groups.
func (s *store) fetch(c connection, keys []key) (fetched []key, _ error) {
	keys = slices.DeleteFunc(keys, s.queues.isConsumed)
	if len(keys) == 0 {
		return nil, nil
	}
	var commands [][]string
	for _, k := range keys {
		commands = append(commands, []string{"TYPE", k.name}, layoutOf(k.dataType).command(k.name))
		if k.dataType == "stream" {
			commands = append(commands, []string{"XINFO", "GROUPS", k.name})
		}
	}
	replies, err := c.send(commands...) // a server at its limit of memory would refuse a transaction
	if err != nil {
		return nil, err
	}
	next := func() (r reply) {
		r, replies = replies[0], replies[1:]
		return r
	}
	for _, k := range keys {
		if next().text != k.dataType {
			return nil, errKeyChanged
		}
		if k.value = next(); k.value.isError {
			return nil, errors.New(k.value.text)
		}
		if k.dataType == "stream" && next().elements != nil {
			s.queues.noteConsumed(k)
			continue
		}
		fetched = append(fetched, k)
	}
	return fetched, nil
}
