package conform

import (
	"io"
	"net"
	"syscall"
)

// portCases bind the ports that dialled sockets have got.
func portCases() []Case {
	return []Case{
		{Name: "ports/dialled", Body: func(e *Env) {
			client, _ := e.pair()
			at := client.LocalAddr().String()
			for _, try := range [][2]string{{"tcp", at}, {"tcp", anyAddress(client)}, {"tcp4", anyAddress(client)}} {
				err := e.bind(try[0], try[1])
				e.want(err, syscall.EADDRINUSE)
				e.wantOp(err, "listen", try[0])
			}
		}},
		{Name: "ports/dialled over IPv6", Body: func(e *Env) {
			l, err := e.Server.Listen("tcp", net.JoinHostPort(e.Address6, "0"))
			e.must(err)
			defer l.Close()
			e.want(e.bind("tcp6", anyAddress(e.dial(l))), syscall.EADDRINUSE)
			e.onSomePort(func() error { return e.bind("tcp6", anyAddress(e.dial(e.listen()))) })
			e.onSomePort(func() error {
				c, err := e.Client.Dial("tcp6", l.Addr().String())
				e.must(err)
				defer c.Close()
				return e.bind("tcp4", anyAddress(c))
			})
		}},
		{Name: "ports/free for the other protocol", Body: func(e *Env) {
			e.onSomePort(func() error { return e.bind("udp", e.dial(e.listen()).LocalAddr().String()) })
		}},
		{Name: "ports/held after closing first", Body: func(e *Env) {
			client, server := e.pair()
			e.must(client.Close())
			e.wantEnd(server, "")
			e.want(e.bind("tcp", client.LocalAddr().String()), syscall.EADDRINUSE)
			e.must(server.Close())
			e.want(e.bind("tcp", client.LocalAddr().String()), syscall.EADDRINUSE)
		}},
		{Name: "ports/free after a reset", Body: func(e *Env) {
			e.onSomePort(func() error {
				l := e.listen()
				client := e.dial(l)
				e.must(l.Close())
				e.want(e.readError(client), syscall.ECONNRESET)
				return e.bind("tcp", client.LocalAddr().String())
			})
		}},
		{Name: "ports/dialled for datagrams", Body: func(e *Env) {
			c, err := e.Client.Dial("udp", e.packet(e.Server).LocalAddr().String())
			e.must(err)
			at := c.LocalAddr().String()
			for _, try := range [][2]string{{"udp", at}, {"udp", anyAddress(c)}, {"udp4", anyAddress(c)}} {
				e.want(e.bind(try[0], try[1]), syscall.EADDRINUSE)
			}
			e.must(c.Close())
			e.must(e.bind("udp", at))
		}},
	}
}

// bind opens a socket on the client's host, and closes it again.
func (e *Env) bind(network, address string) (err error) {
	var socket io.Closer
	if network[:3] == "udp" {
		socket, err = e.Client.ListenPacket(network, address)
	} else {
		socket, err = e.Client.Listen(network, address)
	}
	if err != nil {
		return err
	}
	return socket.Close()
}

// onSomePort wants one of a few tries to succeed. On a real machine, other programs may use the same port.
func (e *Env) onSomePort(try func() error) {
	e.Helper()
	err := try()
	for i := 0; err != nil && i < 10; i++ {
		err = try()
	}
	e.must(err)
}

// anyAddress returns the local port of a connection, on all addresses.
func anyAddress(c net.Conn) string {
	_, port, _ := net.SplitHostPort(c.LocalAddr().String())
	return ":" + port
}
