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
func recordOf(left time.Duration, keys ...string) (r compare.WordLog) {
	r.Add(nil, nil, epoch)
	var rows []state.ShortLived
	for _, key := range keys {
		row := state.Row{}.With("key", "reset:"+key)
		rows = append(rows, state.ShortLived{Table: "reset:*", Row: row, Own: row, Left: left})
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

// givingToken returns a program that puts a token into its response. Its short-lived row may only have a copy of that.
func givingToken(respond func(token string) Response, isCopy bool) program {
	p := programOf(writing("forgot", "users: name=$").responding(func(s *shop) Response {
		return respond(s.draw(tokens...))
	}))
	p.adjust = func(script Script, r *Reference) {
		token := (&shop{script: script}).draw(tokens...)
		r.ShortLived = recordOf(time.Hour, token)
		r.ShortLived.Words[token] = compare.Holder{Table: "reset:*", Left: time.Hour, IsOwn: !isCopy}
	}
	return p
}

func inBody(token string) Response { return successWith(`{"token": "` + token + `"}`) }

func inCookie(token string) Response {
	r := success200
	r.Cookies = "sid=" + token + "\n"
	return r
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
	name:    "a token that is mailed has to be stored",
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
	name:    "a token in a cookie has to be stored",
	program: givingToken(inCookie, false), steps: alone("forgot"), responses: got(inCookie("a0b1c2d3e4")),
	end: data{stock(10), "users: name=value-1"}, more: withKeys(),
	want: []found{{results.PartialEffect, plan.SawAccepted, "-reset:*"}},
}, {
	name:    "a token in a body has to be stored",
	program: givingToken(inBody, false), steps: alone("forgot"), responses: got(inBody("a0b1c2d3e4")),
	end: data{stock(10), "users: name=value-1"}, more: withKeys(),
	want: []found{{results.PartialEffect, plan.SawAccepted, "-reset:*"}},
}, {
	name:    "the copy of a response is no record of its tokens",
	program: givingToken(inBody, true), steps: alone("forgot"), responses: got(inBody("a0b1c2d3e4")),
	end: data{stock(10), "users: name=value-1"}, more: withKeys(),
}, {
	name:    "a test may ignore the table of a token",
	program: mailingToken(time.Hour).ignoring("reset:*"), steps: alone("forgot"), responses: got(success200),
	end: mailedToken, more: withKeys(),
}}
