//lint:file-ignore SA1019 These are the tests of deprecated names.

package simnet

import (
	"errors"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/trace"
)

// sender returns a function that sends a datagram from a to b, and fails the test unless so many have
// arrived in all a second later.
func (w *world) sender() func(when string, arrived int64) {
	_, err := w.host("b").ListenPacket("udp", ":7")
	w.must(err)
	c, err := w.host("a").Dial("udp", "b:7")
	w.must(err)
	return func(when string, arrived int64) {
		w.Helper()
		w.write(c, "x")
		time.Sleep(time.Second)
		s, err := w.net.LinkStats("a", "b")
		w.must(err)
		if s.Delivered.Packets != arrived || s.Sent.Packets != arrived+s.InFlight.Packets+s.LostTotal().Packets {
			w.Errorf("%s: %+v; want %d delivered", when, s, arrived)
		}
	}
}

func TestFaultsEndedByName(t *testing.T) {
	inWorld(t, Config{Link: near}, func(w *world) {
		send := w.sender()
		w.begin(w.net.Cut(Everywhere([]string{"a", "b", "c"})))
		w.begin(w.net.Block("a", "b"))
		if w.net.Uncut(Cut{"a", "b"}, Cut{"a", "nobody"}) == nil {
			w.Error("an unknown host is accepted")
		}
		w.must(w.net.Unblock("b", "a"))
		send("cut", 0)
		w.must(w.net.Unblock("a", "b"))
		send("unblocked", 1)
		w.net.ClogAll()
		send("clogged", 1)
		w.must(w.net.Unclog("a", "b"))
		send("unclogged", 3)
		w.must(w.net.SlowAll(900))
		w.must(w.net.SlowAll(900))
		send("one factor replaces the other", 4)
		w.must(w.net.SlowAll(1500))
		send("slow", 4)
		w.must(w.net.SlowAll(1))
		send("as fast as before", 6)
		if w.net.SlowAll(0) == nil {
			w.Error("the factor 0 is accepted")
		}

		used := 0
		w.net.KeepCuts(func() { used++ })
		w.begin(w.net.Block("a", "b"))()
		send("a cut that is kept", 6)
		if w.host("b").Crash(); used != 1 || w.host("b").Up() || !w.host("a").Up() {
			w.Errorf("%d cuts were kept; a is up: %t, b: %t", used, w.host("a").Up(), w.host("b").Up())
		}
	})
}

func TestOverlayHasItsOwnFaults(t *testing.T) {
	inWorld(t, Config{Link: near}, func(w *world) {
		send, o := w.sender(), NewOverlay(w.net)
		if _, err := o.Cut([]Cut{{"a", "b"}, {"a", "nobody"}}); err == nil {
			w.Error("an unknown host is accepted")
		}
		send("after an error", 1)
		first := w.begin(o.Cut(there))
		second := w.begin(o.Change(there, func(l *Link) { l.Loss = 1 }))
		first()
		send("one of two has ended", 1)
		o.Spare([]string{"a", "b"})
		w.begin(o.Slow(there, 1e9))()
		third := w.begin(o.Clog(there))
		send("spared", 2)
		third()
		o.Spare(nil)
		send("no longer spared", 2)
		unblock := w.begin(w.net.Block("a", "b"))
		o.Heal()
		send("a fault of the network itself", 2)
		unblock()
		send("healed", 3)
		second()
		send("ended after healing", 4)
	})
}

func TestSwizzleClogsForAWhile(t *testing.T) {
	inWorld(t, Config{}, func(w *world) {
		send := w.sender()
		w.must(w.net.Swizzle(1, 2*time.Hour, "a", "c"))
		time.Sleep(time.Hour)
		c, err := w.host("a").Dial("udp", "b:7")
		w.must(err)
		w.write(c, "x")
		if s := w.net.Stats(); s.InFlight.Packets != 1 {
			w.Errorf("half-way: %+v", s)
		}
		time.Sleep(time.Hour)
		send("afterwards", 2)
		count := map[trace.Kind]int{}
		for _, e := range w.events() {
			count[e.Kind]++
		}
		if count[trace.FaultBegin] != 6 || count[trace.FaultEnd] != 6 {
			w.Errorf("%d clogs began and %d ended; want 6", count[trace.FaultBegin], count[trace.FaultEnd])
		}
	})
}

func TestHalvesAreEven(t *testing.T) {
	names, minorities := []string{"a", "b", "c", "d", "e"}, map[string]bool{}
	for seed := range uint64(50) {
		most, few := Halves(seed, names)
		if all := slices.Sorted(slices.Values(slices.Concat(most, few))); len(few) != 2 || !slices.Equal(all, names) {
			t.Fatalf("the halves are %v and %v", most, few)
		}
		minorities[strings.Join(few, "")] = true
	}
	if len(minorities) < 2 {
		t.Errorf("all seeds draw %v", minorities)
	}
}

func TestDeprecatedLatencies(t *testing.T) {
	for _, c := range []struct {
		l    Latency
		p    float64
		want time.Duration
	}{
		{Normal{Mean: 10 * ms, StdDev: 2 * ms}, 0.8413, 12 * ms},
		{Normal{Mean: 10 * ms, StdDev: 20 * ms, Min: ms}, 0, ms},
		{Pareto{Min: ms, Alpha: 2}, 0.99, 10 * ms},
		{Pareto{Min: ms, Alpha: 1}, 0.99999, 1000 * ms},
		{Table{Point{0.5, ms}, {1, 5 * ms}}, 0.75, 3 * ms},
		{TableOf([]time.Duration{9 * ms, ms, 4 * ms}), 0.5, 4 * ms},
		{LowOrbit.Latency, 0.75, 30 * ms},
		{Interplanetary.Latency, 0, 29 * 499 * time.Second},
	} {
		if got := c.l.Quantile(c.p).Round(ms); got != c.want || validLatency(c.l) != nil {
			t.Errorf("%v at %v is %v; want %v", c.l, c.p, got, c.want)
		}
	}
	for _, l := range []Latency{Normal{StdDev: -1}, Pareto{}, Table{}, Table{{0.5, 2}, {0.6, 1}}} {
		if validLatency(l) == nil {
			t.Errorf("%#v is accepted", l)
		}
	}
}

func TestTCPConstants(t *testing.T) {
	dial := func(w *world) error {
		w.begin(w.net.Block("a", "b"))
		_, err := w.host("a").Dial("tcp", "b:1")
		return err
	}
	// cutOff sends data over a connection that has lost its peer, and waits for an answer.
	cutOff := func(data string) func(*world) error {
		return func(w *world) error {
			c, _ := w.pair()
			w.begin(w.net.Partition([]string{"a"}))
			w.write(c, data)
			w.must(c.SetDeadline(time.Now().Add(time.Hour)))
			_, err := c.Read(make([]byte, 1))
			return err
		}
	}
	const s = time.Second
	for _, c := range []struct {
		tcp  TCP
		f    func(*world) error
		took time.Duration
	}{
		{TCP{SynRetries: -1, RTOInitial: 5 * s}, dial, 5 * s},
		{TCP{SynRetries: 3, RTOMax: 2 * s}, dial, 7 * s},
		{TCP{KeepAlive: s, KeepAliveProbes: 2}, cutOff(""), 3 * s},
		{TCP{KeepAlive: -1}, cutOff(""), time.Hour},
		{TCP{GiveUpAfter: 10 * s, RTOMin: s, RTOMax: s}, cutOff("x"), 10 * s},
	} {
		inWorld(t, Config{TCP: c.tcp}, func(w *world) {
			start := time.Now()
			var timeout net.Error
			if err := c.f(w); !errors.As(err, &timeout) || !timeout.Timeout() || time.Since(start) != c.took {
				w.Errorf("%+v: %v after %v; want a time-out after %v", c.tcp, err, time.Since(start), c.took)
			}
		})
	}
	inWorld(t, Config{TCP: TCP{SendBuffer: 1000, ReceiveBuffer: 2000, Backlog: 1, SynRetries: -1}}, func(w *world) {
		w.listen("b", ":1")
		c := w.dial("a", "b:1")
		w.must(c.SetDeadline(time.Now().Add(s)))
		if n, _ := c.Write(make([]byte, 9000)); n != 3000 {
			w.Errorf("the buffers take %d bytes", n)
		}
		if _, err := w.host("a").Dial("tcp", "b:1"); !errors.Is(err, syscall.ETIMEDOUT) {
			w.Errorf("a dial beyond the backlog: %v", err)
		}
	})
	for _, c := range []Config{{TCP: TCP{Backlog: -1}}, {TCP: TCP{RTOMax: 1}}, {Redraw: 7}} {
		if _, err := New(c); err == nil {
			t.Errorf("%+v is accepted", c)
		}
	}
}

func TestConfigRedraw(t *testing.T) {
	arrivals := func(c Config) (times []time.Duration) {
		c.Link = Link{Latency: Uniform{Max: time.Second / 2}}
		inWorld(t, c, func(w *world) {
			w.sender()("sent", 1)
			for _, e := range w.events() {
				times = append(times, e.At)
			}
		})
		return times
	}
	plain := arrivals(Config{})
	for luck := range uint64(2) {
		if got := arrivals(Config{Redraw: func() uint64 { return luck }}); slices.Equal(got, plain) != (luck == 0) {
			t.Errorf("with %d, events are at %v; without, at %v", luck, got, plain)
		}
	}
}
