package simnet_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"syscall"
	"time"

	simnet "github.com/terrella-go/terrella/net"
)

// An HTTP server and a client, neither of which knows that the network is simulated.
func Example() {
	n, err := simnet.New(simnet.Config{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer n.Close()
	server, err := n.AddHost("server")
	if err != nil {
		log.Fatal(err)
	}
	client, err := n.AddHost("client")
	if err != nil {
		log.Fatal(err)
	}

	l, err := server.Listen("tcp", ":http")
	if err != nil {
		log.Fatal(err)
	}
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "hello to %s", r.RemoteAddr)
	}))

	web := http.Client{Transport: &http.Transport{DialContext: client.DialContext}}
	reply, err := web.Get("http://server/")
	if err != nil {
		log.Fatal(err)
	}
	body, err := io.ReadAll(reply.Body)
	fmt.Println(string(body), err)
	reply.Body.Close()

	server.Kill()
	_, err = client.Dial("tcp", "server:80")
	fmt.Println(err)
	fmt.Println(errors.Is(err, syscall.ECONNREFUSED))
	// Output:
	// hello to 10.0.0.2:49152 <nil>
	// dial tcp 10.0.0.1:80: connect: connection refused
	// true
}

func ExampleNetwork_SetLink() {
	n := network("here", "there")
	defer n.Close()
	slow := simnet.WAN
	slow.Loss = 0.01
	fmt.Println(n.SetLink("here", "there", slow))

	fmt.Println(n.SetLink("here", "nowhere", slow))
	fmt.Println(n.SetLink("here", "there", simnet.Link{Loss: 5}))
	fmt.Println(n.SetLink("here", "there", simnet.Link{Latency: simnet.Constant(-time.Second)}))
	// Output:
	// <nil>
	// simnet: no host "nowhere": there are here, there
	// simnet: link from here to there: Loss is 5, which is not a ratio from 0 to 1
	// simnet: link from here to there: Latency: Constant is -1s, below 0
}

// network returns a network with some hosts.
func network(names ...string) *simnet.Network {
	n, err := simnet.New(simnet.Config{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range names {
		if _, err := n.AddHost(name); err != nil {
			log.Fatal(err)
		}
	}
	return n
}

// reached sends a datagram from a to b and returns whether it arrived.
func reached(n *simnet.Network) bool {
	receiver, err := n.Host("b").ListenPacket("udp", ":53")
	if err != nil {
		log.Fatal(err)
	}
	defer receiver.Close()
	sender, err := n.Host("a").Dial("udp", "b:53")
	if err != nil {
		log.Fatal(err)
	}
	defer sender.Close()
	sender.Write([]byte("hello"))
	receiver.SetReadDeadline(time.Now().Add(10 * time.Millisecond))
	_, _, err = receiver.ReadFrom(make([]byte, 5))
	return err == nil
}

func ExampleNetwork_Partition() {
	n := network("a", "b", "c")
	defer n.Close()
	end, err := n.Partition([]string{"a"}, []string{"b", "c"})
	fmt.Println(reached(n), err)
	end()
	fmt.Println(reached(n))
	// Output:
	// false <nil>
	// true
}

// Faults may overlap. Each lasts until its own end.
func ExampleNetwork_Cut() {
	hosts := []string{"a", "b", "c", "d", "e"}
	n := network(hosts...)
	defer n.Close()
	healRing, _ := n.Cut(simnet.Ring(hosts)) // a still reaches b
	fmt.Println(reached(n))
	reconnect, _ := n.Cut(simnet.Isolate("a", hosts))
	fmt.Println(reached(n))
	healRing()
	fmt.Println(reached(n))
	reconnect()
	fmt.Println(reached(n))
	// Output:
	// true
	// false
	// false
	// true
}

func ExampleNetwork_Change() {
	n := network("a", "b")
	defer n.Close()
	lossy := func(l *simnet.Link) { l.Loss = 1 }
	end, _ := n.Change(simnet.OneWay([]string{"a"}, []string{"b"}), lossy)
	fmt.Println(reached(n))
	end()
	fmt.Println(reached(n))
	s := n.Stats()
	fmt.Println(s.Sent.Packets, "sent,", s.Lost[simnet.LostOnLink].Packets, "lost")
	// Output:
	// false
	// true
	// 2 sent, 1 lost
}

// After a restart with new addresses, the name service may return the old ones for a while.
func ExampleHost_RestartElsewhere() {
	n := network("a", "b")
	defer n.Close()
	dns := n.DNS()
	dns.Lag = time.Hour
	n.SetDNS(dns)
	b := n.Host("b")
	b.Crash()
	b.RestartElsewhere()
	known, _ := n.Host("a").LookupHost(context.Background(), "b")
	fmt.Println(known[0], b.Addrs()[0])
	// Output: 10.0.0.2 10.0.0.3
}

// Failures of look-ups may overlap. Names are found again when the last one has ended.
func ExampleNetwork_FailLookups() {
	n := network("a", "b")
	defer n.Close()
	first, _ := n.FailLookups(1)
	second, _ := n.FailLookups(1)
	for _, end := range []func(){first, second} {
		end()
		_, err := n.Host("a").LookupHost(context.Background(), "b")
		fmt.Println(err == nil)
	}
	// Output:
	// false
	// true
}

func ExampleNetwork_ResetConns() {
	n := network("a", "b")
	defer n.Close()
	l, _ := n.Host("b").Listen("tcp", ":80")
	c, _ := n.Host("a").Dial("tcp", "b:80")
	fmt.Println(n.ResetConns("a", "b"))
	_, err := c.Read(make([]byte, 1))
	fmt.Println(errors.Is(err, syscall.ECONNRESET))
	l.Close()
	// Output:
	// <nil>
	// true
}

// A firewall that forgets a connection tells neither end: a program that sends something gets no answer. New
// connections work.
func ExampleNetwork_ForgetConns() {
	n, err := simnet.New(simnet.Config{Seed: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer n.Close()
	n.AddHost("a")
	n.AddHost("b")
	l, _ := n.Host("b").Listen("tcp", ":80")
	defer l.Close()
	c, _ := n.Host("a").Dial("tcp", "b:80")

	fmt.Println(n.ForgetConns("a", "b"))
	_, err = c.Write([]byte("hello"))
	fmt.Println(err)
	c.SetReadDeadline(time.Now().Add(50 * time.Millisecond))
	_, err = c.Read(make([]byte, 1))
	fmt.Println(err)
	_, err = n.Host("a").Dial("tcp", "b:80")
	fmt.Println(err)
	// Output:
	// <nil>
	// <nil>
	// read tcp 10.0.0.1:49152->10.0.0.2:80: i/o timeout
	// <nil>
}

// Packets that are held back arrive when the fault ends.
func ExampleNetwork_Clog() {
	n := network("a", "b")
	defer n.Close()
	receiver, _ := n.Host("b").ListenPacket("udp", ":53")
	sender, _ := n.Host("a").Dial("udp", "b:53")
	end, _ := n.Clog(simnet.OneWay([]string{"a"}, []string{"b"}))
	sender.Write([]byte("old news"))
	fmt.Println("delivered:", n.Stats().Delivered.Packets, "under way:", n.Stats().InFlight.Packets)
	end()
	b := make([]byte, 100)
	size, _, err := receiver.ReadFrom(b)
	fmt.Println(string(b[:size]), err)
	// Output:
	// delivered: 0 under way: 1
	// old news <nil>
}

// Before a test checks that a cluster recovers, it can heal a majority and leave the rest cut off.
func ExampleNetwork_HealAmong() {
	n := network("a", "b", "c")
	defer n.Close()
	n.Partition([]string{"a"}, []string{"b"}, []string{"c"})
	fmt.Println(reached(n))
	fmt.Println(n.HealAmong([]string{"a", "b"}))
	fmt.Println(reached(n))
	// Output:
	// false
	// <nil>
	// true
}

// The two halves of a cluster can't reach each other, but one host reaches both.
func ExampleBridge() {
	fmt.Println(simnet.Bridge("b", []string{"a", "b", "c"}))
	// Output: [{a c} {c a}]
}

// A printer makes itself known to all hosts that have joined a group.
func ExampleHost_ListenMulticast() {
	const group = "224.0.0.251:5353"
	n := network("printer", "laptop", "phone")
	defer n.Close()
	laptop, _ := n.Host("laptop").ListenMulticast("udp", group)
	phone, _ := n.Host("phone").ListenMulticast("udp", group)
	printer, _ := n.Host("printer").Dial("udp", group)
	printer.Write([]byte("ready"))
	for _, member := range []net.PacketConn{laptop, phone} {
		b := make([]byte, 100)
		size, from, err := member.ReadFrom(b)
		if err != nil {
			log.Fatal(err)
		}
		ip := from.(*net.UDPAddr).IP.String()
		names, err := n.Host("phone").LookupAddr(context.Background(), ip)
		fmt.Println(names, string(b[:size]), err)
	}
	// Output:
	// [printer.] ready <nil>
	// [printer.] ready <nil>
}

func ExampleLink_String() {
	fmt.Println(simnet.Link{})
	fmt.Println(simnet.Rack)
	fmt.Println(simnet.Link{Latency: simnet.Uniform{Min: time.Millisecond, Max: 2 * time.Millisecond}, Corrupt: 0.1, MTU: 576})
	// Output:
	// perfect
	// latency log-normal 30µs + 110µs, sigma 0.83, loss 1e-05, bytes/s 1250000000, queue 524288
	// latency uniform 1ms to 2ms, corrupt 0.1, MTU 576
}
