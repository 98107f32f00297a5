package simnet

import (
	"fmt"
	"testing"
)

// To release the network's lock may set a timer, which panics once the world has ended.
func TestHeardSetsNoTimer(t *testing.T) {
	n, err := New(Config{})
	if err != nil {
		t.Fatal(err)
	}
	h, err := n.AddHost("a")
	if err != nil {
		t.Fatal(err)
	}
	n.untimed = append(n.untimed, &tcpConn{host: h, state: finished})
	hostInside{h}.Heard()
	if len(n.untimed) == 0 {
		t.Error("the network has gone on to the connections that wait for a timer")
	}
}

func FuzzStatusIn(f *testing.F) {
	f.Add(uint8(4), []byte("HTTP/1.1 is a protocol"))
	f.Add(uint8(0), []byte("HTTP/1.1 20"))
	f.Fuzz(func(t *testing.T, n uint8, rest []byte) {
		status := 400 + int(n)
		if got := statusIn(fmt.Appendf(nil, "HTTP/1.1 %d%s", status, rest)); got != status {
			t.Errorf("the status is %d; want %d", got, status)
		}
		if got := statusIn(append([]byte("+OK "), rest...)); got != 0 {
			t.Errorf("another protocol has the status %d", got)
		}
		statusIn(rest)
	})
}
