package generated

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"
)

// A mirror copies the tables to Redis at the end of each transaction, so that Serial reads them from there.
type mirror struct {
	// written has for each key the command that has given it its value.
	written map[string][]string
	// source is the JSON of the tables when they were last copied.
	source []byte
}

// commandsOf returns a command that writes each key. A table whose rows have no ids is one list.
func commandsOf(t *tables) map[string][]string {
	commands := make(map[string][]string)
	for table, rows := range rowsOf(t) {
		for _, r := range rows {
			text, _ := json.Marshal(r) // it was JSON
			key := fmt.Sprintf("shop:%s:%s", table, r.id())
			switch {
			case r.id() == "":
				key += "all"
				if commands[key] == nil {
					commands[key] = []string{"RPUSH", key}
				}
				commands[key] = append(commands[key], string(text))
			case t.design.layout == redisStrings:
				commands[key] = []string{"SET", key, string(text)}
			default:
				commands[key] = []string{"HSET", key}
				for _, field := range slices.Sorted(maps.Keys(r)) {
					if value := textOf(r[field]); value != "null" {
						commands[key] = append(commands[key], field, value)
					}
				}
			}
		}
	}
	return commands
}

// update replaces the keys that have changed, in one transaction. It returns only when Redis has confirmed that.
func (m *mirror) update(t *tables) {
	source, _ := t.MarshalJSON() // the tables are plain data
	if bytes.Equal(source, m.source) {
		return // most transactions are polls that change nothing
	}
	m.source = source
	wanted := commandsOf(t)
	var commands [][]string
	for _, key := range slices.Sorted(maps.Keys(m.written)) {
		if wanted[key] == nil {
			commands = append(commands, []string{"DEL", key})
		}
	}
	for _, key := range slices.Sorted(maps.Keys(wanted)) {
		if !slices.Equal(wanted[key], m.written[key]) {
			commands = append(commands, []string{"DEL", key}, wanted[key])
		}
	}
	for commands != nil && transactInRedis(commands) != nil {
		time.Sleep(100 * time.Millisecond)
	}
	m.written = wanted
}

// transactInRedis has no timeout, because a transaction that arrives late would undo a newer one.
func transactInRedis(commands [][]string) error {
	conn, err := net.Dial("tcp", "redis:6379")
	if err != nil {
		return err
	}
	defer conn.Close()
	out := bufio.NewWriter(conn)
	for _, words := range slices.Concat([][]string{{"MULTI"}}, commands, [][]string{{"EXEC"}}) {
		fmt.Fprintf(out, "*%d\r\n", len(words))
		for _, word := range words {
			fmt.Fprintf(out, "$%d\r\n%s\r\n", len(word), word)
		}
	}
	if err := out.Flush(); err != nil {
		return err
	}
	for in := bufio.NewReader(conn); ; {
		line, err := in.ReadString('\n')
		if err != nil || line[0] == '*' { // only the reply to EXEC is a list
			return err
		}
	}
}
