package goproc

import (
	"bytes"
	"regexp"
	"slices"
)

// A CrashLog keeps the end of the standard error of a real Go program.
type CrashLog struct{ text []byte }

func (l *CrashLog) Write(b []byte) (int, error) {
	const kept = 1 << 20 // the stacks of all goroutines may follow a crash
	if l.text = append(l.text, b...); len(l.text) > 2*kept {
		l.text = slices.Clone(l.text[len(l.text)-kept:])
	}
	return len(b), nil
}

// A Crash is what Go's runtime has said about the end of a real program, and what the program had said before.
type Crash struct {
	Report  string // up to the end of the first stack
	Logged  string // the line before the report
	Mistake bool   // the runtime has found the fault, as it does with a nil pointer
}

func (c Crash) String() string { return c.Report }

// These are the ways in which the runtime begins a report. Only a panic with another value is the program's own.
var crashLine = regexp.MustCompile(`(?m)^(?:(panic: runtime error: |fatal error: |SIG[A-Z]+: )|panic: )`)

// Crash returns the crash that the log tells of, if there was one.
func (l *CrashLog) Crash() (Crash, bool) {
	at := crashLine.FindSubmatchIndex(l.text)
	if at == nil {
		return Crash{}, false
	}
	before := bytes.TrimSpace(l.text[:at[0]])
	paragraphs := bytes.SplitN(bytes.TrimPrefix(l.text[at[0]:], []byte("panic: ")), []byte("\n\n"), 3)
	return Crash{
		Report:  string(bytes.TrimSpace(bytes.Join(paragraphs[:min(len(paragraphs), 2)], []byte("\n")))),
		Logged:  string(before[bytes.LastIndexByte(before, '\n')+1:]),
		Mistake: at[2] >= 0,
	}, true
}
