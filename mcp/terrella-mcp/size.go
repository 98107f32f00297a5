package main

import (
	"encoding/json"
	"strings"
)

const (
	// largestResult is how many bytes of JSON a tool returns. Claude Code refuses a result of more
	// than 25,000 tokens by default, and stacks or numbers take a token for every two or three bytes.
	largestResult = 40_000
	// longest is how many bytes of a text are kept if it is cut, and shortest how many at least.
	longest, shortest = 4000, 250
)

// A result can be made smaller.
type result[T any] interface {
	// cut returns the result with at most so many bytes of each text, and entries of each list.
	cut(bytes, entries int) T
}

func size(v any) int {
	data, _ := json.Marshal(v) // results hold nothing that JSON can't
	return len(data)
}

// fit returns a result that clients accept. It shortens texts before it leaves out entries.
func fit[T result[T]](whole T) T {
	r := whole
	for bytes, entries := longest, largestResult/20; size(r) > largestResult && entries > 0; {
		r = whole.cut(bytes, entries)
		if bytes > shortest {
			bytes /= 2
		} else {
			entries = entries * 3 / 4
		}
	}
	return r
}

// clip returns a text without its middle, if it has more than so many bytes.
func clip(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:bytes/2], "") + "\n…\n" + strings.ToValidUTF8(text[len(text)-bytes/2:], "")
}

func clipAll(texts []string, bytes int) (clipped []string) {
	for _, text := range texts {
		clipped = append(clipped, clip(text, bytes))
	}
	return clipped
}

func first[T any](list []T, n int) []T { return append(list[:0:0], list[:min(n, len(list))]...) }

func last[T any](list []T, n int) []T { return append(list[:0:0], list[max(len(list)-n, 0):]...) }

func (r tested) cut(bytes, entries int) tested {
	r.Omitted = max(len(r.Failed)-entries, 0)
	r.Failed, r.Errors = first(r.Failed, entries), clip(r.Errors, bytes)
	for i := range r.Failed {
		r.Failed[i].Output = clip(r.Failed[i].Output, bytes)
	}
	return r
}

func (r fuzzed) cut(bytes, entries int) fuzzed {
	r.Omitted = max(len(r.Findings)-entries, 0) + max(len(r.Untested)-entries, 0)
	r.Findings, r.Untested = first(r.Findings, entries), clipAll(first(r.Untested, entries), bytes)
	for i := range r.Findings {
		r.Findings[i].Message = clip(r.Findings[i].Message, bytes)
	}
	return r
}

func (r explained) cut(bytes, entries int) explained {
	r.Omitted = max(len(r.Events)-entries, 0) + max(len(r.Code)-entries, 0)
	r.Headline, r.Message, r.Odds = clip(r.Headline, bytes), clip(r.Message, bytes), clip(r.Odds, bytes)
	r.Events = clipAll(last(r.Events, entries), bytes)
	r.Code = clipAll(first(r.Code, entries), bytes)
	return r
}

func (r listed) cut(bytes, entries int) listed {
	r.Before += max(len(r.Events)-entries, 0)
	r.Events = last(r.Events, entries)
	for i := range r.Events {
		e := &r.Events[i]
		e.Subject, e.Detail = clip(e.Subject, bytes), clipValues(e.Detail, bytes)
	}
	return r
}

func clipValues(object map[string]any, bytes int) map[string]any {
	clipped := make(map[string]any, len(object))
	for key, value := range object {
		if text, ok := value.(string); ok {
			value = clip(text, bytes)
		} else if data, _ := json.Marshal(value); len(data) > bytes {
			value = clip(string(data), bytes)
		}
		clipped[key] = value
	}
	return clipped
}

func (r followed) cut(bytes, entries int) followed {
	r.Omitted += max(len(r.Steps)-entries, 0)
	r.Summary, r.Steps = clip(r.Summary, bytes), first(r.Steps, entries)
	for i, step := range r.Steps {
		r.Steps[i] = clipValues(step, bytes)
	}
	return r
}

// cut gives the standard output more room than other texts, since it is nearly all of the result.
func (r executed) cut(bytes, entries int) executed {
	r.Stdout, r.Stderr, r.Faults = clip(r.Stdout, 8*bytes), clip(r.Stderr, bytes), clipAll(first(r.Faults, entries), bytes)
	return r
}

// cut keeps the last values, which are nearest to the failure.
func (r prints) cut(bytes, entries int) prints {
	r.Before += max(len(r.Printed)-entries, 0)
	r.Printed = clipAll(last(r.Printed, entries), bytes)
	return r
}

// cut has nothing to do: a state comes in pages that fit.
func (r stated) cut(int, int) stated { return r }

func (r verified) cut(bytes, _ int) verified {
	r.Report = clip(r.Report, bytes)
	return r
}

func (r planned) cut(bytes, entries int) planned {
	for _, list := range []*[]map[string]any{&r.Services, &r.Options, &r.Questions} {
		r.Omitted, *list = r.Omitted+max(len(*list)-entries, 0), first(*list, entries)
		for i, entry := range *list {
			(*list)[i] = clipValues(entry, bytes)
		}
	}
	r.Notes, r.OtherFiles = clipAll(first(r.Notes, entries), bytes), first(r.OtherFiles, entries)
	return r
}

func (r requested) cut(bytes, entries int) requested {
	r.Omitted = max(len(r.Routes)-entries, 0) + max(len(r.Unreached)-entries, 0)
	r.Routes, r.Unreached = first(r.Routes, entries), first(r.Unreached, entries)
	for i, route := range r.Routes {
		r.Routes[i] = clipValues(route, bytes)
	}
	r.Code, r.Warnings = clip(r.Code, 8*bytes), clipAll(first(r.Warnings, entries), bytes)
	return r
}
