package mongodb

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/bson"
	"github.com/terrella-go/terrella/sim/services/internal/expiry"
)

// A store reads the collections of a server, from the server's own node. It keeps its connection, because a login costs
// more than all of its queries.
//
// Each run may elect another primary of a replica set, while a table has to belong to the same server in all runs. So
// the member with the first address stands for the set, and its store reads from whichever member is the primary.
type store struct {
	node    *sim.Node
	port    string
	account account

	conn net.Conn // to the primary; nil before the first reading, and after an error
	// isStandby says that another member stands for the replica set.
	isStandby bool
	expiry    expiry.Memory[document]
	// shortLived has what the latest reading has left out.
	shortLived []state.ShortLived
}

// readLimit is how much virtual time a reading gets.
const readLimit = 30 * time.Second

// Read implements [control.Store].
func (s *store) Read() (state.State, error) {
	if s.isStandby {
		return nil, control.ErrStandby
	}
	wasConnected := s.conn != nil
	all, err := s.read()
	if err == nil {
		return all, nil
	}
	s.Disconnect()
	if wasConnected { // the server may have restarted, or stepped down
		return s.Read()
	}
	return nil, err
}

// Disconnect implements [control.Disconnecter].
func (s *store) Disconnect() {
	if s.conn != nil {
		s.conn.Close()
		s.conn = nil
	}
}

func (s *store) read() (state.State, error) {
	if s.conn == nil {
		if err := s.connect(); err != nil {
			return nil, err
		}
	}
	s.conn.SetDeadline(time.Now().Add(readLimit))
	hello, err := s.greet()
	if err != nil {
		return nil, err
	}
	if !bson.Get[bool](hello, "ismaster") {
		return nil, errors.New("its replica set has no primary")
	}
	collections, err := listCollections(s.conn)
	if err != nil {
		return nil, err
	}
	var documents []document
	for _, c := range collections {
		own, err := c.documents(s.conn)
		if err != nil {
			return nil, err
		}
		documents = append(documents, own...)
	}
	now := bson.Get[time.Time](hello, "localTime")
	lasting, shortLived := s.expiry.Split(documents, now)
	s.shortLived = nil
	for _, d := range shortLived {
		own := slices.DeleteFunc(d.row(), func(c state.Cell) bool { return strings.Contains(c.Column, ".") })
		s.shortLived = append(s.shortLived, state.ShortLived{
			Table: d.name, Row: d.row(), Own: own, Left: d.deadline.Sub(now),
		})
	}
	return tablesOf(collections, s.expiry.Complete(lasting, now)), nil
}

// ShortLived implements [control.Expirer].
func (s *store) ShortLived() []state.ShortLived { return s.shortLived }

// greet uses the older name of the command hello, which all versions have.
func (s *store) greet() (bson.Document, error) {
	return Run(s.conn, "admin", bson.New("isMaster", int32(1)))
}

// connect logs in at the server, or at the primary of its replica set.
func (s *store) connect() error {
	if s.dial(net.JoinHostPort("127.0.0.1", s.port)) != nil { // it may listen only on its own address
		if err := s.dial(net.JoinHostPort(s.node.Name(), s.port)); err != nil {
			return err
		}
	}
	hello, err := s.greet()
	if err != nil {
		return err
	}
	me, primary := bson.Get[string](hello, "me"), bson.Get[string](hello, "primary")
	var members []string
	for _, host := range bson.Get[[]any](hello, "hosts") {
		address, _ := host.(string)
		members = append(members, address)
	}
	switch {
	case bson.Get[bool](hello, "isreplicaset"): // nobody has initiated its set, so it has no data yet
		return control.ErrStandby
	case members != nil && slices.Min(members) != me:
		s.isStandby = true
		return control.ErrStandby
	case primary != "" && primary != me:
		if err := s.dial(primary); err != nil {
			return err
		}
	}
	return s.logIn()
}

// logIn accepts a failure if the server needs no login, as when an entrypoint of the user ignores the variables.
func (s *store) logIn() error {
	err := s.account.logIn(s.conn)
	if err == nil {
		return nil
	}
	if _, refusal := listCollections(s.conn); refusal == nil {
		return nil
	}
	return err
}

func (s *store) dial(address string) error {
	s.Disconnect()
	ctx, cancel := context.WithTimeout(context.Background(), readLimit)
	defer cancel()
	conn, err := s.node.Net().DialContext(ctx, "tcp", address)
	if err != nil {
		return err
	}
	s.conn = conn
	return conn.SetDeadline(time.Now().Add(readLimit))
}
