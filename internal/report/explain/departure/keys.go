package departure

import (
	"regexp"
	"slices"
	"strings"
)

// A command of Redis touches only its keys, as a statement does its tables. If they are not known, it may touch any.

// sharesKey reports whether two commands may touch the same key.
func (s *Step) sharesKey(other *Step) bool {
	own, theirs := s.Keys(), other.Keys()
	isShared := func(key string) bool { return slices.Contains(theirs, key) }
	return len(own) == 0 || len(theirs) == 0 || slices.ContainsFunc(own, isShared)
}

// touchesFamily reports whether a command may touch a key of a family, such as cart:*.
func (s *Step) touchesFamily(family string) bool {
	quoted := regexp.QuoteMeta(strings.ToValidUTF8(family, "*"))
	pattern := regexp.MustCompile("^" + strings.ReplaceAll(quoted, `\*`, ".*") + "$")
	return len(s.Keys()) == 0 || slices.ContainsFunc(s.Keys(), pattern.MatchString)
}
