package workload_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"net"
	"sync"
	"time"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/workload"
)

// A store is three servers around state that survives everything. A request is a function, and its number goes
// over the network. So storms lose requests and answers, and some requests take effect after their time-out.
type store struct {
	w             *sim.World
	bug, knownBug string

	mu       sync.Mutex
	requests []func()
	chances  int
}

var servers = []string{"a", "b", "c"}

func newStore(w *sim.World, bug string) *store {
	s := &store{w: w, bug: bug}
	for _, name := range servers {
		w.Node(name, s.serve)
	}
	return s
}

// strikes reports whether a bug is planted, and has its turn: each fifth time.
func (s *store) strikes(bug string) bool {
	if s.bug != bug && s.knownBug != bug {
		return false
	}
	s.chances++
	return s.chances%5 == 0
}

func (s *store) serve(_ context.Context, n *sim.Node) error {
	l, err := n.Net().Listen("tcp", ":1")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go s.answer(c)
		}
	}
	return err
}

func (s *store) answer(c net.Conn) {
	defer c.Close()
	for id := make([]byte, 4); ; {
		if _, err := io.ReadFull(c, id); err != nil {
			return
		}
		n := binary.BigEndian.Uint32(id)
		if n%50 == 49 && s.w.Elapsed() < 10*time.Second {
			time.Sleep(4 * time.Second)
		}
		s.mu.Lock()
		s.requests[n]()
		s.mu.Unlock()
		c.Write(id)
	}
}

// A conn leads to one server.
type conn struct {
	net.Conn
	s      *store
	server string
}

func (s *store) system() workload.System[*conn] {
	return workload.System[*conn]{
		Servers: servers, Duration: 5 * time.Second, Timeout: time.Second, Every: 100 * time.Millisecond,
		Connect: func(ctx context.Context, n *sim.Node, server string) (*conn, error) {
			c, err := n.Net().DialContext(ctx, "tcp", server+":1")
			return &conn{c, s, server}, err
		},
	}
}

// ask has the server call f. An error of f is a refusal.
func ask[T any](ctx context.Context, c *conn, f func() (T, error)) (none T, _ error) {
	var answer T
	var refusal error
	c.s.mu.Lock()
	id := binary.BigEndian.AppendUint32(nil, uint32(len(c.s.requests)))
	c.s.requests = append(c.s.requests, func() { answer, refusal = f() })
	c.s.mu.Unlock()
	deadline, _ := ctx.Deadline()
	c.SetDeadline(deadline)
	if _, err := c.Write(id); err != nil {
		return none, err
	}
	// A watch that has ended may have left an answer behind.
	for got := []byte("none"); !bytes.Equal(got, id); {
		if _, err := io.ReadFull(c, got); err != nil {
			return none, err
		}
	}
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	return answer, checker.Failed(refusal)
}

// tell is ask without an answer.
func tell(ctx context.Context, c *conn, f func() error) error {
	_, err := ask(ctx, c, func() (int, error) { return 0, f() })
	return err
}
