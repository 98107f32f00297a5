package faults

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	simnet "github.com/terrella-go/terrella/net"
)

// networkKinds are the faults of links, of connections and of the name service.
var networkKinds = []Kind{
	{Name: "partition", Victims: Groups, Harm: Cuts, Storm: Usage{Machines: 2},
		Example: "partition a | b c at 5s for 2s", Does: "the groups can't reach each other",
		Begins: "the network splits into %s", Ends: "the partition heals",
		Apply: cut(func(c Cluster, a *Active) (where []simnet.Direction) {
			for i, from := range a.Groups {
				for _, to := range a.Groups[i+1:] {
					where = append(where, simnet.BothWays(from, to)...)
				}
			}
			return where
		})},
	{Name: "isolate", Victims: Nodes, Harm: Downs,
		Example: "isolate a at 5s for 2s", Does: "the node is cut off from all others",
		Begins: "%s {is|are} cut off from all other nodes", Ends: "%s {is|are} reachable again",
		Apply: cut(func(c Cluster, a *Active) []simnet.Direction {
			others := slices.DeleteFunc(c.Machines(), func(name string) bool {
				return slices.Contains(a.Groups[0], name)
			})
			return simnet.BothWays(a.Groups[0], others)
		})},
	{Name: "cut", Victims: Ways, Harm: Cuts, Storm: Usage{Machines: 2},
		Example: "cut a -> b at 5s for 2s", Does: "all packets from a to b are lost",
		Begins: "%s drops all packets", Ends: "%s works again",
		Apply: cut(ways)},
	{Name: "ring", Victims: Nodes, Harm: Cuts, Storm: Usage{Machines: 4, All: true},
		Example: "ring a b c d at 5s for 2s", Does: "each node reaches only its two neighbours",
		Begins: "%s can reach only their neighbours in a ring", Ends: "%s can reach each other again",
		Apply: cut(func(_ Cluster, a *Active) []simnet.Direction {
			return simnet.Ring(a.Groups[0])
		})},
	{Name: "bridge", Victims: Nodes, Harm: Cuts, Storm: Usage{Machines: 3, All: true},
		Example: "bridge a b c at 5s for 2s",
		Does:    "the others split into two halves, and only the first node reaches both",
		Begins:  "%s split into two halves, and only the first node can reach both",
		Ends:    "%s can reach each other again",
		Apply: cut(func(_ Cluster, a *Active) []simnet.Direction {
			return simnet.Bridge(a.Groups[0][0], a.Groups[0])
		})},
	{Name: "clog", Victims: Ways, Harm: Cuts,
		Example: "clog a b at 5s for 2s", Does: "packets are held back until the fault ends",
		Begins: "packets on %s are held back", Ends: "the packets that were held back on %s arrive",
		Apply: func(c Cluster, a *Active) (func(), error) {
			return c.Net().Clog(a.touch(ways(c, a)))
		}},
	{Name: "swizzle", Victims: Nodes, Harm: Cuts, Storm: Usage{Machines: 2, All: true},
		Example: "swizzle a b c at 5s for 2s",
		Does:    "the nodes are clogged one after the other, and freed in another order",
		Begins:  "the packets of %s are held back, one node after another", Ends: "%s {is|are} reachable again",
		Apply: swizzle},
	{Name: "slow-link", Victims: Ways, Amount: factor,
		Example: "slow-link a b 10x at 5s for 2s", Does: "latency is 10 times as long",
		Begins: "%s becomes %a slower", Ends: "%s returns to normal speed",
		Apply: func(c Cluster, a *Active) (func(), error) {
			return c.Net().Slow(a.touch(ways(c, a)), float64(a.Fault.Amount))
		}},
	{Name: "delay", Victims: Ways, Amount: Amount{Span, 0, year, 0.001, 2},
		Example: "delay a b 200ms at 5s for 2s", Does: "packets take up to 200 ms longer",
		Begins: "packets on %s are delayed by up to %a", Ends: "%s returns to normal speed",
		Apply: change(func(f *Fault, l *simnet.Link) {
			l.Latency = late{l.Latency, time.Duration(f.Amount)}
		})},
	{Name: "loss", Victims: Ways, Amount: ratio, Params: []string{"run"},
		Example: "loss a -> b 20% run=3 at 5s for 2s",
		Does:    "20% of the packets are lost, 3 in a row on average",
		Begins:  "%s loses %a of its packets", Ends: "%s stops losing packets",
		Apply: change(func(f *Fault, l *simnet.Link) {
			run, _ := strconv.ParseFloat(f.Param("run"), 64)
			l.Loss, l.LossRun = plus(l.Loss, f), max(l.LossRun, run)
		})},
	{Name: "duplicate", Victims: Ways, Amount: ratio,
		Example: "duplicate a b 5% at 5s for 2s", Does: "packets arrive twice",
		Begins: "%s duplicates %a of its packets", Ends: "%s stops duplicating packets",
		Apply: change(func(f *Fault, l *simnet.Link) { l.Duplicate = plus(l.Duplicate, f) })},
	{Name: "reorder", Victims: Ways, Amount: ratio,
		Example: "reorder a b 5% at 5s for 2s", Does: "packets overtake each other",
		Begins: "%s reorders %a of its packets", Ends: "%s stops reordering packets",
		Apply: change(func(f *Fault, l *simnet.Link) { l.Reorder = plus(l.Reorder, f) })},
	{Name: "corrupt", Victims: Ways, Amount: ratio,
		Storm:   Usage{OnRequest: true}, // as checksums are, it is little more than loss
		Example: "corrupt a b 5% at 5s for 2s", Does: "bits flip; checksums catch nearly all",
		Begins: "%s corrupts %a of its packets", Ends: "%s stops corrupting packets",
		Apply: change(func(f *Fault, l *simnet.Link) { l.Corrupt = plus(l.Corrupt, f) })},
	{Name: "resets", Victims: Ways, Amount: ratio,
		Example: "resets a b 1% at 5s for 2s", Does: "the receiver responds to segments with a reset",
		Begins: "%a of the TCP segments on %s cause a connection reset", Ends: "%s stops resetting connections",
		Apply: change(func(f *Fault, l *simnet.Link) { l.Reset = plus(l.Reset, f) })},
	{Name: "bandwidth", Victims: Ways, Amount: Amount{Bytes, 1, 1_000_000_000_000, 1000, 1_000_000},
		Example: "bandwidth a b 64KB/s at 5s for 2s", Does: "a link carries 64 KB a second",
		Begins: "%s is limited to %a", Ends: "%s has its full bandwidth again",
		Apply: change(func(f *Fault, l *simnet.Link) { l.Bandwidth = tighter(l.Bandwidth, f.Amount) })},
	{Name: "lose-over", Victims: Ways, Amount: Amount{Packet, 1, 1_000_000_000_000, 576, 1476},
		Storm:   Usage{OnRequest: true},
		Example: "lose-over a b 1200B at 5s for 2s",
		Does:    "packets of more than 1200 bytes are lost, as when path MTU discovery fails",
		Begins:  "%s drops all packets larger than %a", Ends: "%s carries large packets again",
		Apply: change(func(f *Fault, l *simnet.Link) { l.LoseOver = tighter(l.LoseOver, int(f.Amount)) })},
	{Name: "flap", Victims: Ways, Amount: Amount{Span, 1, year, 0.001, 2},
		Example: "flap a b 4ms at 5s for 2s",
		Does:    "a link works for 4 ms, fails for 4 ms, and so on",
		Begins:  "%s goes up and down at intervals of %a", Ends: "%s works again",
		Apply: change(func(f *Fault, l *simnet.Link) {
			l.FlapUp, l.FlapDown = time.Duration(f.Amount), time.Duration(f.Amount)
		})},
	{Name: "reset-conns", Victims: Pair, Instant: true,
		Example: "reset-conns a b at 5s", Does: "the connections between two nodes are reset",
		Begins: "the connections between %s are reset",
		Apply: func(c Cluster, a *Active) (func(), error) {
			return nil, c.Net().ResetConns(a.Groups[0][0], a.Groups[0][1])
		}},
	{Name: "forget-conns", Victims: Pair, Instant: true,
		Example: "forget-conns a b at 5s",
		Does:    "the connections lose all packets, as when a firewall forgets them",
		Begins:  "the connections between %s become half-open",
		Apply: func(c Cluster, a *Active) (func(), error) {
			return nil, c.Net().ForgetConns(a.Groups[0][0], a.Groups[0][1])
		}},
	{Name: "dns-fail", Victims: Name, Amount: ratio, Storm: Usage{OnRequest: true},
		Example: "dns-fail 50% at 5s for 2s", Does: "DNS lookups fail",
		Begins: "%a of all DNS lookups fail", Ends: "DNS works again",
		Apply: func(c Cluster, a *Active) (func(), error) {
			return c.Net().FailLookups(plus(0, &a.Fault))
		}},
}

func cut(where func(Cluster, *Active) []simnet.Direction) effect {
	return func(c Cluster, a *Active) (func(), error) { return c.Net().Cut(a.touch(where(c, a))) }
}

// change returns the effect of a fault that changes what links are like.
func change(link func(*Fault, *simnet.Link)) effect {
	return func(c Cluster, a *Active) (func(), error) {
		return c.Net().Change(a.touch(ways(c, a)), func(l *simnet.Link) { link(&a.Fault, l) })
	}
}

func plus(p float64, f *Fault) float64 { return min(p+float64(f.Amount)/10_000, 1) }

// tighter returns the lower of two limits, so that a fault never improves a link. The first may be 0,
// for none.
func tighter[T int | int64](before, limit T) T {
	if before == 0 {
		return limit
	}
	return min(before, limit)
}

// ways returns the directions that a fault of links changes.
func ways(c Cluster, a *Active) []simnet.Direction {
	switch {
	case len(a.Groups) == 2:
		return simnet.OneWay(a.Groups[0], a.Groups[1])
	case len(a.Groups[0]) == 1:
		return simnet.Isolate(a.Groups[0][0], c.Machines())
	}
	return simnet.OneWay(a.Groups[0], a.Groups[0])
}

// late is a latency with a further one, uniform up to a bound, on top.
type late struct {
	base simnet.Latency
	by   time.Duration
}

func (l late) Quantile(p float64) time.Duration {
	d := time.Duration(p * float64(l.by))
	if l.base != nil {
		d += l.base.Quantile(p)
	}
	return d
}

func (l late) String() string { return fmt.Sprintf("%v and up to %v more", l.base, l.by) }

// swizzle clogs each node at a random time in the first half of the fault, and frees it in the
// second half.
func swizzle(c Cluster, a *Active) (func(), error) {
	half := a.Fault.For / 2
	if half == 0 {
		half = time.Second / 2
	}
	over := make(chan struct{})
	for _, machine := range a.Groups[0] {
		key := a.key.Name(machine)
		at := func(n uint64) time.Duration {
			return time.Duration(key.Num(n).Stream().Float64() * float64(half))
		}
		links := simnet.Isolate(machine, c.Machines())
		c.Go(key, func() {
			if !Wait(at(0), over) {
				return
			}
			end, err := c.Net().Clog(a.touch(links))
			if err != nil {
				c.Fail(fmt.Errorf("%s: %w", a.Fault, err))
				return
			}
			Wait(half+at(1)-at(0), over)
			end()
		})
	}
	return func() { close(over) }, nil
}
