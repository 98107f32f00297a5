package mail

import (
	"io"
	"net"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// A script is a connection whose client has said everything in advance.
type script struct {
	net.Conn
	said    io.Reader
	replies strings.Builder
}

func (s *script) Read(b []byte) (int, error)  { return s.said.Read(b) }
func (s *script) Write(b []byte) (int, error) { return s.replies.Write(b) }
func (s *script) RemoteAddr() net.Addr        { return new(net.TCPAddr) }

func FuzzServer(f *testing.F) {
	f.Add("EHLO a\r\nAUTH LOGIN\r\nx\r\ny\r\nMAIL FROM:<a>\r\nRCPT TO:<b>\r\nDATA\r\nx\r\n.\r\nQUIT\r\n", `to:b -"x y"`)
	f.Add("MAIL a\r\nRCPT b\r\nDATA\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"+
		"--b\r\n\r\nx\r\n--b--\r\n.\r\n", "x")
	f.Add("DATA\r\nAUTH\r\nRCPT\r\nSTARTTLS\r\n", "is:")
	f.Fuzz(func(t *testing.T, said, search string) {
		box, conn := new(Box), &script{said: strings.NewReader(said)}
		(&Server{Box: box, Delivered: func(string) {}}).Serve(conn)
		if accepted := strings.Count(conn.replies.String(), "354 go on\r\n250"); accepted != len(box.all) {
			t.Errorf("%d messages were accepted, and %d kept", accepted, len(box.all))
		}
		for _, name := range []string{Mailpit, MailHog} {
			catcher := &Catcher{Name: name, Box: box}
			paths := []string{"v1/messages", "v1/message/latest", "v1/search?query=" + url.QueryEscape(search)}
			for _, path := range paths {
				catcher.respond(httptest.NewRequest("GET", "/api/"+path, nil), nil)
			}
		}
	})
}

func TestOnlyADeclaredKeyDropsARepeat(t *testing.T) {
	for _, keys := range [][]string{nil, {"Message-ID"}} {
		box := &Box{KeyHeaders: keys}
		for _, body := range []string{"hello", "hello", "goodbye"} {
			box.add(Message{To: []string{"ann"}, Data: "Message-ID: <1@shop>\n\n" + body})
		}
		if got, want := len(box.Messages()), 3-len(keys); got != want {
			t.Errorf("with the keys %q, it has %d messages; want %d", keys, got, want)
		}
	}
}
