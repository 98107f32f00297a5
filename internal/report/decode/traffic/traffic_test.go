package traffic

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"os/exec"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/terrella-go/terrella/internal/build/reexec/link"
	"github.com/terrella-go/terrella/internal/world/trace"
)

var built = sync.OnceValues(func() (string, error) {
	return link.Build{Dir: ".", Go: func(dir string, args ...string) *exec.Cmd {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		return cmd
	}}.Tool(Decoder)
})

// A script records packets between the nodes a and b.
type script struct {
	*trace.Log
	conns int
}

func newScript() *script { return &script{Log: trace.NewLog(trace.KeepAll, nil)} }

// dial returns the flows of a new connection.
func (s *script) dial() (there, back string) {
	s.conns++
	there, back = fmt.Sprint("tcp a:1->b:2#", s.conns), fmt.Sprint("tcp b:2->a:1#", s.conns)
	s.Add(trace.Send, "a", there+"/1", trace.Text("packet", "syn"))
	return there, back
}

func (s *script) send(flow string, offset int, data string) uint64 {
	n := s.Add(trace.Send, flow[4:5], flow+"/2", trace.Text("packet", "data"))
	s.Attach(n, trace.AttachedOffset, []byte(strconv.Itoa(offset)))
	s.Attach(n, trace.AttachedPayload, []byte(data))
	return n
}

func (s *script) deliver(sent uint64) uint64 { return s.AddCaused(sent, trace.Deliver, "", "") }

func (s *script) decode(t testing.TB) *trace.Run {
	t.Helper()
	run := s.Run(trace.Meta{})
	if Decode(run, func(string) (string, error) { return built() }); run.Undecoded != "" {
		t.Fatal(run.Undecoded)
	}
	return run
}

func stored(t *testing.T, run *trace.Run) *bytes.Buffer {
	t.Helper()
	var b bytes.Buffer
	if err := run.WriteLines(&b); err != nil {
		t.Fatal(err)
	}
	return &b
}

func payloads(run *trace.Run) (all string) {
	for _, a := range run.Attachments {
		if a.Key == trace.AttachedPayload {
			all += string(a.Data)
		}
	}
	return all
}

const post = "POST /send HTTP/1.1\r\nAuthorization: Basic hunter2\r\nContent-Length: 8\r\n\r\norder-18"

// The first part of a request is lost and sent again. The second overtakes it, twice. The answer never arrives.
func TestSplitAtEachByte(t *testing.T) {
	s := newScript()
	var want []trace.Message
	for i := 1; i < len(post); i++ {
		there, back := s.dial()
		first, last := s.send(there, 0, post[:i]), s.send(there, i, post[i:])
		s.deliver(last)
		s.deliver(last)
		arrived := s.deliver(s.send(there, 0, post[:i]))
		s.deliver(s.send(there, i-1, post[i-1:]))
		answer := s.send(back, 0, "HTTP/1.1 204 No Content\r\n\r\n")
		want = append(want, trace.Message{
			First: first, Last: last, Arrived: arrived, From: "a", To: "b", Protocol: "http", Verb: "POST",
			Text: "POST /send", Request: -1, Fields: []trace.Field{
				{Name: "path", Value: "/send"}, {Name: "host"}, {Name: "authorization", Value: "***"},
				{Name: "content-length", Value: "8"}, {Name: "body", Value: "order-18"},
			},
		}, trace.Message{
			First: answer, Last: answer, Arrived: trace.None, From: "b", To: "a", Protocol: "http", Verb: "POST",
			Text: "204 No Content", Answer: true, Request: len(want),
		})
	}
	run := s.decode(t)
	if !reflect.DeepEqual(run.Messages, want) {
		t.Fatalf("got\n%+v\nwant\n%+v", run.Messages[:min(2, len(run.Messages))], want[:2])
	}
	if strings.Contains(payloads(run), "unt") || !strings.Contains(payloads(s.Run(trace.Meta{})), "hunter2") {
		t.Error("the run shows the password, or the log has changed")
	}
	if again, err := trace.ReadRun(stored(t, run)); err != nil || !reflect.DeepEqual(again.Messages, want) {
		t.Errorf("the messages are not read back: %v", err)
	}
	run.Messages[1].Request = len(want)
	if _, err := trace.ReadRun(stored(t, run)); err == nil {
		t.Error("a trace is read that answers a missing request")
	}
}

// Only the decoder knows that these bytes are a password.
func TestSecretsOfProtocols(t *testing.T) {
	s := newScript()
	there, _ := s.dial()
	s.send(there, 0, "\x00\x00\x00\x12\x00\x03\x00\x00user\x00ann\x00\x00p\x00\x00\x00\x0chunter2\x00")
	if run := s.decode(t); len(run.Messages) != 2 || strings.Contains(payloads(run), "hunter2") {
		t.Errorf("got %+v and %q", run.Messages, payloads(run))
	}
}

func TestNothingToDecode(t *testing.T) {
	s := newScript()
	for _, data := range []string{"put k v\n", `{"op":"put"}`, "\x00\x00\x00\x0a" + strings.Repeat("\x00", 10), "*"} {
		there, _ := s.dial()
		s.send(there, 0, data)
	}
	// Earlier releases recorded no offsets.
	there, _ := s.dial()
	s.Attach(s.Add(trace.Send, "a", there+"/2"), trace.AttachedPayload, []byte(post))
	run := s.Run(trace.Meta{})
	Decode(run, func(string) (string, error) { return "", errors.New("it was asked for") })
	if run.Undecoded != "" || len(run.Messages) > 0 || strings.Contains(payloads(run), "hunter2") {
		t.Errorf("got %v, %+v, %q", run.Undecoded, run.Messages, payloads(run))
	}
}

func TestWithoutDecoder(t *testing.T) {
	s := newScript()
	there, _ := s.dial()
	s.send(there, 0, post)
	const own = "put k v\n" // no decoder would have read this
	there, _ = s.dial()
	s.send(there, 0, own)
	run := s.Run(trace.Meta{})
	Decode(run, func(string) (string, error) { return "", errors.New("go build fails\noffline") })
	if !strings.Contains(run.Undecoded, "built: offline") || run.Messages != nil {
		t.Errorf("got %v and %+v", run.Undecoded, run.Messages)
	}
	if got := payloads(run); got != strings.Repeat("*", len(post))+own {
		t.Errorf("the bytes are %q", got)
	}
	if Decode(run, func(string) (string, error) { return built() }); run.Undecoded == "" {
		t.Error("a later decoder has taken away the reason for the stars")
	}
}

func gzipped(text string) string {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.NoCompression)
	z.Write([]byte(text))
	z.Close()
	return b.String()
}

// No name stands beside these secrets, and the decoder does not get as far as them.
func TestBytesThatCannotBeMaskedAreLeftOut(t *testing.T) {
	const startup = "\x00\x00\x00\x12\x00\x03\x00\x00user\x00ann\x00\x00"
	packed := func(encoding string) string {
		return "POST / HTTP/1.1\r\nContent-Encoding: " + encoding + "\r\nContent-Length: 8\r\n\r\n\x01hunter2"
	}
	for name, c := range map[string]struct{ client, server, stays string }{
		"a login that is cut off":  {client: startup + "p\x00\x00\x00\x20hunter2", stays: "ann"},
		"after an unknown message": {client: startup + "?\x00\x00\x00\x04p\x00\x00\x00\x0chunter2\x00", stays: "ann"},
		"after an upgrade": {
			"GET /chat HTTP/1.1\r\nUpgrade: websocket\r\n\r\n\x81\x07hunter2",
			"HTTP/1.1 101 Switching Protocols\r\n\r\n\x81\x07hunter2", "/chat",
		},
		"an unknown compression":             {client: packed("br"), stays: "POST"},
		"a damaged compression":              {client: packed("gzip"), stays: "POST"},
		"a compressed protocol of one's own": {gzipped("hunter2"), "fine", "fine"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScript()
			there, back := s.dial()
			s.send(there, 0, c.client)
			s.send(back, 0, c.server)
			run := s.decode(t)
			if all := payloads(run) + fmt.Sprint(run.Messages); strings.Contains(all, "hunter2") {
				t.Errorf("the secret shows in %q", all)
			}
			if got := payloads(run); !strings.Contains(got, c.stays) {
				t.Errorf("%q is missing from %q", c.stays, got)
			}
		})
	}
}

func TestCompressedFilesAreLeftOut(t *testing.T) {
	s := newScript()
	write := func(file string, offset int, data string) {
		s.Attach(s.Add(trace.Write, "a", file, trace.Number("offset", int64(offset))), trace.AttachedPayload, []byte(data))
	}
	backup := gzipped("hunter2")
	write("backup.gz", 0, backup[:10])
	write("log", 5, "order-18")
	write("backup.gz", 10, backup[10:])
	if got := payloads(s.decode(t)); strings.Trim(got, "*") != "order-18" {
		t.Errorf("the writes are %q", got)
	}
}

func TestSecretIsMaskedWhereItHasNoName(t *testing.T) {
	const token = "Wq3vTz81pLkd"
	s := newScript()
	there, _ := s.dial()
	s.send(there, 0, "GET / HTTP/1.1\r\nX-Api-Key: "+token+"\r\n\r\n")
	there, _ = s.dial()
	s.send(there, 0, "*2\r\n$3\r\nGET\r\n$12\r\n"+token+"\r\n")
	s.Add(trace.LogLine, "b", "looking up "+token)
	if got := stored(t, s.decode(t)).String(); strings.Contains(got, token) || !strings.Contains(got, "looking up") {
		t.Errorf("the trace is %s", got)
	}
}

func TestLogLines(t *testing.T) {
	s := newScript()
	for _, line := range []string{
		`{"time":"2000-01-01T00:00:00Z","level":"info","msg":"stored","order":"order-18","n":[1],"password":7}`,
		`time=2000-01-01T00:00:00Z level=ERROR msg="try 2 failed" err="no answer" db=postgres://a:hunter2@db`,
		`2000/01/01 00:00:00 WARN too slow order=order-18`,
		`the balance is x=1 y=2`, `{"cut":`, `n=1`,
	} {
		s.Add(trace.LogLine, "a", line)
	}
	var got []string
	run := s.decode(t)
	for _, m := range run.Messages {
		got = append(got, fmt.Sprint(m.Verb, " | ", m.Text, " | ", m.Failed))
	}
	want := []string{
		"log stored | INFO stored order=order-18 n=[1] password=*** | false",
		`log try failed | ERROR try 2 failed err="no answer" db=postgres://a:***@db | true`,
		"log too slow | WARN too slow order=order-18 | false",
	}
	if !slices.Equal(got, want) || strings.Contains(stored(t, run).String(), "hunter2") {
		t.Errorf("got %q, or the password shows", got)
	}
}

// BenchmarkDecode shows that the time for an event does not grow with the run.
func BenchmarkDecode(b *testing.B) {
	const answer = "HTTP/1.1 204 No Content\r\n\r\n"
	for _, events := range []int{100_000, 1_000_000} {
		b.Run(strconv.Itoa(events), func(b *testing.B) {
			s := newScript()
			there, back := s.dial()
			for i := range events / 4 {
				s.deliver(s.send(there, i*len(post), post))
				s.deliver(s.send(back, i*len(answer), answer))
			}
			for b.Loop() {
				s.decode(b)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*events), "ns/event")
		})
	}
}

// A driver of MongoDB takes any connection of its pool for each command of a transaction.
func TestTransactionAcrossConnections(t *testing.T) {
	sized := func(extra int, data string) string {
		return string(binary.LittleEndian.AppendUint32(nil, uint32(len(data)+extra))) + data
	}
	s := newScript()
	for _, number := range []string{"\x01", "\x02", "\x01"} {
		command := sized(4, "\x02insert\x00"+sized(0, "a\x00")+"\x10txnNumber\x00"+number+"\x00\x00\x00"+
			"\x08autocommit\x00\x00\x00")
		there, _ := s.dial()
		s.send(there, 0, sized(4, "\x01\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00"+"\x00\x00\x00\x00\x00"+command))
	}
	var got []int
	for _, m := range s.decode(t).Messages {
		got = append(got, m.Transaction)
	}
	if want := []int{1, 2, 1}; !slices.Equal(got, want) {
		t.Errorf("the transactions are %v; want %v", got, want)
	}
}
