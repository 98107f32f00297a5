package faults

import (
	"testing"
)

// A line of a plan is refused, or means the same when it is printed and read again.
func FuzzParse(f *testing.F) {
	for _, k := range Kinds() {
		f.Add(k.Name + " a b 10x at 3.2s for 800ms")
	}
	f.Add("\ufeffPARTITION \"a\",b|AT\u00a0AT 3RD SYNC OF a FOR 1S\r\n")
	f.Add(`kill a at end of 2nd write of a named "POST /*" in wal.Sync from run after 3s plus 1ms for 1s`)
	f.Fuzz(func(t *testing.T, text string) {
		fault, err := Parse(text)
		if err != nil {
			return
		}
		if at, ends := fault.End(); ends && at < 0 {
			t.Errorf("%q ends at %v", text, at)
		}
		again, err := Parse(fault.String())
		if err != nil || again.String() != fault.String() {
			t.Errorf("%q prints as %q, which is read as %q, %v", text, &fault, &again, err)
		}
	})
}
