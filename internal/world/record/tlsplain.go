package record

import (
	"net"
	"net/netip"
	"slices"

	"github.com/terrella-go/terrella/internal/report/decode/traffic"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
)

// A socket names one end of a connection by its addresses.
type socket struct{ local, remote netip.AddrPort }

// NotePlain keeps what a node says or hears inside TLS.
func (r *Recorder) NotePlain(over net.Conn, sent bool, data []byte) {
	if r == nil || len(data) == 0 {
		return
	}
	kernel.Aside(func() { // the connection may be of the program's own type
		n, s := r.nodes.Current(), socket{addrPort(over.LocalAddr()), addrPort(over.RemoteAddr())}
		if n == nil {
			return
		}
		p := traffic.Plain{Flow: hooks.OfHost(n.Host).Flow(s.local, s.remote), Sent: sent, Next: r.log.Len()}
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.Flow == "" { // the connection has ended, and the program reads what is left
			p.Flow = r.flows[s]
		}
		if p.Flow != "" {
			p.Data = slices.Clone(data)
			r.flows[s], r.plain = p.Flow, append(r.plain, p)
		}
	})
}

func addrPort(a net.Addr) netip.AddrPort {
	tcp, _ := a.(*net.TCPAddr)
	at := tcp.AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap(), at.Port())
}

// Plain returns a copy of all that was noted so.
func (r *Recorder) Plain() []traffic.Plain { return slices.Clone(r.plain) }
