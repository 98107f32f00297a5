package compose

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/stack/mail"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
)

// A Mail is a message that a program has sent by SMTP.
type Mail struct {
	From string   // the address of the envelope
	To   []string // the same, with those of blind copies
	Data string   // the header and the body, for [net/mail.ReadMessage]
}

// Mail returns the messages that the mail catchers of the compose file have accepted so far, oldest first.
func (s *Stack) Mail() (all []Mail) {
	for _, m := range s.mail.Messages() {
		all = append(all, Mail(m))
	}
	return all
}

// A mailbox has the messages of all catchers of a stack, which count as one server.
type mailbox struct {
	mail.Box
	server string // the name of the first catcher
}

// catcherName returns the name of the catcher that an image has.
func catcherName(ref string) string {
	name, _ := splitImage(ref)
	for _, known := range []string{mail.Mailpit, mail.MailHog} {
		if strings.HasSuffix(name, "/"+strings.ToLower(known)) {
			return known
		}
	}
	return name
}

// webPorts returns the ports of a catcher's HTTP API, given the ports that its service names. Only the APIs that are
// simulated listen in any case.
func webPorts(catcher string, env []string, named []int) []int {
	if catcher != mail.Mailpit && catcher != mail.MailHog {
		isMail := func(port int) bool { return !slices.Contains([]int{80, 1080, 4436, 4437, 9000}, port) }
		return slices.DeleteFunc(slices.Clone(named), isMail)
	}
	for _, v := range env {
		name, address, _ := strings.Cut(v, "=")
		_, port, _ := net.SplitHostPort(address)
		if number, err := strconv.Atoi(port); err == nil && (name == "MP_UI_BIND_ADDR" || name == "MH_API_BIND_ADDR") {
			return []int{number}
		}
	}
	return []int{8025}
}

// catcher returns what stands in for the catcher of a service.
func (b *mailbox) catcher(w *sim.World, name string, s *stack.Service) (control.Storage, func(context.Context) error) {
	b.server = cmp.Or(b.server, name)
	storage := control.Storage{Server: b.server, Mail: b.Texts, Open: func(any, bool) control.Store { return b }}
	api := &mail.Catcher{Name: catcherName(s.Image), Box: &b.Box, Refuse: control.OfWorld(w).NoteRefusal}
	web := webPorts(api.Name, s.Env, s.Served)
	ports := slices.Compact(slices.Sorted(slices.Values(slices.Concat(mailCatchers.ports, s.Served, web))))
	return storage, func(ctx context.Context) error {
		n := control.OfNode(control.OfWorld(w).CurrentNode())
		smtp := &mail.Server{Box: &b.Box, Delivered: func(client string) { n.NoteDelivery(client, false) }}
		return serveTCP(ctx, ports, func(c net.Conn) {
			if address, ok := c.LocalAddr().(*net.TCPAddr); ok && slices.Contains(web, address.Port) {
				_ = http.Serve(&oneConn{conn: c}, api) // it ends at once, and leaves the connection to its goroutine
				return
			}
			defer c.Close()
			smtp.Serve(c)
		})
	}
}

// oneConn is a listener for a connection that somebody else has accepted.
type oneConn struct {
	handedOver
	conn net.Conn
}

func (l *oneConn) Accept() (net.Conn, error) {
	conn := l.conn
	if conn == nil {
		return nil, net.ErrClosed
	}
	l.conn = nil
	return conn, nil
}

// catcherImages stands in for the containers of Mailpit and MailHog that a test starts itself.
var catcherImages = image.Kind{
	Names: []string{"axllent/mailpit", "mailhog/mailhog"},
	Signs: image.Signs{Ports: []int{1025, 8025}, Log: image.Log{Ready: []string{
		"[smtpd] starting on [::]:1025", "[http] accessible via http://localhost:8025/",
		"[SMTP] Binding to address: 0.0.0.0:1025", "Serving under http://0.0.0.0:8025/",
		"Creating API v2 with WebPath:",
	}}},
	Prepare: func(s *stack.Service, _ string) image.Server {
		return image.Server{Start: func(w *sim.World, c control.Container) *sim.Node {
			storage, serve := new(mailbox).catcher(w, c.Name, s)
			c.Steps, c.Storage, c.Server = []control.Step{{Func: serve}}, storage, true
			return control.OfWorld(w).StartContainer(c)
		}}
	},
}
