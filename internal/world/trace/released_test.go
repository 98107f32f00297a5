package trace

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"

	"github.com/terrella-go/terrella/internal/base/outside"
)

// released returns a file that the writer of a release has made. These files never change.
func released(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "released", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// releasedRun returns the run that a release was given to write.
func releasedRun(release string) *Run {
	r := &Run{
		Meta: Meta{Test: "TestLedger", Package: "example.com/ledger", Seed: "0x2a", Story: "b lost a packet",
			Again: "go test -run TestLedger -sim.seed=0x2a", Failure: "sums agree: 3 is not 4"},
		Events: []Event{
			{Number: 7, Step: 2, At: time.Millisecond, Node: "a", Goroutine: 1, Kind: Start, Subject: "a", Cause: None},
			{Number: 8, Step: 3, At: time.Second, Node: "a", Incarnation: 2, Goroutine: 5, Kind: Send,
				Subject: "udp a:1->b:2/4", Cause: 3, Detail: []Attr{Number("bytes", 30), Text("packet", "datagram")}},
			{Number: 9, Step: 5, At: time.Hour, Skew: -time.Second, Node: "b", Goroutine: 4, Kind: Drop,
				Subject: "udp a:1->b:2/4", Cause: 8, Detail: []Attr{Text("reason", "<größe>")}},
			{Number: 10, Step: 6, At: time.Hour, Kind: PropertyFail, Subject: "sums agree", Cause: None,
				Detail: []Attr{Number("least", -1<<63)}},
		},
		Attachments: []Attachment{{8, AttachedDecoded, []byte("add 1")}, {8, AttachedPayload, []byte{0, 0xff}}},
	}
	if release == "903b581" {
		r.Events[1].Place, r.Told = "ledger.go:12", json.RawMessage(`{"headline":"sums agree"}`)
	}
	return r
}

func checkRun(t *testing.T, name string, data []byte, want *Run) {
	t.Helper()
	got, err := ReadOthers(bytes.NewReader(data))
	if err != nil {
		t.Errorf("%s: %v", name, err)
	} else if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", name, diff)
	}
}

func TestReleasedTracesOpenWhole(t *testing.T) {
	for _, release := range []string{"aeab153", "903b581"} {
		want := releasedRun(release)
		checkRun(t, release+".trace", released(t, release+".trace"), want)
		want.Meta = Meta{}
		lines := released(t, release+".jsonl")
		checkRun(t, release+".jsonl", lines, want)
		var again bytes.Buffer
		if err := want.WriteLines(&again); err != nil || !bytes.Equal(again.Bytes(), lines) {
			t.Errorf("%s.jsonl is written again as\n%s%v", release, &again, err)
		}
	}
}

// The trace of 74a451b2 has each field of the program's code and of the databases' changes, and three new protocols.
func TestReleasedCodeAndChangesOpenWhole(t *testing.T) {
	data := released(t, "74a451b2.trace")
	run, err := ReadOthers(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	var again bytes.Buffer
	if err := run.WritePacked(&again); err != nil || run.Extra != nil || unpack(t, again.Bytes()) != unpack(t, data) {
		t.Errorf("%v; the unknown fields are %v, and it is written again as\n%s", err, run.Extra, unpack(t, again.Bytes()))
	}
	got := []string{
		run.Code.Branches[0].Ignored.Text, run.Code.Crashes[6][0].State, run.Code.Left[0].Socket.Broken, run.Code.Left[1].Locked,
		run.Changes[0].Commits[0].Changes[0].Old[0].Value, run.Changes[1].Unread,
		run.Messages[0].Protocol, run.Messages[1].Protocol, run.Messages[2].Protocol,
	}
	want := []string{"l.Book(entry)", "sleep", "half-open", "ledger.go:29", "false", "the log is damaged", "mysql", "amqp", "mongodb"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestReleasedTraceOfSerialOpensWhole(t *testing.T) {
	if run := openWhole(t, "6243aa2f.trace"); run.Test != "TestSales" || len(run.Messages) == 0 {
		t.Errorf("the trace of %q has %d messages", run.Test, len(run.Messages))
	}
}

// openWhole returns a released trace, which must have no unknown field, and must be written again as it was.
func openWhole(t *testing.T, name string) *Run {
	t.Helper()
	data := released(t, name)
	run, err := ReadOthers(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	var again bytes.Buffer
	if err := run.WritePacked(&again); err != nil || run.Extra != nil || unpack(t, again.Bytes()) != unpack(t, data) {
		t.Errorf("%s is not written again as it was: %v; the unknown fields are %v", name, err, run.Extra)
	}
	return run
}

// Both traces of 29d296cd have a failover. The failing one names its lost value, and the passing one has the program's code.
func TestReleasedFailoversOpenWhole(t *testing.T) {
	if run := openWhole(t, "29d296cd.trace"); run.Problem.Values[0] != "parcel-2" || run.Replicated[0].Failovers[0].To != "stock-2" {
		t.Errorf("the failing trace is read as %+v and %+v", run.Problem, run.Replicated)
	}
	if code := openWhole(t, "29d296cd-passing.trace").Code; len(code.Errors) == 0 || len(code.Sets) == 0 {
		t.Errorf("the passing trace has the failed calls %v and the assignments %v", code.Errors, code.Sets)
	}
}

// A worker of da6ecf89 has written the traces of the race and of the failed start, so they still have the program's code.
func TestReleasedJournalsAndScenariosOpenWhole(t *testing.T) {
	if race := openWhole(t, "da6ecf89-race.trace"); race.Focus() == 0 {
		t.Errorf("the journal of the race has no focus: %+v", race.Code.Journal)
	}
	start := openWhole(t, "da6ecf89-start.trace").Code
	if !strings.Contains(start.Missing, "/etc/depot.yaml") || len(start.EOFs) != 1 {
		t.Errorf("the failed start has missed %q, and has the EOFs %+v", start.Missing, start.EOFs)
	}
	serial := openWhole(t, "da6ecf89-serial.trace")
	if len(serial.Problem.Rows) != 2 || serial.Scenario == nil {
		t.Errorf("the scenario is read as %+v, and its problem as %+v", serial.Scenario, serial.Problem)
	}
}

func packed(text string) []byte {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	io.WriteString(z, text)
	z.Close()
	return b.Bytes()
}

func unpack(t testing.TB, data []byte) string {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestLinesAsPeopleSaveThem(t *testing.T) {
	want := releasedRun("903b581")
	checkRun(t, "unpacked", []byte(unpack(t, released(t, "903b581.trace"))), want)
	want.Meta = Meta{}
	text := string(released(t, "903b581.jsonl"))
	var wide []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		wide = append(wide, byte(unit), byte(unit>>8))
	}
	for name, form := range map[string]string{
		"byte order mark": "\ufeff" + text,
		"CRLF":            strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          string(wide),
		"one line":        strings.ReplaceAll(text, "\n", " "),
		"array":           "[" + strings.ReplaceAll(strings.TrimSpace(text), "\n", ",\n") + "]",
		"indented":        strings.ReplaceAll(text, `,"`, ",\n  \""),
		"packed by hand":  string(packed(text)),
	} {
		checkRun(t, name, []byte(form), want)
	}
}

func TestLaterMembersAreKept(t *testing.T) {
	const text = `{"schema":1,"test":"TestX","host":{"cores":2}}` + "\n" +
		`{"number":0,"step":1,"at":0,"goroutine":1,"kind":"send","subject":"x","colour":[1]}` + "\n" +
		`{"number":1,"step":1,"at":0,"goroutine":1,"kind":"drop","subject":"x"}` + "\n"
	run, err := ReadOthers(bytes.NewReader(packed(text)))
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := run.WritePacked(&b); err != nil {
		t.Fatal(err)
	}
	if got := unpack(t, b.Bytes()); got != text {
		t.Errorf("written again:\n%swant:\n%s", got, text)
	}
}

func TestNewerTracesAreRefused(t *testing.T) {
	for name, data := range map[string][]byte{
		"columns": bytes.Replace(released(t, "aeab153.trace"), []byte("trace 1"), []byte("trace 2"), 1),
		"packed":  packed(`{"schema":2,"test":["of another type"]}` + "\nanything"),
		"lines":   append([]byte(`{"schema":2}`+"\n"), released(t, "903b581.jsonl")...),
		"event":   []byte(`{"schema":2,"number":0,"kind":"send"}`),
	} {
		if _, err := ReadOthers(bytes.NewReader(data)); !errors.Is(err, outside.ErrNewer) {
			t.Errorf("%s: got %v; want advice to upgrade", name, err)
		}
	}
}

func TestCutOffColumns(t *testing.T) {
	data := released(t, "aeab153.trace")
	for n := range data {
		if _, err := ReadOthers(bytes.NewReader(data[:n])); err == nil {
			t.Errorf("%d of %d bytes were read without an error", n, len(data))
		}
	}
}

const columnsLine = columnsMagic + "1\n"

// Each event has a copy of its subject, which the file holds once.
func TestSmallColumnsStaySmall(t *testing.T) {
	run := new(Run)
	for n := range uint64(1000) {
		run.Events = append(run.Events, Event{Number: n, Cause: None, Subject: strings.Repeat("x", 1000) + "/1"})
	}
	var b bytes.Buffer
	if err := run.Columns(&b); err != nil {
		t.Fatal(err)
	}
	// A file has no column of places. Spaces keep the length of the header.
	const places = `,{"name":"place","bytes":1000}`
	columns := strings.Replace(unpack(t, b.Bytes()), places, strings.Repeat(" ", len(places)), 1)
	file := columnsLine + string(packed(columns))
	checkRun(t, "within the limit", []byte(file), run)
	if _, err := read(strings.NewReader(file), 0); err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("%d bytes: %v", len(file), err)
	}
}

// Columns are refused, or give a run that can be written and read again.
func FuzzColumns(f *testing.F) {
	f.Add(unpack(f, released(f, "aeab153.trace")[len(columnsLine):]))
	f.Fuzz(func(t *testing.T, columns string) {
		run, err := readColumns(&unpacked{Reader: strings.NewReader(columns), file: new(counted), left: 1 << 20})
		if err != nil {
			return
		}
		var b bytes.Buffer
		if err := run.WritePacked(&b); err != nil {
			t.Fatal(err)
		}
		if again, err := ReadRun(&b); err != nil || len(again.Events) != len(run.Events) {
			t.Errorf("what was written can't be read: %v", err)
		}
	})
}
