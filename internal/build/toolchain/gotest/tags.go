package gotest

import (
	"slices"
	"strings"
)

// EngineTag is the build tag that links the engine into package sim.
const EngineTag = "terrella_engine"

// AddTag returns a value of the flag -tags that also has one more tag.
func AddTag(list, tag string) string {
	tags := strings.FieldsFunc(list, func(c rune) bool { return strings.ContainsRune(", '\"\t", c) })
	if !slices.Contains(tags, tag) {
		tags = append(tags, tag)
	}
	return strings.Join(tags, ",")
}

// WithEngine returns the arguments that follow a subcommand of go, with [EngineTag] among their tags. Inherited are
// the tags in GOFLAGS, which count unless the arguments have their own.
func WithEngine(args []string, inherited string) []string {
	args = append([]string{"-tags=" + inherited}, args...)
	for i, arg := range args {
		name, value, hasValue := strings.Cut(FlagName(arg), "=")
		switch {
		case arg == "--", name == "args": // the rest is for the test
			return args
		case name != "tags":
		case hasValue:
			args[i] = "-tags=" + AddTag(value, EngineTag)
		case i+1 < len(args):
			args[i+1] = AddTag(args[i+1], EngineTag)
		}
	}
	return args
}

// UsersTags returns a value of the flag -tags without [EngineTag].
func UsersTags(list string) string {
	tags := slices.DeleteFunc(strings.Split(list, ","), func(tag string) bool { return tag == EngineTag })
	return strings.Join(tags, ",")
}
