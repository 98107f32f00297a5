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
			if _, isKnown := r.Words[word]; !isKnown && len(word) >= minTokenLen {
				r.Words[word], fresh[word] = Holder{}, Holder{strings.ReplaceAll(s.Table, word, "*"), s.Left}
			}
		}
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

// A Token is a random value in a response, or in what a program has sent to somebody else.
type Token struct {
	Row    *Row
	Column string
	// Holder is zero unless a short-lived row is its only record. IsStored says that it has any record.
	Holder   Holder
	IsStored bool
}

// Tokens returns those of a run.
func (m *Model) Tokens(run state.Changes, r Record) (all []Token) {
	var handedOut []*Row
	stored := make(map[string]bool)
	for _, d := range m.split(m.WithKeys(run.Only(state.Stored, state.Response))) {
		if d.Sent || d.Origin == state.Response {
			handedOut = append(handedOut, m.Written(d)...)
			continue
		}
		for word := range wordsOf(d.Written()...) {
			stored[word] = true
		}
	}
	var lengths []int
	for word := range r.Words {
		lengths = append(lengths, len(word))
	}
	lengths = slices.Compact(slices.Sorted(slices.Values(lengths)))
	for _, row := range handedOut {
		random := randomWordsOf(row)
		for _, column := range state.Columns(random) {
			t := Token{Row: row, Column: column}
			for _, c := range random {
				if c.Column == column {
					t.lookFor(append(formsOf(c.Value, lengths), c.Value), stored, r)
				}
			}
			all = append(all, t)
		}
	}
	return all
}

// lookFor notes where some forms of one of the token's words are stored.
func (t *Token) lookFor(forms []string, stored map[string]bool, r Record) {
	if slices.ContainsFunc(forms, func(form string) bool { return stored[form] }) {
		t.IsStored = true
		return
	}
	for _, form := range forms {
		holder, isStored := r.Words[form]
		t.Holder, t.IsStored = cmp.Or(t.Holder, holder), t.IsStored || isStored
	}
}

// LostToken returns a token that a run has handed out without storing it, with the holder that it has in a reference.
func LostToken(got, want []Token, r Record) (_ Token, ok bool) {
	for _, wanted := range want {
		var lost Token
		surplus := 0 // of the tokens that are stored, among those that look like the wanted one
		for _, t := range got {
			switch {
			case !t.looksLike(wanted):
			case t.IsStored:
				surplus++
			case r.longestGap(t.Row.Seen(t.Column)) >= wanted.Holder.Left: // it may have expired before any reading
				surplus++
			default:
				lost = t
			}
		}
		for _, t := range want {
			if t.looksLike(wanted) && t.Holder.Left > 0 {
				surplus--
			}
		}
		if lost.Row != nil && surplus < 0 {
			lost.Holder = wanted.Holder
			return lost, true
		}
	}
	return Token{}, false
}

func (t Token) looksLike(other Token) bool { return t.Column == other.Column && t.Row.Same(other.Row) }
