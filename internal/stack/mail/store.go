package mail

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/internal/world/kernel/turn"
)

// A Box keeps the messages of one or more servers. It is a control.Store.
type Box struct {
	// KeyHeaders are the headers by which the receiver drops a message that it has seen before. There are none by
	// default, because SMTP promises no such thing.
	KeyHeaders []string

	// access is a scheduling point at each delivery, which the schedules of saved failures have.
	access sync.Mutex
	mu     turn.Lock // guards what follows
	all    []*stored
	texts  [][]string
}

func (b *Box) add(m Message) {
	b.access.Lock()
	defer b.access.Unlock()
	kernel.Aside(func() {
		s := decode(m)
		s.received = time.Now()
		b.mu.Lock()
		defer b.mu.Unlock()
		if slices.ContainsFunc(b.all, func(earlier *stored) bool { return b.isRepeat(s, earlier) }) {
			return
		}
		s.number = len(b.all) + 1
		b.all = append(b.all, s)
		b.texts = append(b.texts, []string{s.body("text/plain"), s.body("text/html")})
	})
}

// isRepeat reports whether a message has the idempotency key of an earlier one, and the same content.
func (b *Box) isRepeat(s, earlier *stored) bool {
	for _, name := range b.KeyHeaders {
		if key := s.header.Get(name); key != "" && key == earlier.header.Get(name) {
			return slices.Equal(s.row(), earlier.row())
		}
	}
	return false
}

func (b *Box) stored() []*stored {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clone(b.all)
}

// Messages returns all that were accepted, oldest first.
func (b *Box) Messages() (all []Message) {
	b.access.Lock()
	defer b.access.Unlock()
	for _, s := range b.stored() {
		all = append(all, s.Message)
	}
	return all
}

// Texts returns the plain text and the HTML of each message. The caller does not change them.
func (b *Box) Texts() [][]string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return slices.Clip(b.texts)
}

// Read returns one table, with a row for each message.
func (b *Box) Read() (state.State, error) {
	t := &state.Table{Name: "mail", Sent: true}
	for _, s := range b.stored() {
		t.Rows = append(t.Rows, s.row())
	}
	return state.State{t}, nil
}

func (s *stored) row() state.Row {
	row := state.Row{}.With("from", s.From)
	for _, to := range s.To {
		row = row.With("to", to)
	}
	if s.header != nil {
		row = row.With("subject", s.subject())
	}
	for _, p := range s.parts {
		row = row.With("body", p.content)
	}
	return row
}

// listed returns the messages that a catcher's API has not deleted, newest first.
func (b *Box) listed() []*stored {
	all := slices.DeleteFunc(b.stored(), func(s *stored) bool { return s.isDeleted })
	slices.Reverse(all)
	return all
}

func containsFold(text, part string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(part))
}
