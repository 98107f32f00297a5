package datadiff

// This file follows the contents of the keys of Redis. Its log has commands, and not their results.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/changes"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// applyToKey applies a command to the records of its keys. After a command that it does not know, a key is left out of
// the comparison until it is replaced.
func applyToKey(c *changes.Change, recordOf func(key string) *record) {
	var args []string
	for _, f := range c.Fields {
		args = append(args, f.Value)
	}
	arg := func(i int) string { return strings.Join(args[min(i, len(args)):min(i+1, len(args))], "") }
	r := recordOf(c.Key)
	switch c.Verb {
	case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT", "PERSIST":
	case "DEL", "UNLINK":
		r.fields, r.unknown = nil, false
	case "SET", "SETNX":
		r.fields, r.unknown = []trace.Field{{Value: arg(0)}}, false
	case "INCR", "INCRBY":
		r.add("", number(arg(0), 1))
	case "DECR", "DECRBY":
		r.add("", -number(arg(0), 1))
	case "HINCRBY":
		r.add(arg(0), number(arg(1), 0))
	case "HSET", "HMSET", "HSETNX":
		for i := 0; i < len(args); i += 2 {
			r.set(args[i], arg(i+1))
		}
	case "SADD":
		for _, member := range args {
			r.set(member, "")
		}
	case "ZADD": // options may come before the pairs of scores and members
		for i := len(args) - 1; i > 0 && isScore(args[i-1]); i -= 2 {
			r.set(args[i], "")
		}
	case "HDEL", "SREM", "ZREM":
		r.fields = slices.DeleteFunc(r.fields, func(f trace.Field) bool { return slices.Contains(args, f.Name) })
	case "LPUSH", "RPUSH":
		r.push(c.Verb, args)
	case "LPOP", "RPOP":
		r.pop(c.Verb, number(arg(0), 1))
	case "RPOPLPUSH":
		recordOf(arg(0)).push("L", r.pop("R", 1))
	case "LMOVE":
		recordOf(arg(0)).push(arg(2), r.pop(arg(1), 1))
	case "LREM":
		r.remove(arg(1), number(arg(0), 0))
	default:
		r.unknown = true
	}
}

func number(text string, otherwise int) int {
	if n, err := strconv.Atoi(text); err == nil {
		return n
	}
	return otherwise
}

func isScore(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

func (r *record) set(name, value string) {
	r.fields = slices.DeleteFunc(r.fields, func(f trace.Field) bool { return f.Name == name })
	r.fields = append(r.fields, trace.Field{Name: name, Value: value})
}

func (r *record) add(name string, n int) {
	r.set(name, strconv.Itoa(number(action.FieldOf(r.fields, name), 0)+n))
}

func isLeft(side string) bool { return strings.HasPrefix(strings.ToUpper(side), "L") }

func (r *record) push(side string, entries []string) {
	for _, entry := range entries {
		at := len(r.fields)
		if isLeft(side) {
			at = 0
		}
		r.fields = slices.Insert(r.fields, at, trace.Field{Value: entry})
	}
}

func (r *record) pop(side string, count int) (entries []string) {
	r.unknown = r.unknown || len(r.fields) == 0 // Redis logs only a pop that has found something
	for range min(count, len(r.fields)) {
		at := len(r.fields) - 1
		if isLeft(side) {
			at = 0
		}
		entries = append(entries, r.fields[at].Value)
		r.fields = slices.Delete(r.fields, at, at+1)
	}
	return entries
}

// remove takes up to so many copies of an entry out of a list, or with 0 all of them.
func (r *record) remove(entry string, count int) {
	removed := 0
	r.fields = slices.DeleteFunc(r.fields, func(f trace.Field) bool {
		if f.Value != entry || count != 0 && removed == max(count, -count) {
			return false
		}
		removed++
		return true
	})
}
