package footprint

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

func frame(kind string, fields ...string) string {
	body := strings.Join(fields, "\x00") + "\x00"
	return string(binary.BigEndian.AppendUint32([]byte(kind), uint32(4+len(body)))) + body
}

var (
	login   = frame("", "\x00\x03\x00\x00user", "ann", "") + frame("p", "secret")
	asksTLS = "\x00\x00\x00\x08\x04\xd2\x16\x2f"
	prepare = frame("P", "s1", "select 1") + frame("D", "Ss1") + frame("S")
	execute = frame("B", "", "s1") + frame("E", "") + frame("S")
)

func TestStatementsOfASession(t *testing.T) {
	const unknown = "?"
	for name, c := range map[string]struct{ writes, want []string }{
		"a simple query":       {[]string{login, frame("Q", "commit")}, []string{"", "commit"}},
		"a prepared statement": {[]string{login, prepare, execute, execute}, []string{"", "", "select 1", "select 1"}},
		"a late Sync": {
			[]string{login + prepare, frame("B", "", "s1") + frame("E", ""), frame("S"), frame("S")},
			[]string{"", "select 1", "select 1", ""},
		},
		"a copy":                  {[]string{login, frame("Q", "copy t"), frame("d", "1")}, []string{"", "copy t", "copy t"}},
		"a split message":         {[]string{login, frame("Q", "end")[:6], frame("Q", "end")[6:]}, []string{"", "", "end"}},
		"TLS is refused":          {[]string{asksTLS, login, frame("Q", "end")}, []string{"", "", "end"}},
		"TLS is accepted":         {[]string{asksTLS, "\x16\x03\x01\x02\x00", frame("Q", "end")}, []string{"", unknown, unknown}},
		"another protocol":        {[]string{"GET / HTTP/1.1\r\n\r\n", login}, []string{unknown, unknown}},
		"an unprepared statement": {[]string{login, execute, frame("Q", "end")}, []string{"", unknown, unknown}},
		"a call of a function":    {[]string{login, frame("F", "")}, []string{"", unknown}},
	} {
		var s Session
		var got []string
		for _, data := range c.writes {
			if sent := s.Send([]byte(data)); sent.IsPostgres {
				got = append(got, strings.Join(sent.Statements, ";"))
			} else {
				got = append(got, unknown)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the writes run %q; want %q", name, got, c.want)
		}
	}
}

// It must not matter how the bytes are divided among writes.
func FuzzSession(f *testing.F) {
	f.Add([]byte(login+prepare+execute+frame("Q", "commit")), uint8(7))
	f.Add([]byte(asksTLS+login+execute), uint8(0))
	f.Fuzz(func(t *testing.T, data []byte, size uint8) {
		var whole, split Session
		want := whole.Send(data)
		var got []string
		for part := range slices.Chunk(data, 1+int(size)) {
			got = append(got, split.Send(part).Statements...)
		}
		distinct := func(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }
		if split.state != whole.state || want.IsPostgres && !slices.Equal(distinct(got), distinct(want.Statements)) {
			t.Errorf("in parts it runs %q, and as a whole %q", got, want.Statements)
		}
	})
}
