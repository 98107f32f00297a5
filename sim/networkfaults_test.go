package sim_test

import (
	"context"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/faults"
	simnet "github.com/terrella-go/terrella/net"
	"github.com/terrella-go/terrella/sim"
)

// TestNetworkFaultsEnd overlaps faults of the network and crashes, under traffic. A moment after the
// last has ended, by its time or by Heal, the network has to measure the same as before.
func TestNetworkFaultsEnd(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it runs many storms")
	}
	var examples []string
	for _, k := range faults.Kinds() {
		if k.Layer == faults.Network {
			examples = append(examples, k.Example)
		}
	}
	for seed := range uint64(4 * len(examples)) {
		r := rand.New(rand.NewPCG(seed, 0))
		main, heals := examples[int(seed)%len(examples)], int(seed)/len(examples)%2 == 0
		var plan sim.Plan
		for _, example := range []string{main, main, main, examples[r.IntN(len(examples))], examples[r.IntN(len(examples))]} {
			plan = append(plan, drawNetworkFault(r, example, heals))
		}
		if r.IntN(2) == 0 {
			plan = append(plan, drawNetworkFault(r, []string{"crash b at 5s for 2s", "kill a at 5s for 2s"}[r.IntN(2)], heals))
		}
		link := []simnet.Link{{}, {Latency: simnet.Constant(3 * time.Millisecond), Bandwidth: 50_000_000}}[r.IntN(2)]
		sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
			if err := w.Net().SetLinks(link); err != nil {
				w.Fatal(err)
			}
			m := newMesh(w)
			before := m.measure()
			w.Inject(plan)
			time.Sleep(7*time.Second - w.Elapsed())
			if heals {
				w.Heal()
			}
			after := m.measure()
			for _, what := range slices.Sorted(maps.Keys(before)) {
				if before[what] != after[what] {
					w.Fatalf("%s: %s before, %s after (Heal: %t)\n%s",
						what, before[what], after[what], heals, strings.Join(plan, "\n"))
				}
			}
		})
	}
}

// drawNetworkFault varies the example of a kind. The fault lies between 2 s and 7 s, unless it is left
// to Heal.
func drawNetworkFault(r *rand.Rand, example string, heals bool) string {
	what, when, _ := strings.Cut(example, " at ")
	words := strings.Fields(what)
	for i, word := range words {
		for unit, amounts := range map[string][]string{ // a word has at most one of the units
			"%": {"10%", "60%", "100%"}, "0x": {"10x", "10000x"},
			"ms": {"4ms", "300ms", "1h"}, "/s": {"100B/s", "1KB/s", "1MB/s"},
		} {
			if strings.HasSuffix(word, unit) {
				words[i] = amounts[r.IntN(len(amounts))]
			}
		}
	}
	line := fmt.Sprintf("%s at %dms", strings.Join(words, " "), 2000+r.IntN(2000))
	if strings.Contains(when, " for ") && (!heals || r.IntN(2) == 0) {
		line += fmt.Sprintf(" for %dms", 500+r.IntN(2500))
	}
	return line
}

// A mesh is four nodes that send each other datagrams all the time, each over one socket.
type mesh struct {
	w     *sim.World
	nodes []*sim.Node

	mu      sync.Mutex
	sockets map[string]net.PacketConn
	arrived map[string][]string // probes, by link
	began   time.Time           // when they were sent
}

func newMesh(w *sim.World) *mesh {
	m := &mesh{w: w, sockets: make(map[string]net.PacketConn)}
	m.mu.Lock() // the first nodes run while the others are added, and take the lock before they read m.nodes
	defer m.mu.Unlock()
	for _, name := range []string{"a", "b", "c", "d"} {
		m.nodes = append(m.nodes, w.Node(name, m.serve))
	}
	return m
}

func (m *mesh) serve(ctx context.Context, n *sim.Node) error {
	u, err := n.Net().ListenPacket("udp4", ":7")
	if err != nil {
		return err
	}
	l, err := n.Net().Listen("tcp", ":7")
	if err != nil {
		return err
	}
	m.mu.Lock()
	m.sockets[n.Name()] = u
	m.mu.Unlock()
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			c.Write(make([]byte, 30_000))
			c.Close()
		}
	}()
	go func() {
		b := make([]byte, 1500)
		for _, _, err := u.ReadFrom(b); err == nil; _, _, err = u.ReadFrom(b) {
			if b[0] != 0 {
				m.mu.Lock()
				link := fmt.Sprintf("datagrams %c->%s", b[0], n.Name())
				m.arrived[link] = append(m.arrived[link], fmt.Sprint(b[1], "@", time.Since(m.began).Round(time.Millisecond)))
				m.mu.Unlock()
			}
		}
	}()
	for ; ctx.Err() == nil && m.w.Elapsed() < 7*time.Second; time.Sleep(200 * time.Millisecond) {
		if m.w.Elapsed() > 2*time.Second {
			m.sendToAll(n, u, make([]byte, 1400))
		}
	}
	<-ctx.Done()
	return nil
}

func (m *mesh) sendToAll(from *sim.Node, u net.PacketConn, b []byte) {
	for _, to := range m.nodes {
		if to != from {
			u.WriteTo(b, &net.UDPAddr{IP: to.Net().Addrs()[0].AsSlice(), Port: 7})
		}
	}
}

// measure returns what arrives when on each link, how long a download takes, and how look-ups end.
func (m *mesh) measure() map[string]string {
	time.Sleep(20 * time.Millisecond) // nodes start, and what was under way arrives
	m.mu.Lock()
	m.arrived, m.began = make(map[string][]string), time.Now()
	sockets := maps.Clone(m.sockets)
	m.mu.Unlock()
	for _, n := range m.nodes {
		for i := range byte(10) {
			m.sendToAll(n, sockets[n.Name()], append([]byte{n.Name()[0], i}, make([]byte, 1400)...))
		}
	}
	time.Sleep(20 * time.Millisecond)
	got := make(map[string]string)
	m.mu.Lock()
	for link, probes := range m.arrived {
		got[link] = fmt.Sprint(probes)
	}
	m.mu.Unlock()
	for i, n := range m.nodes {
		to, began, size := m.nodes[(i+1)%len(m.nodes)].Name(), time.Now(), int64(0)
		c, err := n.Net().Dial("tcp", to+":7")
		if err == nil {
			size, err = io.Copy(io.Discard, c)
			c.Close()
		}
		for range 10 {
			if err == nil {
				_, err = n.Net().LookupHost(context.Background(), to)
			}
		}
		got["download by "+n.Name()] = fmt.Sprint(size, " ", err, " ", time.Since(began).Round(time.Millisecond))
	}
	if len(got) != 16 {
		m.w.Errorf("datagrams arrive on %d links of 12", len(got)-4)
	}
	return got
}

// A fault never makes a link better than it was, or than another fault has made it.
func TestNarrowestLinkCounts(t *testing.T) {
	sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
		m := newMesh(w)
		w.Inject(sim.Plan{"bandwidth a b 1MB/s at 1ms"})
		before := m.measure()
		w.Inject(sim.Plan{"bandwidth a b 1GB/s at 500ms"})
		time.Sleep(500 * time.Millisecond)
		if link, after := "datagrams a->b", m.measure(); before[link] != after[link] {
			w.Errorf("at 1 MB/s: %s; with a further limit of 1 GB/s: %s", before[link], after[link])
		}
	})
}

func TestHealedNodesFindNames(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		m := newMesh(w)
		w.Inject(sim.Plan{"dns-fail 100% at 1ms"})
		time.Sleep(time.Second)
		healed := w.HealSome()
		for i, n := range m.nodes {
			_, err := n.Net().LookupHost(context.Background(), m.nodes[(i+1)%len(m.nodes)].Name())
			if (err == nil) != slices.Contains(healed, n) {
				w.Errorf("%s (healed: %t): %v", n.Name(), slices.Contains(healed, n), err)
			}
		}
	})
}
