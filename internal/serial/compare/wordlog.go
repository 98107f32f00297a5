package compare

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/serial/state"
)

// Short-lived rows are not compared, since most are locks and caches. But one may be the only record of a token that
// the program has handed out, such as the code in a mail. So each run notes which words those rows have had.

// A WordLog has the words of all short-lived rows that a run has read.
type WordLog struct {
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
func (l *WordLog) Add(shortLived []state.ShortLived, lasting state.State, now time.Time) {
	isStart := l.Readings == nil
	if l.Readings = append(l.Readings, now); isStart {
		l.Words = make(map[string]Holder)
	}
	fresh := make(map[string]Holder)
	for _, s := range shortLived {
		for word := range wordsIn(s.Row) {
			if _, isKnown := l.Words[word]; isKnown || len(word) < minTokenLen {
				continue
			}
			isOwn := mentions(s.Own, func(other string) bool { return other == word })
			if !fresh[word].IsOwn {
				fresh[word] = Holder{strings.ReplaceAll(s.Table, word, "*"), s.Left, isOwn}
			}
		}
	}
	for word := range fresh {
		l.Words[word] = Holder{}
	}
	if isStart || len(fresh) == 0 {
		return
	}
	for _, table := range lasting {
		if table.Sent {
			continue
		}
		for word := range wordsIn(table.Rows...) {
			delete(fresh, word)
		}
	}
	maps.Copy(l.Words, fresh)
}

// Clone returns a log that later readings don't change.
func (l *WordLog) Clone() WordLog { return WordLog{maps.Clone(l.Words), slices.Clone(l.Readings)} }

func wordsIn(rows ...state.Row) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, row := range rows {
			if mentions(row, func(word string) bool { return !yield(word) }) {
				return
			}
		}
	}
}

// longestGap returns the longest time between two readings, up to the first that could see some moment.
func (l *WordLog) longestGap(until time.Time) (longest time.Duration) {
	for i := 1; i < len(l.Readings) && l.Readings[i-1].Before(until); i++ {
		longest = max(longest, l.Readings[i].Sub(l.Readings[i-1]))
	}
	return longest
}
