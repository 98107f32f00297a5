package jepsen

import (
	"strings"
	"testing"
)

// Whatever a file holds, it is refused or gives events, each with the line that it is on.
func FuzzRead(f *testing.F) {
	f.Add(`{:process 0, :type :invoke, :f :read, :value nil, :time 1}`)
	f.Add("INFO  jepsen.util - 3	:ok	:cas	[1 2]")
	f.Add(`[#jepsen.history.Op{:process 1 :type :info :f :txn :value [[:append 3 #{1 \a "x\u0041"}]] :error #<Timeout after>}]`)
	f.Fuzz(func(t *testing.T, text string) {
		events, err := Read(strings.NewReader(text))
		if err != nil {
			return
		}
		for _, e := range events {
			if e.Line < 1 || e.Line > 1+strings.Count(text, "\n")+strings.Count(text, "\r") {
				t.Errorf("an event on line %d of %q", e.Line, text)
			}
		}
	})
}

func TestDeepValuesAreRefused(t *testing.T) {
	for _, nest := range []string{"(", "[", "{", "'", "^", "#_", "#a ", "#{"} {
		text := "{:process 0 :type :ok :value " + strings.Repeat(nest, 1_000_000)
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), "in each other") {
			t.Errorf("a million of %s: %v", nest, err)
		}
	}
}
