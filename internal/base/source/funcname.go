package source

import (
	"regexp"
	"strings"
)

// literalSuffix matches what the compiler adds to a function's name for a function literal inside of it.
var literalSuffix = regexp.MustCompile(`(\.(func|gowrap|deferwrap)?\d+|-range\d+|-fm)+$`)

// FuncName returns a function as a sentence names it: Conn.Close for rpc.(*Conn).Close. A function literal gets the
// name of the function around it.
func FuncName(function string) string {
	_, name, _ := strings.Cut(function[strings.LastIndexByte(function, '/')+1:], ".")
	name = strings.NewReplacer("(*", "", ")", "", "[...]", "").Replace(literalSuffix.ReplaceAllString(name, ""))
	if parts := strings.Split(name, "."); len(parts) > 2 || parts[0] == parts[len(parts)-1] {
		return parts[len(parts)-1] // it was inlined into the first of these
	}
	return name
}
