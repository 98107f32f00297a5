package simnet

import (
	"fmt"
	"math"
	"net"
	"slices"
	"testing"
	"time"
)

// sendEvery sends numbered datagrams from a host to another and returns, by number, how long each
// took; what did not arrive took -1.
func (w *world) sendEvery(apart time.Duration, count int, from, to string) []time.Duration {
	w.Helper()
	u, err := w.host(to).ListenPacket("udp", ":53")
	w.must(err)
	defer u.Close()
	c, err := w.host(from).Dial("udp", to+":53")
	w.must(err)
	defer c.Close()
	took := slices.Repeat([]time.Duration{-1}, count)
	done := make(chan struct{})
	begun := time.Now()
	go func() {
		defer close(done)
		b := make([]byte, 20)
		for {
			n, _, err := u.ReadFrom(b)
			if err != nil {
				return
			}
			var i int
			if _, err := fmt.Sscan(string(b[:n]), &i); err != nil {
				w.Error(err)
			}
			took[i] = time.Since(begun) - time.Duration(i)*apart
		}
	}()
	for i := range count {
		w.write(c, fmt.Sprint(i))
		time.Sleep(apart)
	}
	time.Sleep(time.Minute)
	w.must(u.Close())
	<-done
	return took
}

// TestTheWholeNetwork stops, jams and slows all of it for a while.
func TestTheWholeNetwork(t *testing.T) {
	all := OneWay([]string{"a", "b", "c"}, []string{"a", "b", "c"})
	for _, c := range []struct {
		fault string
		begin func(w *world) (end func(), err error)
		want  func(i int) time.Duration // how long the i-th datagram takes, sent at i tenths of a second
	}{
		{"stops", func(w *world) (func(), error) { return w.net.Cut(all) },
			func(i int) time.Duration {
				if i < 50 {
					return -1
				}
				return ms
			}},
		{"jams", func(w *world) (func(), error) { return w.net.Clog(all) },
			func(i int) time.Duration { return max(4950*ms-time.Duration(i)*100*ms, ms) }},
		{"slows", func(w *world) (func(), error) { return w.net.Slow(all, 30) },
			func(i int) time.Duration {
				if i < 50 {
					return 30 * ms
				}
				return ms
			}},
	} {
		t.Run(c.fault, func(t *testing.T) {
			inWorld(t, Config{Link: near}, func(w *world) {
				end := w.begin(c.begin(w))
				go func() {
					time.Sleep(4950 * ms)
					end()
				}()
				for i, took := range w.sendEvery(100*ms, 80, "a", "b") {
					if want := c.want(i); took != want {
						t.Errorf("datagram %d took %v, want %v", i, took, want)
					}
				}
			})
		})
	}
}

// Faults on one link may overlap and end in any order. SetLink counts meanwhile, and a fault that
// is ended twice, or after Heal, takes nothing from the others.
func TestFaultsOverlap(t *testing.T) {
	inWorld(t, Config{Link: near}, func(w *world) {
		lossy := func(l *Link) { l.Loss += 0.25 }
		want := func(what string, cut bool, loss float64) {
			t.Helper()
			l, err := w.net.linkNamed("a", "b")
			w.must(err)
			if why, _ := w.net.cutOff(l); (why == LostToCut) != cut || l.Loss != loss {
				t.Errorf("%s: cut %t, loss %v; want %t, %v", what, why == LostToCut, l.Loss, cut, loss)
			}
		}
		first, second := w.begin(w.net.Cut(there)), w.begin(w.net.Cut(append(there, back...)))
		some, more := w.begin(w.net.Change(there, lossy)), w.begin(w.net.Change(there, lossy))
		want("all four", true, 0.5)
		first()
		first()
		some()
		want("two ended", true, 0.25)
		w.must(w.net.SetLink("a", "b", Link{Loss: 0.5}))
		want("with another link", true, 0.75)
		if _, err := w.net.Change(there, func(l *Link) { l.Loss = 2 }); err == nil {
			t.Error("a ratio of 2 is no error")
		}
		w.net.HealAmong([]string{"a", "b"})
		want("spared", false, 0.5)
		w.net.Heal()
		want("healed", false, 0.5)
		third := w.begin(w.net.Cut(there))
		second()
		more()
		want("old faults ended", true, 0.5)
		third()
		want("none", false, 0.5)
	})
}

// Behind a deep queue that a stream fills each packet waits for what is before it; a shallow queue
// loses packets instead, and those that pass are in time.
func TestBufferbloat(t *testing.T) {
	for _, c := range []struct {
		name         string
		queue        int64
		load         bool
		least, most  time.Duration // of the slowest datagram
		lostToQueues bool
	}{
		{"idle", 250_000, false, 10 * ms, 11 * ms, false},
		{"deep", 250_000, true, 900 * ms, 2100 * ms, false},
		{"shallow", 12_500, true, 50 * ms, 120 * ms, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := Link{Latency: Constant(10 * ms), Bandwidth: 125_000, Queue: c.queue}
			inWorld(t, Config{Link: l}, func(w *world) {
				if c.load {
					client, server := w.pair()
					go client.Write(randomBytes(5 << 20))
					go func() {
						b := make([]byte, 64<<10)
						for {
							if _, err := server.Read(b); err != nil {
								return
							}
						}
					}()
				}
				if slowest := slices.Max(w.sendEvery(100*ms, 200, "a", "b")); slowest < c.least || slowest > c.most {
					t.Errorf("the slowest datagram took %v, not %v to %v", slowest, c.least, c.most)
				}
				if lost := w.net.Stats().Lost[LostToQueue].Packets; (lost > 0) != c.lostToQueues {
					t.Errorf("%d packets were lost to queues", lost)
				}
			})
		})
	}
}

// Losses in runs have the asked ratio and the asked mean length, and their lengths fall off
// geometrically.
func TestLossRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it needs many packets for its statistics")
	}
	for _, c := range []struct{ loss, run float64 }{{0.01, 3}, {0.1, 1}, {0.1, 5}, {0.3, 20}} {
		t.Run(fmt.Sprint(c.loss, " in runs of ", c.run), func(t *testing.T) {
			l := Link{Latency: Constant(ms), Loss: c.loss, LossRun: c.run}
			inWorldKeeping(t, 0, Config{Link: l}, func(w *world) {
				const sent = 100_000
				runs, lost, singles, length := 0, 0, 0, 0
				for _, took := range append(w.sendEvery(2*ms, sent, "a", "b"), 0) {
					if took < 0 {
						lost++
						length++
						continue
					}
					if length > 0 {
						runs++
					}
					if length == 1 {
						singles++
					}
					length = 0
				}
				// In a chain of two states the ratio varies as that of so many fewer independent
				// packets.
				slack := 4 * math.Sqrt(c.loss*(2*c.run-1)/sent)
				if got := float64(lost) / sent; math.Abs(got-c.loss) > slack {
					t.Errorf("%.4f of the packets were lost, want %v ± %.4f", got, c.loss, slack)
				}
				mean, alone := float64(lost)/float64(runs), float64(singles)/float64(runs)
				wantMean, wantAlone := c.run, 1/c.run
				if c.run <= 1 { // independent losses have runs too
					wantMean, wantAlone = 1/(1-c.loss), 1-c.loss
				}
				if math.Abs(mean/wantMean-1) > 0.15 {
					t.Errorf("the mean run is %.2f, want %.2f", mean, wantMean)
				}
				if math.Abs(alone-wantAlone) > 0.06 {
					t.Errorf("%.3f of the runs are of one packet, want %.3f", alone, wantAlone)
				}
			})
		})
	}
}

// What a machine remembers of closed connections outlives the process, and not the machine.
func TestTimeWaitAndRestarts(t *testing.T) {
	for name, c := range map[string]struct {
		restart func(*Host)
		want    string
	}{
		"process": {(*Host).Kill, "50001"},
		"machine": {func(h *Host) { h.Crash(); h.Restart() }, "50000"},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, Config{}, func(w *world) {
				l, a := w.listen("b", ":80"), w.host("a")
				dial := func() (net.Conn, string) {
					a.nextPort[0] = 50000
					conn := w.dial("a", "b:80")
					_, port, err := net.SplitHostPort(conn.LocalAddr().String())
					w.must(err)
					return conn, port
				}
				client, _ := dial()
				server, err := l.Accept()
				w.must(err)
				w.must(client.Close()) // first, so that it is this end that has to wait
				w.must(server.Close())
				c.restart(a)
				if _, port := dial(); port != c.want {
					t.Errorf("the next connection is from port %s, want %s", port, c.want)
				}
			})
		})
	}
}
