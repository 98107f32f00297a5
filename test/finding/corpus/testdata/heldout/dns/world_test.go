//go:build ignore

package worlds

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
	"time"

	"github.com/miekg/dns"

	"github.com/terrella-go/terrella/sim"
)

// A query gets the record of its name, or an error of the network. After the faults, queries succeed.
func TestWorld(t *testing.T) {
	sim.Test(t, func(w *sim.World) {
		w.Node("names", serve)
		var latest error
		w.Node("resolver", func(ctx context.Context, _ *sim.Node) error {
			var client dns.Client
			for ctx.Err() == nil {
				conn, err := client.Dial("names:53")
				for err == nil && ctx.Err() == nil {
					err = lookUp(w, &client, conn)
					latest = err
					time.Sleep(rand.N(500 * time.Millisecond))
				}
				if conn != nil {
					conn.Close()
				}
				time.Sleep(time.Second)
			}
			return nil
		})
		w.Inject(sim.Storm{})
		w.Run(30 * time.Second)
		w.Heal()
		latest = errors.New("no query has ended")
		w.Eventually(time.Minute, "queries succeed", func() error { return latest })
	})
}

// lookUp asks for a random name, up to three times.
func lookUp(w *sim.World, client *dns.Client, conn *dns.Conn) (err error) {
	name := fmt.Sprintf("host%d.example.", rand.IntN(100))
	for range 3 {
		var reply *dns.Msg
		reply, _, err = client.ExchangeWithConn(new(dns.Msg).SetQuestion(name, dns.TypeTXT), conn)
		if errors.As(err, new(net.Error)) {
			continue
		}
		if err != nil || len(reply.Answer) != 1 || reply.Answer[0].Header().Name != name {
			w.Errorf("the query for %s has the error %v and the reply %v", name, err, reply)
		}
		break
	}
	return err
}

func serve(ctx context.Context, _ *sim.Node) error {
	conn, err := net.ListenPacket("udp", ":53")
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	packet := make([]byte, dns.MinMsgSize)
	for {
		size, peer, err := conn.ReadFrom(packet)
		if err != nil {
			return err
		}
		var query dns.Msg
		if err := query.Unpack(packet[:size]); err != nil {
			return err
		}
		reply := new(dns.Msg).SetReply(&query)
		header := dns.RR_Header{Name: query.Question[0].Name, Rrtype: dns.TypeTXT, Class: dns.ClassINET}
		reply.Answer = []dns.RR{&dns.TXT{Hdr: header, Txt: []string{"here"}}}
		packed, err := reply.Pack()
		if err != nil {
			return err
		}
		conn.WriteTo(packed, peer) // the client asks again if this fails
	}
}
