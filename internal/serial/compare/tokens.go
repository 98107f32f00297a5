package compare

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Short-lived rows are not compared, since most are locks and caches. But one may be the only record of a token that
// the program has handed out, such as the code in a mail. So each run notes which words those rows have had.

// A Record has the words of all short-lived rows that a run has read.
type Record struct {
	Words map[string]Holder `json:",omitempty"`
	// Readings has the times at which the run has read them. The first is its start.
	Readings []time.Time `json:",omitempty"`
}

// A Holder is the short-lived row in which a word was first read. It is zero if that row is not the word's only
// record, or is older than the run.
type Holder struct {
	Table string        `json:",omitempty"`
	Left  time.Duration `json:",omitempty"`
	// IsOwn says that the word is in [state.ShortLived.Own].
	IsOwn bool `json:",omitempty"`
}

// minTokenLen is the length of the shortest codes that people get.
const minTokenLen = 4

// Add notes a reading, with its short-lived rows and all others.
func (r *Record) Add(shortLived []state.ShortLived, lasting state.State, now time.Time) {
	isStart := r.Readings == nil
	if r.Readings = append(r.Readings, now); isStart {
		r.Words = make(map[string]Holder)
	}
	fresh := make(map[string]Holder)
	for _, s := range shortLived {
		for word := range wordsOf(s.Row) {
			if _, isKnown := r.Words[word]; isKnown || len(word) < minTokenLen {
				continue
			}
			isOwn := mentions(s.Own, func(other string) bool { return other == word })
			if !fresh[word].IsOwn {
				fresh[word] = Holder{strings.ReplaceAll(s.Table, word, "*"), s.Left, isOwn}
			}
		}
	}
	for word := range fresh {
		r.Words[word] = Holder{}
	}
	if isStart || len(fresh) == 0 {
		return
	}
	for _, table := range lasting {
		if table.Sent {
			continue
		}
		for word := range wordsOf(table.Rows...) {
			delete(fresh, word)
		}
	}
	maps.Copy(r.Words, fresh)
}

// Clone returns a record that later readings don't change.
func (r *Record) Clone() Record { return Record{maps.Clone(r.Words), slices.Clone(r.Readings)} }

func wordsOf(rows ...state.Row) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, row := range rows {
			if mentions(row, func(word string) bool { return !yield(word) }) {
				return
			}
		}
	}
}

// longestGap returns the longest time between two readings, up to the first that could see some moment.
func (r *Record) longestGap(until time.Time) (longest time.Duration) {
	for i := 1; i < len(r.Readings) && r.Readings[i-1].Before(until); i++ {
		longest = max(longest, r.Readings[i].Sub(r.Readings[i-1]))
	}
	return longest
}

// A Token is a random word in a response, or in what a program has sent to somebody else.
type Token struct {
	Table  *state.Delta
	Column string
	// Holder is zero unless a short-lived row is its only record.
	Holder Holder

	isStored bool // anywhere
	seen     time.Time
}

// A search finds out where a run has stored its tokens.
type search struct {
	Record
	// lasting has the words that the run has written to other rows, and lengths those of the record's words.
	lasting map[string]bool
	lengths []int
}

// Tokens returns those of a run. All words of its cookies count as random.
func (m *Model) Tokens(run, cookies state.Changes, r Record) (all []Token) {
	s, tables := search{Record: r, lasting: make(map[string]bool)}, m.split(m.WithKeys(run))
	for word := range r.Words {
		s.lengths = append(s.lengths, len(word))
	}
	s.lengths = slices.Compact(slices.Sorted(slices.Values(s.lengths)))
	for _, d := range tables.Only(state.Stored) {
		for _, row := range d.Written() {
			if d.Sent { // an outside API keeps the ids that it gives out
				row = slices.DeleteFunc(slices.Clone(row), func(c state.Cell) bool {
					return !strings.HasPrefix(c.Column, state.IssuedColumn)
				})
			}
			for word := range wordsOf(row) {
				s.lasting[word] = true
			}
		}
	}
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
			for word := range wordsOf(row.Raw) {
				all = append(all, s.token(row, row.Raw[0].Column, word))
			}
		}
	}
	return all
}

func (s search) token(row *Row, column, word string) Token {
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
		holder, isStored := s.Words[form]
		t.isStored = t.isStored || isStored
		// The id of a request may get into a rate limit or a cached response, although no client ever sends it back.
		if holder.IsOwn || row.Table.Sent {
			t.Holder = cmp.Or(t.Holder, holder)
		}
	}
	return t
}

// LostToken returns a token that a run has handed out without storing it, with the holder that it has in a reference.
func LostToken(got, want []Token, r Record) (_ Token, ok bool) {
	for _, wanted := range want {
		if wanted.Holder.Left == 0 {
			continue
		}
		var lost Token
		surplus := 0 // of the stored tokens in that column
		for _, t := range wanted.peersIn(got) {
			mayHaveExpired := r.longestGap(t.seen) >= wanted.Holder.Left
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
