package story

import (
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/trace"
)

func TestOneSkippedItemIsMissing(t *testing.T) {
	ways := map[string]func(s *talk, item string){
		"request": func(s *talk, item string) { s.http("worker", "bank", "POST /pay", item, "200 OK") },
		"write": func(s *talk, item string) {
			s.at += time.Second
			write := s.Add(trace.Write, "worker", "paid", trace.Number("bytes", int64(len(item))))
			s.Attach(write, trace.AttachedPayload, []byte(item))
		},
		"log": func(s *talk, item string) {
			s.at += time.Second
			s.Add(trace.LogLine, "worker", "paid "+item)
		},
	}
	for _, c := range []struct {
		name, items string // a dash is the fault
		idle        time.Duration
		missing     string
	}{
		{"in the middle", "12-456", time.Minute, "bill3"},
		{"the last", "12345-", time.Minute, "bill6"},
		{"none", "12-3456", time.Minute, ""},
		{"in another order", "12-4563", time.Minute, ""},
		{"only late", "12-345", 1200 * time.Millisecond, ""},
		{"other data", "12-789", time.Minute, ""},
	} {
		for way, do := range ways {
			run := func(items string) *talk {
				s := newTalk("worker", "bank")
				for _, item := range items {
					if item == '-' {
						s.fault("kill worker", "the worker is killed")
					} else {
						do(s, "bill"+string(item))
					}
				}
				s.at += c.idle
				return s
			}
			text := run(c.items).story(run("123456")).Timeline()
			_, rest, found := strings.Cut(text, "missing")
			line, _, _ := strings.Cut(rest, "\n")
			if found != (c.missing != "") || !strings.Contains(line, c.missing) {
				t.Errorf("%s, %s: want %q to be missing:\n%s", c.name, way, c.missing, text)
			}
		}
	}
}
