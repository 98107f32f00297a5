package action

import (
	"slices"
	"strconv"
	"strings"
)

// arguments returns those of a command of Redis.
func (a *Action) arguments() (all []string) {
	for _, f := range a.Fields {
		if f.Name == "argument" {
			all = append(all, f.Value)
		}
	}
	return all
}

// Keys returns those that a command of Redis is about. It is nil if they are not known, as for a script that declares
// none.
func (a *Action) Keys() []string {
	all := a.arguments()
	switch strings.TrimSuffix(a.Verb, "_RO") {
	case "EVAL", "EVALSHA", "FCALL":
		if len(all) < 2 {
			return nil
		}
		if n, _ := strconv.Atoi(all[1]); n > 0 && 2+n <= len(all) {
			return all[2 : 2+n]
		}
		return nil
	case "MGET", "MSET", "MSETNX", "DEL", "UNLINK", "EXISTS", "WATCH", "RENAME", "RENAMENX", "COPY", "SMOVE", "LMOVE",
		"BLMOVE", "RPOPLPUSH", "BRPOPLPUSH", "BLPOP", "BRPOP", "XREAD", "XREADGROUP":
		return all // a value among them is seldom the name of a key
	case "KEYS", "SCAN", "FLUSHDB", "FLUSHALL":
		return nil
	}
	return all[:min(len(all), 1)]
}

// passOverScriptLoads leaves out each call of a script by its hash that has only found it missing, if the same
// goroutine then sends the script itself. Clients do that for the first call of any script.
func (r *reader) passOverScriptLoads(messages []*Action) {
	type sender struct {
		node      string
		goroutine uint64
	}
	gone, last := make(map[*Action]bool), make(map[sender]*Action)
	for _, a := range messages {
		if !a.Speaks("redis") || a.Decoded.Answer || a.Decoded.Routine {
			continue
		}
		by := sender{a.From, a.Goroutine}
		if before := last[by]; before != nil && before.lacksScript() && strings.TrimSuffix(a.Verb, "_RO") == "EVAL" {
			gone[before], gone[before.Reply] = true, true
		}
		last[by] = a
	}
	r.Actions = slices.DeleteFunc(r.Actions, func(a *Action) bool { return gone[a] })
}

// lacksScript goes by the code of the error, which is its first word.
func (a *Action) lacksScript() bool {
	return a.Reply != nil && a.Reply.Decoded.Failed && strings.HasPrefix(a.Reply.Decoded.Text, "NOSCRIPT")
}
