package goserver

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

var (
	yamlKey = regexp.MustCompile(`^([\w-]+):(?: +|$)`)
	// yamlScalar matches a value without escapes, in quotes or plain, and a comment after it.
	yamlScalar = regexp.MustCompile(`^(?:"([^"\\]*)"|'([^']*)'|([^\s"'\[{&*!|>#].*?))(?: +#.*)?$`)
	// yamlNothing matches the rest of a line that has no value, or an empty collection.
	yamlNothing = regexp.MustCompile(`^(?:\[\]|\{\})? *(?:#.*)?$`)
)

// ParseYAML returns the values in a file of settings by their paths, such as "servers.0.port". It reads block
// mappings, block sequences and scalars of one line, and returns an error for all else. This module has no
// library for YAML.
func ParseYAML(text string) (map[string]string, error) {
	type level struct {
		indent   int
		path     string
		isKey    bool
		elements int
	}
	values, open := make(map[string]string), []level{{indent: -1}}
	for number, line := range strings.Split(text, "\n") {
		rest := strings.TrimSpace(line)
		if rest == "" || rest[0] == '#' || rest == "---" && len(open) == 1 {
			continue
		}
		indent, size := len(line)-len(strings.TrimLeft(line, " ")), len(rest)
		// enter adds a key or an element to the innermost collection that can have it. A sequence may
		// have the indentation of its key.
		enter := func(name string, isKey bool, after string) {
			at, top := indent+size-len(rest), &open[len(open)-1]
			for top.indent > at || top.indent == at && (isKey || !top.isKey) {
				open = open[:len(open)-1]
				top = &open[len(open)-1]
			}
			if !isKey {
				name = strconv.Itoa(top.elements)
				top.elements++
			}
			open = append(open, level{indent: at, path: strings.TrimPrefix(top.path+"."+name, "."), isKey: isKey})
			rest = strings.TrimLeft(after, " ")
		}
		for rest == "-" || strings.HasPrefix(rest, "- ") {
			enter("", false, rest[1:])
		}
		if m := yamlKey.FindStringSubmatch(rest); m != nil {
			enter(m[1], true, rest[len(m[0]):])
		}
		if m := yamlScalar.FindStringSubmatch(rest); m != nil && len(rest) < size {
			values[open[len(open)-1].path] = m[1] + m[2] + m[3]
		} else if !yamlNothing.MatchString(rest) {
			return nil, fmt.Errorf("line %d has more than a key and a plain value", number+1)
		}
	}
	return values, nil
}
