package compare

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// A Token is a random word in a response, or in what a program has sent to somebody else.
type Token struct {
	Table  *state.Delta
	Column string
	// Holder is zero unless a short-lived row is its only record.
	Holder Holder

	isStored bool // anywhere
	seen     time.Time
}

// storedWords are the words that a run has stored anywhere.
type storedWords struct {
	shortLived map[string]Holder
	// lengths are those of the short-lived words.
	lengths []int
	lasting map[string]bool
}

func storedWordsOf(tables state.Changes, log WordLog) storedWords {
	s := storedWords{shortLived: log.Words, lasting: make(map[string]bool)}
	for word := range log.Words {
		s.lengths = append(s.lengths, len(word))
	}
	s.lengths = slices.Compact(slices.Sorted(slices.Values(s.lengths)))
	isNotIssued := func(c state.Cell) bool { return !strings.HasPrefix(c.Column, state.IssuedColumn) }
	for _, d := range tables.Only(state.Stored) {
		for _, row := range d.Written() {
			if d.Sent { // an outside API keeps the ids that it gives out
				row = slices.DeleteFunc(slices.Clone(row), isNotIssued)
			}
			for word := range wordsIn(row) {
				s.lasting[word] = true
			}
		}
	}
	return s
}

// Tokens returns those of a run. All words of its cookies count as random.
func (m *Model) Tokens(run, cookies state.Changes, log WordLog) (all []Token) {
	tables := m.split(m.WithKeys(run))
	s := storedWordsOf(tables, log)
	for _, d := range tables {
		if !d.Sent && d.Origin != state.Response {
			continue
		}
		for _, row := range m.Written(d) {
			for _, c := range randomWordsOf(row) {
				all = append(all, s.token(row, c.Column, c.Value))
			}
		}
	}
	for _, d := range cookies {
		for _, row := range rawRows(d).written {
			for word := range wordsIn(row.Raw) {
				all = append(all, s.token(row, row.Raw[0].Column, word))
			}
		}
	}
	return all
}

func (s storedWords) token(row *Row, column, word string) Token {
	t := Token{Table: row.Table, Column: column, seen: row.Seen(column)}
	forms := append(formsOf(word, s.lengths), word)
	switch {
	case len(word) < minTokenLen:
		return t
	case slices.ContainsFunc(forms, func(form string) bool { return s.lasting[form] }):
		t.isStored = true
		return t
	}
	for _, form := range forms {
		holder, isStored := s.shortLived[form]
		t.isStored = t.isStored || isStored
		// The id of a request may get into a rate limit or a cached response, although no client ever sends it back.
		if holder.IsOwn || row.Table.Sent {
			t.Holder = cmp.Or(t.Holder, holder)
		}
	}
	return t
}

// LostToken returns a token that a run has handed out without storing it, with the holder that it has in a reference.
func LostToken(got, want []Token, log WordLog) (_ Token, ok bool) {
	for _, wanted := range want {
		if wanted.Holder.Left == 0 {
			continue
		}
		var lost Token
		surplus := 0 // of the stored tokens in that column
		for _, t := range wanted.peersIn(got) {
			mayHaveExpired := log.longestGap(t.seen) >= wanted.Holder.Left
			if t.isStored || mayHaveExpired {
				surplus++
			} else {
				lost = t
			}
		}
		for _, t := range wanted.peersIn(want) {
			if t.isStored {
				surplus--
			}
		}
		if lost.Table != nil && surplus < 0 {
			lost.Holder = wanted.Holder
			return lost, true
		}
	}
	return Token{}, false
}

// peersIn returns those of some tokens that are in the same column.
func (t Token) peersIn(all []Token) []Token {
	return slices.DeleteFunc(slices.Clone(all), func(other Token) bool {
		return other.Column != t.Column || other.Table.ID() != t.Table.ID()
	})
}
