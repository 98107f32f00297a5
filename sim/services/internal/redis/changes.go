package redis

// This file gets the history of keys from the append-only file. It has the same commands as the replication stream,
// which are the effects of scripts and expiries too. Unlike a replica, its reader is no part of the run.

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// changes reads the commands since the last rewrite of the log. There are none unless appendonly is on.
func (l appendLog) changes(files *hooks.Image) []trace.ChangeLog {
	d, dir := disk.New(disk.Options{Files: files}), strings.TrimLeft(l.directory(), "/")
	entries, _ := d.ReadDir(dir) // Redis 6 has none
	var names []string
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), ".incr.aof") {
			names = append(names, dir+"/"+e.Name())
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) })
	r := logReader{keys: make(map[string]int)}
	for _, name := range append(names, strings.TrimLeft(l.Dir+"/"+l.Name, "/")) {
		data, _ := disk.ReadFile(d, name) // only Redis 6 has the last
		r.read(name, data)
	}
	if r.commits == nil {
		return nil
	}
	return []trace.ChangeLog{{Protocol: "redis", Commits: r.commits}}
}

type logReader struct {
	commits []trace.Commit
	keys    map[string]int // their numbers
	count   int            // of changes
}

// read adds the commits of a file, up to the first thing that is no command.
func (r *logReader) read(name string, data []byte) {
	var changes []trace.Change
	open := false
	for rest := data; r.count < trace.MostChanges; {
		var words []string
		if words, rest = command(rest); words == nil {
			return
		}
		switch verb := strings.ToUpper(words[0]); verb {
		case "MULTI", "EXEC":
			open = verb == "MULTI"
		case "SELECT", "SCRIPT", "FUNCTION":
		case "DEL", "UNLINK":
			for _, key := range words[1:] {
				changes = append(changes, r.change(verb, key, nil))
			}
		case "FLUSHALL", "FLUSHDB":
			changes = append(changes, trace.Change{Verb: verb})
		default:
			if verb == "XGROUP" && len(words) > 2 { // its key follows a subcommand
				words[1], words[2] = words[2], words[1]
			}
			if len(words) > 1 {
				changes = append(changes, r.change(verb, words[1], words[2:]))
			}
		}
		if !open && changes != nil {
			r.commits = append(r.commits, trace.Commit{File: name, End: int64(len(data) - len(rest)), Changes: changes})
			changes = nil
		}
	}
}

func (r *logReader) change(verb, key string, arguments []string) trace.Change {
	if r.count++; r.keys[key] == 0 {
		r.keys[key] = len(r.keys) + 1
	}
	c := trace.Change{Verb: verb, Key: key, Row: r.keys[key]}
	for _, a := range arguments {
		c.Fields = append(c.Fields, trace.Field{Name: "argument", Value: a})
	}
	return c
}

// command returns the words of the command that some data begins with, or nil.
func command(data []byte) (words []string, rest []byte) {
	for bytes.HasPrefix(data, []byte("#")) { // an annotation
		_, data, _ = bytes.Cut(data, []byte("\r\n"))
	}
	length := func(mark byte) int {
		line, after, ok := bytes.Cut(data, []byte("\r\n"))
		if data = after; !ok || len(line) < 2 || line[0] != mark {
			return -1
		}
		n, err := strconv.Atoi(string(line[1:]))
		if err != nil {
			return -1
		}
		return n
	}
	for range length('*') {
		n := length('$')
		if n < 0 || n > len(data)-2 {
			return nil, nil
		}
		words, data = append(words, string(data[:n])), data[n+2:]
	}
	return words, data
}
