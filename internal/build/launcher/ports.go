package launcher

import (
	"io"
	"net"
	"strconv"
	"strings"
)

// A forwarder opens the ports of a container on this machine's loopback address, under the same numbers.
type forwarder struct {
	container
	listeners map[string]net.Listener
}

// portsIn returns the ports in a line of the control script, whose addresses are as in /proc/net/tcp.
func portsIn(line string) (ports []string) {
	for _, address := range strings.Fields(line) {
		_, hex, _ := strings.Cut(address, ":")
		if port, err := strconv.ParseUint(hex, 16, 16); err == nil && port != 0 {
			ports = append(ports, strconv.FormatUint(port, 10))
		}
	}
	return ports
}

// open listens on the ports of a line. One that is taken, perhaps by another job, is tried again with the next line.
func (f *forwarder) open(line string) {
	for _, port := range portsIn(line) {
		if f.listeners[port] != nil {
			continue
		}
		l, err := net.Listen("tcp", "127.0.0.1:"+port)
		if err != nil {
			continue
		}
		if f.listeners == nil {
			f.listeners = make(map[string]net.Listener)
		}
		f.listeners[port] = l
		go func() {
			for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
				go f.tunnel(conn, port)
			}
		}()
	}
}

func (f *forwarder) tunnel(conn net.Conn, port string) {
	defer conn.Close()
	cmd := f.exec(nil, bash(tunnelScript, port))
	cmd.Stdout = conn
	in, err := cmd.StdinPipe()
	if err != nil {
		return
	}
	go func() {
		defer in.Close()
		_, _ = io.Copy(in, conn) // either side may hang up
	}()
	_ = cmd.Run() // the client sees that the connection ends
}

func (f *forwarder) close() {
	for _, l := range f.listeners {
		l.Close()
	}
}
