package goproc

import "testing"

func TestLastWordsAreNoStack(t *testing.T) {
	const stack = "\nmain.main\n\t/src/main.go:12\nruntime.goexit\n\truntime/asm_amd64.s:1700\n"
	for said, want := range map[string]string{
		"starting\nFATAL no key" + stack: "FATAL no key",
		"one\nsee also\n\tmain.go:12":    "main.go:12",
		"one\nusage:\n\ttool FILE":       "tool FILE",
	} {
		if got := lastWords(said); got != "; its last line is: "+want {
			t.Errorf("%q gives %q", said, got)
		}
	}
}
