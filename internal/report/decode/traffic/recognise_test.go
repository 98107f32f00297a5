package traffic

import "testing"

func TestRecognise(t *testing.T) {
	for _, c := range []struct{ client, server, want string }{
		{"", "\x4a\x00\x00\x00\x0a8.4.0\x00", "mysql"},
		{"", "\x5a\x00\x00\x00\x0a11.8.2-MariaDB\x00", "mysql"},
		{"", "\x4a\x00\x00\x00\x0a\x08order-18", ""}, // protobuf after its size
		{"AMQP\x00\x00\x09\x01", "", "amqp"},
		{"AMQP\x00\x01\x00\x00", "", ""}, // version 1.0 is another protocol
		{"\x40\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\xd4\x07\x00\x00", "", "mongodb"},
		{"\x40\x01\x00\x00\x01\x00\x00\x00\x07\x00\x00\x00\xdd\x07\x00\x00", "", ""}, // a reply can't come first
	} {
		if got := recognise([]byte(c.client), []byte(c.server)); got != c.want {
			t.Errorf("%q and %q are taken for %q; want %q", c.client, c.server, got, c.want)
		}
	}
}
