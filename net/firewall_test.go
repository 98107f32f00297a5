package simnet

import (
	"context"
	"testing"
	"time"
)

func TestFirewallLearnsOfADialAgain(t *testing.T) {
	inWorld(t, Config{Link: Link{Latency: Constant(10 * time.Millisecond)}}, func(w *world) {
		l := w.listen("b", ":80")
		time.AfterFunc(5*time.Millisecond, func() { w.must(w.net.ForgetConns("a", "b")) })
		client := w.dial("a", "b:80")
		server, err := l.Accept()
		w.must(err)
		w.write(server, "hello")
		w.wantRead(client, "hello")
	})
}

func TestHalfOpenHandshakesLockNobodyOut(t *testing.T) {
	inWorldKeeping(t, 0, Config{}, func(w *world) {
		w.listen("b", ":80")
		w.must(w.net.SetLink("b", "a", Link{Loss: 1}))
		dial := func(from string, patience time.Duration) error {
			ctx, cancel := context.WithTimeout(context.Background(), patience)
			defer cancel()
			_, err := w.host(from).DialContext(ctx, "tcp", "b:80")
			return err
		}
		for range mostBacklog {
			if dial("a", time.Microsecond) == nil {
				t.Fatal("a has got an answer")
			}
		}
		w.must(dial("c", 2*time.Second))
	})
}
