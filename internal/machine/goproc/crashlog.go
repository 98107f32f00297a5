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

var crashLine = regexp.MustCompile(`(?m)^(panic: |fatal error: |SIG[A-Z]+: )`)

// Crash returns what Go's runtime has said about a crash, up to the end of the first stack. It is "" if there was none.
func (l *CrashLog) Crash() string {
	at := crashLine.FindIndex(l.text)
	if at == nil {
		return ""
	}
	report := bytes.TrimPrefix(l.text[at[0]:], []byte("panic: "))
	paragraphs := bytes.SplitN(report, []byte("\n\n"), 3)
	return string(bytes.TrimSpace(bytes.Join(paragraphs[:min(len(paragraphs), 2)], []byte("\n"))))
}
