package redis

// This file speaks version 2 of Redis's protocol, for the store.

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// A reply is a text, a number in decimal, a list, or an error.
type reply struct {
	text     string
	elements []reply
	isError  bool
}

// A connection sends commands in batches, since each round trip costs the server several system calls.
type connection struct {
	out io.Writer
	in  *bufio.Reader
}

// send returns a reply for each command. A command that the server refuses is no error of send.
func (c connection) send(commands ...[]string) ([]reply, error) {
	var request []byte
	for _, words := range commands {
		request = appendCommand(request, words)
	}
	if _, err := c.out.Write(request); err != nil {
		return nil, err
	}
	return readReplies(c.in, len(commands), 0)
}

// run is like send, but fails if the server refuses a command.
func (c connection) run(commands ...[]string) ([]reply, error) {
	replies, err := c.send(commands...)
	for i, r := range replies {
		if r.isError {
			return nil, fmt.Errorf("%s fails: %s", commands[i][0], r.text)
		}
	}
	return replies, err
}

func appendCommand(request []byte, words []string) []byte {
	request = fmt.Appendf(request, "*%d\r\n", len(words))
	for _, word := range words {
		request = fmt.Appendf(request, "$%d\r\n%s\r\n", len(word), word)
	}
	return request
}

// maxDepth limits how far lists are nested. The fields of a stream's entries are at the third level.
const maxDepth = 8

func readReplies(in *bufio.Reader, count, depth int) (all []reply, _ error) {
	if depth > maxDepth {
		return nil, fmt.Errorf("a reply has more than %d levels", maxDepth)
	}
	for range count {
		r, err := readReply(in, depth)
		if err != nil {
			return nil, err
		}
		all = append(all, r)
	}
	return all, nil
}

func readReply(in *bufio.Reader, depth int) (r reply, _ error) {
	line, err := in.ReadString('\n')
	if err != nil {
		return r, err
	}
	kind, text := line[0], strings.TrimSuffix(line[1:], "\r\n")
	if kind == '+' || kind == ':' || kind == '-' {
		return reply{text: text, isError: kind == '-'}, nil
	}
	size, err := strconv.Atoi(text)
	switch {
	case err != nil, kind != '*' && kind != '$':
		return r, fmt.Errorf("the server has sent %.100q instead of a reply", line)
	case size < 0: // a null
		return r, nil
	case kind == '*':
		r.elements, err = readReplies(in, size, depth+1)
		return r, err
	}
	var value strings.Builder // it grows only as far as the bytes arrive
	if _, err := io.CopyN(&value, in, int64(size)); err != nil {
		return r, err
	}
	_, err = in.Discard(len("\r\n"))
	return reply{text: value.String()}, err
}

// at returns an element of a list, or an empty reply if there is none.
func (r reply) at(i int) reply {
	if i >= len(r.elements) {
		return reply{}
	}
	return r.elements[i]
}

// parseInfo returns what the command INFO says, by name.
func parseInfo(text string) map[string]string {
	all := make(map[string]string)
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		all[name] = value
	}
	return all
}
