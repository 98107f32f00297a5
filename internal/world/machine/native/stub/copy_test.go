//go:build linux && (amd64 || arm64)

package stub

import (
	"slices"
	"syscall"
	"testing"
)

const someSmaps = "1000-3000 rw-p 0 00:00 0\nSize: 8 kB\nVmFlags: rd wr dc\n3000-4000 rw-p 0 00:00 0\nVmFlags: rd\n"

func TestAdviceIsFound(t *testing.T) {
	want := []forkAdvice{{0x1000, 0x2000, syscall.MADV_DONTFORK, syscall.MADV_DOFORK}}
	if got := parseAdvice(someSmaps); !slices.Equal(got, want) {
		t.Errorf("got %v; want %v", got, want)
	}
}

func FuzzParseAdvice(f *testing.F) {
	f.Add(someSmaps)
	f.Fuzz(func(t *testing.T, smaps string) {
		for _, a := range parseAdvice(smaps) {
			if a.start+a.size <= a.start {
				t.Errorf("%+v is no range", a)
			}
		}
	})
}
