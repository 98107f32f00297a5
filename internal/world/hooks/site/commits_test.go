package site

import "testing"

func TestCommitsAreKnownByTheirFunctions(t *testing.T) {
	for fn, want := range map[string]bool{
		"db.Tx.Commit": true, "kv.cmdable.XAck": true, "bus.Conn.PublishMsg": true, "commitOffsets": true,
		"db.Tx.Rollback": false, "wire.Pack": false, "bus.Publisher.Close": false, "commit.Open": false,
	} {
		if got := (&Stack{Funcs: []string{"wire.flush", fn}}).Commits(); got != want {
			t.Errorf("%s commits: %t; want %t", fn, got, want)
		}
	}
}

func TestCommitsAreKnownByTheirData(t *testing.T) {
	for data, want := range map[string]bool{
		"Q\x00\x00\x00\x0bcommit\x00":                      true,
		"Q\x00\x00\x00\x0dROLLBACK\x00":                    false,
		"*4\r\n$4\r\nXACK\r\n":                             true,
		"*2\r\n$3\r\nGET\r\n$6\r\ncommit\r\n":              false,
		"PUB orders 1\r\nx\r\n":                            true,
		"POST /pay HTTP/1.1\r\n":                           true,
		"GET /commit HTTP/1.1\r\n":                         false,
		"\x00\x00\x00\x08\x00\x08\x00\x07\x00\x00\x00\x01": true,  // Kafka's OffsetCommit
		"\x00\x00\x00\x08\x00\x01\x00\x07\x00\x00\x00\x01": false, // and its Fetch
		"": false,
	} {
		got := !want
		aim := func(c Call) (start, end func()) {
			got = c.Commits()
			return nil, nil
		}
		if (Socket{Aim: aim, Stream: nowhere{}, Latest: new(Latest)}).Sends([]byte(data)); got != want {
			t.Errorf("%q commits: %t; want %t", data, got, want)
		}
	}
}

type nowhere struct{}

func (nowhere) PeerHost() string   { return "" }
func (nowhere) ClientPort() uint16 { return 0 }
