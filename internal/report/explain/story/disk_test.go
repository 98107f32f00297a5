package story

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

// Among many writes that are synced, the story shows the one that ends early, or that goes into the middle of a log.
func TestOddWrites(t *testing.T) {
	const name = "a/name/that/is/long/enough/to/fill/a/whole/line/of/a/report/by/itself/log"
	for _, c := range []struct {
		name              string
		restart, truncate bool
		offset            int64
		wanted, want      string
	}{
		{"it ends early", false, false, 2000, "250", "writes only 100 of 250 bytes to " + name + ", and gets an error"},
		{"a restart loses the end", true, false, 700, "", "log at offset 700, though the file has 2000"},
		{"a restart goes on at the end", true, false, 2000, "", ""},
		{"a restart cuts off the end", true, true, 700, "", ""},
		{"the file is no log", false, false, 700, "", ""},
	} {
		s, incarnation := new(script), 0
		s.Log = trace.NewLog(trace.KeepAll, func(e *trace.Event) { e.At, e.Incarnation = s.at, incarnation })
		write := func(offset int64) uint64 {
			s.at += time.Second
			defer s.Add(trace.Sync, "db", name)
			return s.Add(trace.Write, "db", name, trace.Number("offset", offset), trace.Number("bytes", 100))
		}
		for i := range int64(20) {
			write(100 * i)
		}
		s.fault("kill db", "db is killed")
		if c.restart {
			incarnation++
		}
		if c.truncate {
			s.Add(trace.Write, "db", name, trace.Number("size", c.offset))
		}
		if n := write(c.offset); c.wanted != "" {
			s.Attach(n, trace.AttachedWanted, []byte(c.wanted))
		}
		write(c.offset + 100)
		got := Of(s.fail("it does not open"), Known{}).Timeline()
		if !strings.Contains(got, c.want) || strings.Count(got, "writes") != min(len(c.want), 1) {
			t.Errorf("%s: want %q; the story is\n%s", c.name, c.want, got)
		}
	}
}
