package sim

import (
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/kernel"
	"github.com/terrella-go/terrella/internal/kernel/patched"
	"github.com/terrella-go/terrella/internal/trace/traffic"
)

// listenToTLS is called before each world. An init function would have to import crypto/tls, which many tests
// don't need.
var listenToTLS = sync.OnceFunc(func() {
	*patched.Func("crypto/tls.simPlain", new(func(net.Conn, bool, []byte))) = recordPlain
})

// A socket names one end of a connection by its addresses.
type socket struct{ local, remote netip.AddrPort }

// recordPlain keeps what a node says or hears inside TLS, in a run that keeps all events.
func recordPlain(over net.Conn, sent bool, data []byte) {
	w := current()
	if w == nil || !w.log.KeepsAll() || len(data) == 0 {
		return
	}
	kernel.Unmarked(0, func() { // the connection may be of the program's own type
		m, _ := kernel.Now()
		n, s := w.dir.at(m.Group), socket{addrPort(over.LocalAddr()), addrPort(over.RemoteAddr())}
		if n == nil {
			return
		}
		p := traffic.Plain{Flow: hooks.Flow(n.host, s.local, s.remote), Sent: sent, Next: w.log.Len()}
		r := &w.recorder
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.Flow == "" { // the connection has ended, and the program reads what is left
			p.Flow = r.flows[s]
		}
		if r.flows == nil {
			r.flows = make(map[socket]string)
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
