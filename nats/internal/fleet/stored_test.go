package fleet

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

// Failures and files arrive whole, whatever the server's max_payload is.
func TestLargerThanMaxPayload(t *testing.T) {
	for _, maxPayload := range []int32{1 << 20, 8 << 10} {
		url := startServer(t, &server.Options{JetStream: true, StoreDir: t.TempDir(), MaxPayload: maxPayload})
		var notes []string
		note := func(text string) { notes = append(notes, text) }
		f, err := Open(t.Context(), Config{URL: url, Name: "test", Runs: 1, Note: note})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		text := strings.Repeat("\x00", int(maxPayload)/3) // JSON takes six bytes for each
		c := leased(t, f)
		answers := answersOf(c, 1)
		answers[0].Failure = &results.Failure{Property: "one value", Message: text}
		if counted, err := f.Settle(t.Context(), c, answers, false); err != nil || !counted {
			t.Fatalf("counted is %v, %v", counted, err)
		}
		failures, err := f.Failures(t.Context())
		if err != nil || len(failures) != 1 || !reflect.DeepEqual(failures[0].Answer.Failure, answers[0].Failure) {
			t.Fatalf("%d failures, %v; want the one that was settled, whole", len(failures), err)
		}

		file, err := (&plan.File{Test: "TestA", Message: text}).Encode()
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Share(t.Context(), "a/large.json", file); err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir()
		names, err := f.Fetch(t.Context(), dir)
		if err != nil || len(names) != 1 || len(notes) != 0 {
			t.Fatalf("fetched %q, %v, with the notes %q", names, err, notes)
		}
		if got, err := os.ReadFile(filepath.Join(dir, names[0])); err != nil || !bytes.Equal(got, file) {
			t.Errorf("fetched %d bytes, %v; want %d", len(got), err, len(file))
		}
		files, err := f.js.ObjectStore(t.Context(), "test-files")
		if err != nil {
			t.Fatal(err)
		}
		if got, err := files.GetBytes(t.Context(), "a/large.json"); err != nil || !bytes.Equal(got, file) {
			t.Errorf("the client of NATS reads %d bytes, %v; want %d", len(got), err, len(file))
		}

		// If the parts are lost, the seed is still reported, and the file is an error.
		stream, err := f.js.Stream(t.Context(), "OBJ_test-files")
		if err == nil {
			err = stream.Purge(t.Context(), jetstream.WithPurgeSubject("$O.test-files.C.>"))
		}
		if err != nil {
			t.Fatal(err)
		}
		failures, err = f.Failures(t.Context())
		if err != nil || len(failures) != 1 || failures[0].Answer.Failure.Property != "one value" || len(notes) != 1 {
			t.Errorf("%+v, %v, with the notes %q", failures, err, notes)
		}
		if names, err := f.Fetch(t.Context(), dir); err == nil || len(names) != 0 {
			t.Errorf("fetched %q, %v; want an error", names, err)
		}
	}
}

func put(t *testing.T, f *Fleet, subject, data string) {
	t.Helper()
	if _, err := f.js.Publish(t.Context(), subject, []byte(data)); err != nil {
		t.Fatal(err)
	}
}

// A listing that is interrupted goes on where it was, or is an error. It is never a silent part.
func TestListingIsCompleteOrFails(t *testing.T) {
	dir, port := t.TempDir(), freePort(t)
	s, err := StartServer(dir, port)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { s.Close() }()
	f, err := Open(t.Context(), Config{URL: s.URL(), Name: "test", CallTimeout: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	const records = 100
	for i := range records {
		if i == records/2 {
			put(t, f, "$KV.test-results.done.x.0.0", "garbage") // its note interrupts the listing
		}
		put(t, f, fmt.Sprintf("$KV.test-results.done.%s.%d.0", keyOf(target), i),
			fmt.Sprintf(`{"first":%d,"stride":1,"answers":1}`, i))
	}
	f.config.Note = func(string) {
		s.Close()
		if s, err = StartServer(dir, port); err != nil {
			t.Fatal(err)
		}
	}
	if totals, err := f.Totals(t.Context()); err != nil || len(totals) != 1 || totals[0].Worlds != records {
		t.Errorf("with a restart: %+v, %v; want %d worlds", totals, err, records)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f.config.Note = func(string) { cancel() }
	if totals, err := f.Totals(ctx); err == nil {
		t.Errorf("when the time is over: %+v, and no error", totals)
	}
	f.config.Note = func(string) { s.Close(); f.config.Patience = time.Millisecond }
	if totals, err := f.Totals(t.Context()); err == nil {
		t.Errorf("when the server is gone: %+v, and no error", totals)
	}
}

func TestServerWithoutJetStream(t *testing.T) {
	account := server.NewAccount("plain")
	for _, options := range []*server.Options{{}, {
		JetStream: true, StoreDir: t.TempDir(), Accounts: []*server.Account{account},
		Users: []*server.User{{Username: "u", Password: "p", Account: account}},
	}} {
		c := Config{URL: "nats://u:p@" + startServer(t, options), Name: "test", CallTimeout: 300 * time.Millisecond}
		if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "start the server with -js") {
			t.Errorf("JetStream on the server is %v: %v", options.JetStream, err)
		}
	}
}

// Each value states its version, and may have members that a later release adds.
func TestAddedMembers(t *testing.T) {
	f, another := begin(t, 32, time.Minute)
	c := leased(t, f)
	answers := answersOf(c, c.Count)
	answers[0].Divergence = "yes"
	if _, err := f.Settle(t.Context(), c, answers, false); err != nil {
		t.Fatal(err)
	}
	for _, stream := range []string{"test-work", "KV_test-results", "KV_test-findings"} {
		var all []*message
		err := f.scan(t.Context(), stream, ">", func(m *message) error {
			all = append(all, m)
			return nil
		})
		if err != nil || len(all) == 0 {
			t.Fatalf("%s has %d messages, %v", stream, len(all), err)
		}
		for _, m := range all {
			rest, ok := strings.CutPrefix(string(m.Data), `{"version":1,`)
			if !ok {
				t.Errorf("%s states no version: %s", m.Subject, m.Data)
			}
			put(t, f, m.Subject, `{"version":1,"later":{"a":[1]},`+rest)
		}
	}
	g := another()
	g.config.Note = func(text string) { t.Error(text) }
	for range 6 { // three chunks, and their copies
		leased(t, g)
	}
	totals, err := g.Totals(t.Context())
	if err != nil || len(totals) != 1 || totals[0] != (Total{Target: target, Worlds: c.Count, Failed: 1}) {
		t.Errorf("%+v, %v", totals, err)
	}
	if failures, err := g.Failures(t.Context()); err != nil || len(failures) != 1 {
		t.Errorf("%+v, %v", failures, err)
	}
}

// What a newer release has stored is refused, and stays as it is.
func TestNewerVersion(t *testing.T) {
	first, _ := begin(t, 32, time.Minute)
	const value = `{"version":2,"seed":"of another type"}`
	ctx, key := t.Context(), keyOf(target)
	lease := func(f *Fleet) error { _, err := f.Lease(ctx, target, 4); return err }
	totals := func(f *Fleet) error { _, err := f.Totals(ctx); return err }
	failures := func(f *Fleet) error { _, err := f.Failures(ctx); return err }
	join := func(f *Fleet) error { _, err := Open(ctx, f.config); return err }
	look := func(f *Fleet) error { f.config.Join = true; return join(f) }
	for i, test := range []struct {
		stream, subject string
		calls           []func(*Fleet) error
	}{
		{"KV_%s-results", "$KV.%s-results.campaign", []func(*Fleet) error{join, look}},
		{"KV_%s-results", "$KV.%s-results.target." + key, []func(*Fleet) error{lease, totals}},
		{"KV_%s-results", "$KV.%s-results.done." + key + ".0.0", []func(*Fleet) error{lease, totals}},
		{"KV_%s-findings", "$KV.%s-findings." + key + ".0", []func(*Fleet) error{failures}},
		{"%s-work", "terrella.%s." + key, []func(*Fleet) error{lease}},
	} {
		name := fmt.Sprint("campaign", i)
		f, err := Open(ctx, Config{URL: first.config.URL, Name: name})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		subject := fmt.Sprintf(test.subject, name)
		put(t, f, subject, value)
		for _, call := range test.calls {
			if err := call(f); err == nil || !strings.Contains(err.Error(), "upgrade") {
				t.Errorf("%s: %v; want to be told to upgrade", subject, err)
			}
		}
		m, err := f.read(ctx, fmt.Sprintf(test.stream, name), query{Last: subject})
		if m == nil || string(m.Data) != value {
			t.Errorf("%s holds %+v, %v", subject, m, err)
		}
	}
	for name, data := range map[string][]byte{"a": []byte(`{"schema":99}`), "b": failureFile(t, "TestA")} {
		if err := first.Share(ctx, name, data); err != nil {
			t.Fatal(err)
		}
	}
	names, err := first.Fetch(ctx, t.TempDir())
	if len(names) != 1 || err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("fetched %q, %v; want one file, and to be told to upgrade", names, err)
	}
}

// A key that somebody has removed by hand is written again.
func TestRemovedKey(t *testing.T) {
	f, _ := begin(t, 32, time.Minute)
	m := nats.NewMsg("$KV.test-results.target." + keyOf(target))
	m.Header.Set("KV-Operation", "DEL")
	if _, err := f.js.PublishMsg(t.Context(), m); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if c, err := f.Lease(ctx, target, 4); err != nil || c == nil || c.First != 0 {
		t.Errorf("%+v, %v", c, err)
	}
}
