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
// none. For a command that may have several, it returns all arguments, since a value is seldom the name of a key.
func (a *Action) Keys() []string {
	all := a.arguments()
	switch verb := strings.TrimSuffix(a.Verb, "_RO"); {
	case verb == "EVAL", verb == "EVALSHA", verb == "FCALL":
		if len(all) < 2 {
			return nil
		}
		if n, _ := strconv.Atoi(all[1]); n > 0 && n <= len(all)-2 {
			return all[2 : 2+n]
		}
		return nil
	case verb == "KEYS", verb == "SCAN", verb == "SORT", verb == "FLUSHDB", verb == "FLUSHALL":
		return nil
	case slices.Contains(ofOneKey, verb):
		return all[:min(len(all), 1)]
	}
	return all
}

// ofOneKey are common commands whose further arguments are only values.
var ofOneKey = strings.Fields(`GET SET SETEX SETNX GETSET INCR INCRBY DECR DECRBY EXPIRE HGET HSET HINCRBY HDEL
	LPUSH RPUSH SADD SREM SISMEMBER ZADD ZINCRBY ZREM XADD`)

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
