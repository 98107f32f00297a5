// Package mail accepts mail in a world. It has the SMTP server, the table in which workload.Serial compares the
// messages, and the HTTP APIs by which tests ask the catchers Mailpit and MailHog for them.
package mail

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/textproto"
	"strings"
)

// A Server speaks SMTP (RFC 5321). It accepts any login and any message.
type Server struct {
	Box *Box
	// TLS is nil unless the server offers STARTTLS (RFC 3207).
	TLS *tls.Config
	// Delivered is called for each message, with the address of its client.
	Delivered func(remoteAddr string)
}

// A session is the state of one connection.
type session struct {
	*Server
	conn    net.Conn
	in      *textproto.Reader
	message *Message // nil outside of a transaction
}

// Serve responds to the commands of one client, until that quits or hangs up.
func (server *Server) Serve(conn net.Conn) {
	s := &session{Server: server}
	s.use(conn)
	s.say("220 ready")
	for {
		line, err := s.in.ReadLine()
		if err != nil {
			return
		}
		verb, argument, _ := strings.Cut(line, " ")
		if !s.obey(strings.ToUpper(verb), argument) {
			return
		}
	}
}

func (s *session) use(conn net.Conn) {
	s.conn = conn
	s.in = textproto.NewReader(bufio.NewReader(conn))
	s.message = nil
}

// say sends a reply. The next read notices an error.
func (s *session) say(text string) { io.WriteString(s.conn, text+"\r\n") }

func (s *session) offersTLS() bool {
	_, isEncrypted := s.conn.(*tls.Conn)
	return s.TLS != nil && !isEncrypted
}

// obey carries out a command, and reports whether the session goes on.
func (s *session) obey(verb, argument string) bool {
	switch {
	case verb == "EHLO":
		s.message = nil
		s.say(s.extensions())
	case verb == "STARTTLS" && s.offersTLS():
		s.say("220 go on")
		s.use(tls.Server(s.conn, s.TLS))
	case verb == "AUTH":
		s.logIn(argument)
	case verb == "MAIL":
		s.message = &Message{From: addressIn(argument)}
		s.say("250 ok")
	case verb == "RCPT" && s.message != nil:
		s.message.To = append(s.message.To, addressIn(argument))
		s.say("250 ok")
	case verb == "DATA" && s.message != nil && s.message.To != nil:
		return s.receive()
	case verb == "RCPT", verb == "DATA":
		s.say("503 bad sequence of commands")
	case verb == "HELO", verb == "RSET":
		s.message = nil
		s.say("250 ok")
	case verb == "NOOP":
		s.say("250 ok")
	case verb == "QUIT":
		s.say("221 bye")
		return false
	default:
		s.say("502 command not implemented")
	}
	return true
}

func (s *session) extensions() string {
	text := "250-hello\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n"
	if s.offersTLS() {
		text += "250-STARTTLS\r\n"
	}
	text += "250 AUTH PLAIN LOGIN CRAM-MD5"
	if s.TLS != nil { // no catcher has these
		text += " XOAUTH2 OAUTHBEARER"
	}
	return text
}

// challenges are what the server asks at a login, in Base64.
var challenges = map[string][]string{
	"PLAIN": {""}, "XOAUTH2": {""}, "OAUTHBEARER": {""},
	"LOGIN":    {"VXNlcm5hbWU6", "UGFzc3dvcmQ6"},
	"CRAM-MD5": {"PDFAbWFpbD4="},
}

func (s *session) logIn(argument string) {
	mechanism, firstAnswer, _ := strings.Cut(argument, " ")
	questions := challenges[strings.ToUpper(mechanism)]
	if firstAnswer != "" && questions != nil {
		questions = questions[1:]
	}
	for _, question := range questions {
		s.say("334 " + question)
		s.in.ReadLine()
	}
	s.say("235 welcome")
}

// receive reads the text of a message, and reports whether all of it has come.
func (s *session) receive() bool {
	s.say("354 go on")
	data, err := s.in.ReadDotBytes()
	if err != nil {
		return false
	}
	s.message.Data = string(data)
	s.Delivered(s.conn.RemoteAddr().String())
	s.Box.add(*s.message)
	s.message = nil
	s.say("250 ok")
	return true
}

// addressIn returns the address in an argument such as "FROM:<ann@example.com> BODY=8BITMIME".
func addressIn(argument string) string {
	_, address, _ := strings.Cut(argument, ":")
	address = strings.TrimSpace(address)
	if inside, ok := strings.CutPrefix(address, "<"); ok {
		address, _, _ = strings.Cut(inside, ">")
	}
	return address
}
