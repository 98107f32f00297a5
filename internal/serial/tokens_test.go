package serial

import (
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/serial/compare"
	"github.com/terrella-go/terrella/internal/serial/state"
)

var tokens = []string{"f3a9c1d7e5", "b8e2d4a6c0", "d1c7f5b3a9"}

// recordOf returns the record of a run whose first reading comes after a minute, and has some short-lived keys.
func recordOf(left time.Duration, keys ...string) (r compare.Record) {
	r.Add(nil, nil, epoch)
	var rows []state.ShortLived
	for _, key := range keys {
		rows = append(rows, state.ShortLived{Table: "reset:*", Row: state.Row{}.With("key", "reset:"+key), Left: left})
	}
	r.Add(rows, nil, epoch.Add(time.Minute))
	return r
}

// mailingToken returns a program that mails a token, and keeps it for some time. It also adds it to some tables.
func mailingToken(life time.Duration, tables ...string) program {
	p := programOf(post("forgot", func(s *shop, _ string) Response {
		for _, table := range append(tables, "mail") {
			s.add(table + ": code=" + s.draw(tokens...))
		}
		return success200
	}))
	p.adjust = func(script Script, r *Reference) {
		if len(script.Steps) > 0 {
			r.ShortLived = recordOf(life, (&shop{script: script}).draw(tokens...))
		}
	}
	return p
}

// withKeys gives a history some short-lived keys. Its mail is first read together with them.
func withKeys(keys ...string) func(*History, data) {
	return func(h *History, _ data) {
		h.ShortLived = recordOf(time.Hour, keys...)
		for _, d := range h.Readings[len(h.Readings)-1].Changes {
			for i, c := range d.Changes {
				d.Changes[i].Seen = slices.Repeat([]time.Duration{time.Minute}, len(c.After))
			}
		}
	}
}

var mailedToken = data{stock(10), "mail: code=a0b1c2d3e4"}

// tokenRows say when a short-lived row is missed.
var tokenRows = []verdictRow{{
	name:    "a token that is handed out has to be stored",
	program: mailingToken(time.Hour), steps: alone("forgot"), responses: got(success200),
	end: mailedToken, more: withKeys(),
	want: []found{{results.PartialEffect, plan.SawAccepted, "-reset:*"}},
}, {
	name:    "the record of another token is no excuse",
	program: mailingToken(time.Hour), steps: alone("forgot"), responses: got(error500),
	end: mailedToken, more: withKeys("e4d3c2b1a0"),
	want: []found{{results.PartialEffect, plan.SawError, "-reset:*"}},
}, {
	name:    "a stored token passes",
	program: mailingToken(time.Hour), steps: alone("forgot"), responses: got(success200),
	end: mailedToken, more: withKeys("a0b1c2d3e4"),
}, {
	name:    "a token that nobody has got may be stored",
	program: mailingToken(time.Hour), steps: alone("forgot"), responses: got(error500),
	end: data{stock(10)}, more: withKeys("a0b1c2d3e4"),
}, {
	name:    "a token may have expired before the first reading",
	program: mailingToken(time.Second), steps: alone("forgot"), responses: got(success200),
	end: mailedToken, more: withKeys(),
}, {
	name:    "a short-lived copy of a lasting row is a cache",
	program: mailingToken(time.Hour, "resets"), steps: alone("forgot"), responses: got(success200),
	end: withRows(mailedToken, "resets: code=a0b1c2d3e4"), more: withKeys(),
}, {
	name:    "a test may ignore the table of a token",
	program: mailingToken(time.Hour).ignoring("reset:*"), steps: alone("forgot"), responses: got(success200),
	end: mailedToken, more: withKeys(),
}}
