package worker

import (
	"fmt"
	"io"
	"testing"
)

// Of the worlds that a client has asked for, those end early that it does not want any more, and no others.
func TestSkip(t *testing.T) {
	s := &Server{Requests: make(chan Request, 64), skip: make(map[uint64]bool)}
	in, out := io.Pipe() // never closed: that would end the process
	go s.read(in)
	say := func(lines string) {
		fmt.Fprintln(out, lines, `{"source":true}`)
		<-s.Requests // all that was said is read
	}
	say(`{"skip":2} {"skip":4}`)
	for number, want := range []bool{1: false, 2: true, 3: false, 4: true, 5: false} {
		if number > 0 && s.Unwanted().Load() != want {
			t.Errorf("number %d is unwanted: %t; want %t", number, !want, want)
		}
	}
	if say(`{"skip":4}`); s.unwanted.Load() {
		t.Error("a request that was answered ends the present one")
	}
	if say(`{"skip":5}`); !s.unwanted.Load() {
		t.Error("the present request goes on")
	}
}
