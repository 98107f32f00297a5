//go:build linux

package socket

import (
	"context"
	"net"
	"strings"
	"testing"
)

type knownNames struct{}

func (knownNames) LookupHost(_ context.Context, host string) ([]string, error) {
	if host == "db" {
		return []string{"10.0.0.1", "fd00::1", "10.0.0.2"}, nil
	}
	return nil, &net.DNSError{IsTimeout: host == "slow", IsNotFound: host == "nobody"}
}

func (knownNames) LookupAddr(_ context.Context, addr string) ([]string, error) {
	return map[string][]string{"10.0.0.1": {"db."}, "10.0.0.2": {strings.Repeat("a", 64)}}[addr], nil
}

func query(name string, kind byte) []byte {
	return append(append([]byte{7, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0}, encodeName(name)...), 0, kind, 0, 1)
}

func TestAnswers(t *testing.T) {
	for _, c := range []struct {
		name                string
		kind, code, records byte
		end                 string
	}{
		{"db", typeAddress, 0, 2, "\x00\x04\x0a\x00\x00\x02"},
		{"db", 28, 0, 0, ""},
		{"nobody", typeAddress, unknownName, 0, ""},
		{"broken", typeAddress, serverFailure, 0, ""},
		{"1.0.0.10.in-addr.arpa", typePointer, 0, 1, "\x00\x04\x02db\x00"},
		{"2.0.0.10.in-addr.arpa", typePointer, 0, 0, ""},
		{"3.0.0.10.in-addr.arpa", typePointer, 0, 0, ""},
	} {
		got := answerQuery(knownNames{}, query(c.name, c.kind))
		if got[3]&15 != c.code || got[7] != c.records || !strings.HasSuffix(string(got), c.end) {
			t.Errorf("%s, type %d: %x", c.name, c.kind, got)
		}
	}
	if got := answerQuery(knownNames{}, query("slow", typeAddress)); got != nil {
		t.Errorf("a query that times out gets %x", got)
	}
}

func FuzzAnswerQuery(f *testing.F) {
	f.Add(query("db", typeAddress))
	f.Add(query("1.0.0.10.in-addr.arpa", typePointer))
	f.Fuzz(func(t *testing.T, q []byte) {
		got := answerQuery(knownNames{}, q[:min(len(q), mostDatagram)])
		if got != nil && (len(got) > mostDatagram || got[0] != q[0] || got[1] != q[1] || got[2]&0x80 == 0) {
			t.Fatalf("%x gets %x", q, got)
		}
	})
}
