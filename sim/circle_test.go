//go:build linux

package sim_test

import (
	"context"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/terrella-go/terrella/sim"
)

// tickForever keeps a world busy, so that it never ends because all goroutines wait.
func tickForever(w *sim.World) {
	w.Node("clock", func(context.Context, *sim.Node) error {
		for {
			time.Sleep(time.Second)
		}
	})
}

func TestMutexThatIsUnlockedMuchLaterIsNoDeadlock(t *testing.T) {
	const late = 9 * time.Hour
	for name, wait := range map[string]func(mu *sync.Mutex){
		"by a goroutine": func(mu *sync.Mutex) {
			mu.Lock()
			go func() { time.Sleep(late); mu.Unlock() }()
			mu.Lock()
		},
		"by a timer that was set before": func(mu *sync.Mutex) {
			time.AfterFunc(late, mu.Unlock)
			mu.Lock()
			mu.Lock()
		},
		"while a second goroutine closes the circle": func(mu *sync.Mutex) {
			var other sync.Mutex
			go func() { other.Lock(); time.Sleep(time.Second); mu.Lock(); other.Unlock() }()
			mu.Lock()
			time.AfterFunc(late, mu.Unlock)
			time.Sleep(time.Second / 2)
			other.Lock()
		},
	} {
		t.Run(name, func(t *testing.T) {
			passes(t, 2, func(w *sim.World) {
				tickForever(w)
				done := make(chan bool)
				w.Node("a", func(context.Context, *sim.Node) error {
					wait(new(sync.Mutex))
					close(done)
					return nil
				})
				<-done
			})
		})
	}
}

func TestMutexThatIsUnlockedLateInABusyWorldIsNoDeadlock(t *testing.T) {
	if testing.Short() {
		t.Skip("long: its world takes many steps")
	}
	passes(t, 1, func(w *sim.World) {
		var mu sync.Mutex
		var unlocked atomic.Bool
		time.AfterFunc(5*time.Hour, mu.Unlock)
		go func() {
			mu.Lock()
			mu.Lock()
			unlocked.Store(true)
		}()
		for !unlocked.Load() {
			time.Sleep(20 * time.Millisecond)
		}
	})
}

// askAndWait has a node wait, by a mutex, for the answer of a server that answers after a second.
func askAndWait(w *sim.World) (server *sim.Node) {
	server = w.Node("server", func(context.Context, *sim.Node) error {
		l, err := net.Listen("tcp", ":80")
		if err != nil {
			return err
		}
		c, err := l.Accept()
		if err != nil {
			return err
		}
		time.Sleep(time.Second)
		return c.Close()
	})
	time.Sleep(time.Second)
	w.Node("client", func(context.Context, *sim.Node) error {
		c, err := (&net.Dialer{KeepAlive: -1}).Dial("tcp", "server:80")
		if err != nil {
			return err
		}
		var answered sync.Mutex
		answered.Lock()
		go func() { c.Read(make([]byte, 1)); answered.Unlock() }()
		answered.Lock()
		return nil
	})
	time.Sleep(time.Second / 2)
	return server
}

func TestWaitForAPausedServerIsNoDeadlock(t *testing.T) {
	t.Run("for longer than any patience", func(t *testing.T) {
		passes(t, 1, func(w *sim.World) {
			server := askAndWait(w)
			server.Pause()
			time.Sleep(3 * 365 * 24 * time.Hour)
			server.Resume()
			time.Sleep(time.Minute)
		})
	})
	t.Run("when the test ends", func(t *testing.T) {
		passes(t, 2, func(w *sim.World) { askAndWait(w).Pause() })
	})
}

func TestMutexThatNobodyUnlocksIsADeadlock(t *testing.T) {
	lockTwice := func(w *sim.World) {
		tickForever(w)
		w.Node("a", func(context.Context, *sim.Node) error {
			var mu sync.Locker = new(sync.Mutex) // the compiler can't tell who unlocks this one
			mu.Lock()
			mu.Lock()
			return nil
		})
	}
	for name, test := range map[string]struct {
		config sim.Config
		then   func()
	}{
		"after the test":       {sim.Config{}, func() { time.Sleep(time.Second) }},
		"while the test waits": {sim.Config{MaxSteps: 100_000}, func() { select {} }},
		"at a limit":           {sim.Config{MaxTime: 5 * time.Minute}, func() { select {} }},
	} {
		t.Run(name, func(t *testing.T) {
			_, text := failureOf(t, test.config, func(w *sim.World) { lockTwice(w); test.then() })
			wantAll(t, text, "deadlock: some goroutines are waiting for each other's locks",
				"waits for a lock that it holds itself")
		})
	}
}
