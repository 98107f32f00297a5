package services

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"

	"github.com/terrella-go/terrella/internal/stack/mail"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/authority"
	"github.com/terrella-go/terrella/sim/services/internal/provider"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A MailServer plays somebody else's SMTP server, on a node with the name of that host.
type MailServer struct {
	*sim.Node
	box *mail.Box
}

// A Mail is a message that a program has sent by SMTP.
type Mail struct {
	From string   // the address of the envelope
	To   []string // the same, with the recipients of blind copies
	Data string   // the header and the body, for [net/mail.ReadMessage]
}

// SMTP adds a mail server that accepts any login and any message, and returns when it listens. Call it before your
// programs start.
//
//	services.SMTP(w, "smtp.mail.example")
//
// The server offers STARTTLS at the ports 25, 587 and 2525, and implicit TLS at 465. For another port, give an address
// such as "mail:1025", or "smtps://mail:2465" for implicit TLS. The node never crashes, and workload.Serial compares
// its messages as the table mail. It takes the option [IdempotencyKey].
func SMTP(w *sim.World, address string, options ...Option) *MailServer {
	u, err := parseAddress(address, "smtp", "smtps")
	if err == nil && u.Path != "" {
		err = fmt.Errorf("%q has a path", address)
	}
	o := readOptions(w, "SMTP", err, []string{"IdempotencyKey"}, options)
	s := &MailServer{box: new(mail.Box)}
	for _, rules := range server.Given[provider.Rules](o) {
		s.box.KeyHeaders = append(s.box.KeyHeaders, rules.Keys...)
	}
	certificate := authority.Certify(u.Hostname())
	control.OfWorld(w).Trust(authority.PEM)
	ports := portsAt(u, 25, 465, 587, 2525)
	listens := server.NewEvent()
	s.Node = w.Node(nodeName(u, ports), func(ctx context.Context, n *sim.Node) error {
		listeners, err := listen(ports)
		if err != nil {
			return err
		}
		smtp := &mail.Server{Box: s.box, TLS: certificate.ServerConfig()}
		smtp.Delivered = func(client string) { control.OfNode(n).NoteDelivery(client, false) }
		for i, l := range listeners {
			if u.Scheme == "smtps" || u.Scheme == "" && ports[i] == portOfScheme["smtps"] {
				l = tls.NewListener(l, smtp.TLS)
			}
			defer l.Close()
			go acceptMail(l, smtp)
		}
		listens.Occur()
		<-ctx.Done()
		return nil
	})
	control.OfNode(s.Node).SetStorage(control.Storage{
		Outside: true, Mail: s.box.Texts, Open: func(any, bool) control.Store { return s.box },
	})
	markOutside(s.Node, u, ports)
	if !listens.Await() {
		w.Fatalf("services: the mail server at %s does not listen after %v", address, server.Patience)
	}
	return s
}

func acceptMail(l net.Listener, smtp *mail.Server) {
	for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
		go func(conn net.Conn) {
			defer conn.Close()
			smtp.Serve(conn)
		}(conn)
	}
}

// Mail returns the messages that the server has accepted so far, oldest first.
func (s *MailServer) Mail() (all []Mail) {
	for _, m := range s.box.Messages() {
		all = append(all, Mail(m))
	}
	return all
}
