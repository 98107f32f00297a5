package goproc

import (
	"strings"
	"testing"
)

func crashOf(text string) (Crash, bool) {
	var l CrashLog
	l.Write([]byte(text))
	return l.Crash()
}

func TestCrashLog(t *testing.T) {
	const stack, others = "\ngoroutine 1 [running]:\nmain.main()", "\n\ngoroutine 2 [sleep]:\n"
	for text, want := range map[string]Crash{
		"one\ntwo\npanic: no room\n":            {Report: "no room", Logged: "two"},
		"panic: runtime error: divide\n":        {Report: "runtime error: divide", Mistake: true},
		"one\nfatal error: map writes\n":        {Report: "fatal error: map writes", Logged: "one", Mistake: true},
		"SIGSEGV: segmentation violation\n":     {Report: "SIGSEGV: segmentation violation", Mistake: true},
		"panic: saw a runtime error: before \n": {Report: "saw a runtime error: before "},
	} {
		want.Report += stack
		if got, ok := crashOf(text + stack + others); !ok || got != want {
			t.Errorf("%q gives %#v; want %#v", text, got, want)
		}
	}
	if got, ok := crashOf("don't panic: all is well\n"); ok {
		t.Errorf("a log without a crash gives %#v", got)
	}
}

func FuzzCrashLog(f *testing.F) {
	f.Add("one\npanic: no room\n\ngoroutine 1 [running]:\n")
	f.Fuzz(func(t *testing.T, text string) {
		if c, _ := crashOf(text); !strings.Contains(text, c.Logged) || strings.Contains(c.Logged, "\n") {
			t.Errorf("%q is no line of the log", c.Logged)
		}
	})
}
