package compose

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync"
)

// A Mail is a message that a program has sent by SMTP.
type Mail struct {
	From string   // the address of the envelope
	To   []string // the same, with those of blind copies
	Data string   // the header and the body, for [net/mail.ReadMessage]
}

// Mail returns the messages that the mail catchers of the compose file have accepted so far, oldest first.
func (s *Stack) Mail() []Mail {
	s.mail.mu.Lock()
	defer s.mail.mu.Unlock()
	return slices.Clone(s.mail.all)
}

// A mailbox is an SMTP server (RFC 5321) that accepts any login and any message.
type mailbox struct {
	server string // the name of the first catcher

	mu  sync.Mutex
	all []Mail
}

func (b *mailbox) serve(ctx context.Context, ports []int) error {
	return serveTCP(ctx, ports, func(c net.Conn) {
		defer c.Close()
		b.talk(c, c)
	})
}

// talk answers the commands of one client.
func (b *mailbox) talk(from io.Reader, to io.Writer) {
	in := textproto.NewReader(bufio.NewReader(from))
	say := func(text string) { io.WriteString(to, text+"\r\n") } // the next read notices an error
	var m *Mail
	for say("220 ready"); ; {
		line, err := in.ReadLine()
		if err != nil {
			return
		}
		verb, rest, _ := strings.Cut(line, " ")
		switch verb = strings.ToUpper(verb); {
		case verb == "EHLO":
			m = nil
			say("250-hello\r\n250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN LOGIN CRAM-MD5")
		case verb == "AUTH":
			mechanism, answer, _ := strings.Cut(rest, " ")
			questions := challenges[strings.ToUpper(mechanism)]
			for _, question := range questions[min(len(answer), len(questions), 1):] {
				say("334 " + question)
				in.ReadLine()
			}
			say("235 welcome")
		case verb == "MAIL":
			m = &Mail{From: mailAddress(rest)}
			say("250 ok")
		case verb == "RCPT" && m != nil:
			m.To = append(m.To, mailAddress(rest))
			say("250 ok")
		case verb == "DATA" && m != nil && m.To != nil:
			say("354 go on")
			data, err := in.ReadDotBytes()
			if err != nil {
				return
			}
			m.Data = string(data)
			b.mu.Lock()
			b.all, m = append(b.all, *m), nil
			b.mu.Unlock()
			say("250 ok")
		case verb == "RCPT", verb == "DATA":
			say("503 bad sequence of commands")
		case verb == "HELO", verb == "RSET":
			m = nil
			say("250 ok")
		case verb == "NOOP":
			say("250 ok")
		case verb == "QUIT":
			say("221 bye")
			return
		default:
			say("502 command not implemented")
		}
	}
}

// challenges are what the server asks at a login, in Base64.
var challenges = map[string][]string{"PLAIN": {""}, "LOGIN": {"VXNlcm5hbWU6", "UGFzc3dvcmQ6"}, "CRAM-MD5": {"PDFAbWFpbD4="}}

// mailAddress returns the address in an argument such as "FROM:<ann@example.com> BODY=8BITMIME".
func mailAddress(argument string) string {
	_, address, _ := strings.Cut(argument, ":")
	address = strings.TrimSpace(address)
	if inside, ok := strings.CutPrefix(address, "<"); ok {
		address, _, _ = strings.Cut(inside, ">")
	}
	return address
}
