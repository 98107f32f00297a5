package probe

import (
	"math"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/scenario"
	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/setup/explore"
	"github.com/terrella-go/terrella/internal/world/api"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/sim"
)

// A stack is a *compose.Stack. Package workload imports this one, and its users need not compile package compose.
type stack interface {
	Query(service, sql string) ([]string, error)
	NoOpenTransaction() error
}

// A login is a *services.LoginProvider.
type login interface{ Token(claims string) string }

// A partialStore is read without its queues and its short-lived data, as Redis is.
type partialStore interface{ Omitted() []string }

// A system implements explore.System.
type system struct {
	inside   control.Serial
	stack    stack // may be nil
	login    login // may be nil
	mail     func() func() [][]string
	stores   *scenario.Stores
	prepared bool

	mu    turn.Lock
	calls []explore.Call
}

func newSystem(w *sim.World, started []any) *system {
	s := &system{inside: control.OfWorld(w).Serial()}
	s.stores = scenario.NewStores(s.inside, nil)
	s.mail = control.OfWorld(w).Mail
	for _, part := range started {
		switch part := part.(type) {
		case stack:
			s.stack = part
		case login:
			s.login = part
		}
	}
	control.OfWorld(w).Watch(control.Watcher{Changes: func(server, site string) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if call := (explore.Call{Server: server, Site: site}); !slices.Contains(s.calls, call) {
			s.calls = append(s.calls, call)
		}
	}})
	return s
}

func (s *system) Read() (state.State, error) {
	if !s.prepared { // a user expects the first thing to have the id 1, so the sequences stay as they are
		s.prepared = true
		if err := s.stores.Prepare(func() int { return 0 }); err != nil {
			return nil, err
		}
	}
	return s.stores.Read()
}

func (s *system) MoveSequences() error {
	s.prepared = true
	return s.stores.Prepare(scenario.Offsets(0))
}

func (s *system) Calls() []explore.Call {
	unread := s.inside.Unread()
	for server, stores := range s.inside.Stores() {
		if _, ok := stores[0].(partialStore); ok {
			unread = append(unread, server)
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	calls := s.calls
	s.calls = nil
	return slices.DeleteFunc(calls, func(c explore.Call) bool { return !slices.Contains(unread, c.Server) })
}

func (s *system) Exec(database, sql string) error {
	_, err := s.stack.Query(database, sql)
	return err
}

func (s *system) OpenTransaction() error {
	if s.stack == nil {
		return nil
	}
	return s.stack.NoOpenTransaction()
}

func (s *system) Logged(server string, during func()) (lines []string) {
	const most = 4
	address, _ := url.Parse(server) // a request has gone there
	stores, unread := s.inside.Stores(), s.inside.Unread()
	nodes := slices.DeleteFunc(api.HandlesOf[*sim.Node](s.inside.Targets()), func(n *sim.Node) bool {
		if address.Hostname() == "localhost" { // it stands for any program beside the compose file
			return stores[n.Name()] != nil || slices.Contains(unread, n.Name())
		}
		return !strings.HasPrefix(n.Name(), address.Hostname()) // a replica has a number after that
	})
	logged := func() (all []string) {
		for _, n := range nodes {
			all = append(all, control.OfNode(n).LastLines(math.MaxInt)...)
		}
		return all
	}
	old := make(map[string]int)
	for _, line := range logged() {
		old[line]++
	}
	during()
	for _, line := range logged() {
		old[line]--
		if old[line] < 0 && strings.TrimSpace(line) != "" {
			lines = append(lines, line)
		}
	}
	return lines[:min(len(lines), most)] // a stack trace comes after its message
}

func (s *system) Mail() func() [][]string { return s.mail() }

func (s *system) Token() string {
	if s.login == nil {
		return ""
	}
	return s.login.Token("")
}

func (s *system) Wait(d time.Duration) { time.Sleep(d) }

func (s *system) Linger(d time.Duration) {
	const maxSteps = 1000 // as many as a patient scenario takes before it skips time
	for limit := s.inside.Steps() + maxSteps; d > 0 && s.inside.Steps() < limit; d -= time.Second {
		time.Sleep(time.Second)
	}
}
