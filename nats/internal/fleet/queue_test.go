package fleet

import (
	"encoding/json"
	"errors"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/migrate"
	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/search/campaign"
	"github.com/terrella-go/terrella/internal/search/worker"
)

var target = campaign.Target{Package: "example/a", Test: "TestA", Call: 1}

// begin starts a server and a campaign of some worlds.
func begin(t *testing.T, runs uint64, lease time.Duration) (f *Fleet, another func() *Fleet) {
	t.Helper()
	s, err := StartServer(t.TempDir(), 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	another = func() *Fleet {
		f, err := Open(t.Context(), Config{URL: s.URL(), Name: "test", Runs: runs, Lease: lease})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(f.Close)
		return f
	}
	return another(), another
}

func answersOf(c *campaign.Chunk, n uint64) []worker.Answer {
	answers := make([]worker.Answer, n)
	for i := range answers {
		number := c.First + uint64(i)*c.Stride
		answers[i] = worker.Answer{Number: number, Outcome: results.Outcome{Seed: plan.Number(number)}}
	}
	return answers
}

// leased leases a chunk, and waits while others have what there is.
func leased(t *testing.T, f *Fleet) *campaign.Chunk {
	t.Helper()
	for {
		c, err := f.Lease(t.Context(), target, 4)
		if err != nil {
			t.Fatal(err)
		}
		if c != nil {
			return c
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// A worker that is silent for too long loses its chunk, and what it says then does not count.
func TestLostLease(t *testing.T) {
	slow, another := begin(t, 1, 500*time.Millisecond)
	c := leased(t, slow)
	slow.mu.Lock()
	slow.held[c.ID].stop() // it hangs: no more signs of life
	slow.mu.Unlock()
	quick := another()
	again := leased(t, quick)
	if again.First != c.First || again.Count != c.Count {
		t.Fatalf("leased %+v and then %+v", c, again)
	}
	if counted, err := quick.Settle(t.Context(), again, answersOf(again, again.Count), false); err != nil || !counted {
		t.Errorf("the second lease: counted is %v, %v", counted, err)
	}
	if counted, err := slow.Settle(t.Context(), c, answersOf(c, c.Count), false); err != nil || counted {
		t.Errorf("the lost lease: counted is %v, %v", counted, err)
	}
	if _, err := quick.Lease(t.Context(), target, 4); !errors.Is(err, campaign.ErrDrained) {
		t.Errorf("after the last world: %v, want that the queue is drained", err)
	}
}

// A chunk that goes on being run for longer than its lease stays with its worker.
func TestLeaseIsKept(t *testing.T) {
	slow, another := begin(t, 1, 400*time.Millisecond)
	c := leased(t, slow)
	other := another()
	for range 20 { // 2 s, five times the lease
		time.Sleep(100 * time.Millisecond)
		if got, err := other.Lease(t.Context(), target, 4); got != nil || err != nil {
			t.Fatalf("leased %+v, %v while another had it", got, err)
		}
	}
	if counted, err := slow.Settle(t.Context(), c, answersOf(c, 1), false); err != nil || !counted {
		t.Errorf("counted is %v, %v", counted, err)
	}
}

// Whoever is gone in the middle of things leaves nothing undone: after a record the rest of its
// chunk comes, after a state what was to be filled in.
func TestHalfDone(t *testing.T) {
	f, another := begin(t, 40, time.Minute)
	s := state{Target: target, Next: 40, Filling: []campaign.Chunk{{Target: target, Stride: 1, Count: 20}, {Target: target, First: 20, Stride: 1, Count: 20}}}
	data, err := json.Marshal(&s)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.results.Create(t.Context(), "target."+keyOf(target), data); err != nil {
		t.Fatal(err)
	}
	// One of the two was put in; and one was done in part, and not taken out.
	for i := range s.Filling {
		if err := f.publish(t.Context(), &s.Filling[i]); err != nil {
			t.Fatal(err)
		}
	}
	if data, err = json.Marshal(&record{Owner: "gone", Stride: 1, Answers: 5}); err != nil {
		t.Fatal(err)
	}
	if _, err := f.results.Create(t.Context(), "done."+idOf(&s.Filling[0]), data); err != nil {
		t.Fatal(err)
	}
	g := another()
	for {
		c, err := g.Lease(t.Context(), target, 4)
		if errors.Is(err, campaign.ErrDrained) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if c == nil { // the server is not done with the last one
			time.Sleep(10 * time.Millisecond)
			continue
		}
		if counted, err := g.Settle(t.Context(), c, answersOf(c, c.Count), false); err != nil || !counted {
			t.Fatalf("%+v: counted is %v, %v", c, counted, err)
		}
	}
	totals, err := g.Totals(t.Context())
	if err != nil || len(totals) != 1 || totals[0] != (Total{Target: target, Worlds: 40}) {
		t.Errorf("%+v, %v", totals, err)
	}
}

// Totals finds worlds that were counted twice.
func TestTwice(t *testing.T) {
	f, _ := begin(t, 40, time.Minute)
	for _, r := range []record{{First: 0, Stride: 1, Answers: 5}, {First: 3, Stride: 1, Answers: 4}} {
		data, err := json.Marshal(&r)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.results.Create(t.Context(), "done."+idOf(&campaign.Chunk{Target: target, First: r.First}), data); err != nil {
			t.Fatal(err)
		}
	}
	totals, err := f.Totals(t.Context())
	if err != nil || len(totals) != 1 || totals[0].Twice != 2 || totals[0].Worlds != 9 {
		t.Errorf("%+v, %v; want 9 worlds, of which 2 twice", totals, err)
	}
}

func TestJoin(t *testing.T) {
	f, another := begin(t, 40, time.Minute)
	if g := another(); g.Campaign() != f.Campaign() || f.Campaign().Runs != 40 {
		t.Errorf("%+v and %+v are the same campaign", f.Campaign(), g.Campaign())
	}
	seed := f.Campaign().Seed + 1
	for _, c := range []Config{{Name: "test", Seed: &seed}, {Name: "test", Runs: 41}} {
		c.URL = f.config.URL
		if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "the campaign test has seed") {
			t.Errorf("%+v: %v", c, err)
		}
	}
	if _, err := Open(t.Context(), Config{URL: f.config.URL, Name: "a.b"}); err == nil || !strings.Contains(err.Error(), "no name") {
		t.Errorf("a name with a dot: %v", err)
	}
	if _, err := Open(t.Context(), Config{URL: "nats://127.0.0.1:1", Name: "test", Patience: 300 * time.Millisecond}); err == nil || !strings.Contains(err.Error(), "has not answered for") {
		t.Errorf("no server: %v", err)
	}
}

// failureFile returns a failure file as a campaign shares it.
func failureFile(t *testing.T, test string) []byte {
	t.Helper()
	file := &plan.File{Test: test, Property: "one value"}
	data, err := file.Encode()
	if err == nil {
		_, err = migrate.DecodeFailure(data)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Others choose neither where a file is written nor what is in it: failure files alone are fetched, under
// names that follow from them.
func TestShare(t *testing.T) {
	f, another := begin(t, 1, time.Minute)
	files, err := f.js.ObjectStore(t.Context(), "test-files")
	if err != nil {
		t.Fatal(err)
	}
	good := string(failureFile(t, "TestA"))
	for name, data := range map[string]string{
		"bucket/failure-1.json": good, "../outside": string(failureFile(t, "TestB")), "": good,
		".git/config": "[core]\n\tfsmonitor = touch x\n", "bucket/other.json": "{}", "go.mod": "module x", "huge": strings.Repeat("[", 1<<20),
	} {
		if _, err := files.PutBytes(t.Context(), name, []byte(data)); err != nil && name != "" {
			t.Fatal(err)
		}
	}
	for subject, data := range map[string]string{"x": "garbage", "zzz": "garbage"} { // the last of all, too
		if _, err := f.js.Publish(t.Context(), "$O.test-files.M."+subject, []byte(data)); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	g := another()
	var notes []string
	g.config.Note = func(text string) { notes = append(notes, text) }
	names, err := g.Fetch(t.Context(), filepath.Join(dir, "in"))
	if err != nil || len(names) != 2 {
		t.Fatalf("%v, %v", names, err)
	}
	for _, name := range names {
		if ok, _ := path.Match("????????/failure-????????????????.json", name); !ok {
			t.Errorf("a file is named %s", name)
		}
		if file, err := migrate.ReadFailure(filepath.Join(dir, "in", name)); err != nil || file.Property != "one value" {
			t.Errorf("%+v, %v", file, err)
		}
	}
	for folder, want := range map[string]int{dir: 1, filepath.Join(dir, "in"): 2} {
		if there, err := os.ReadDir(folder); err != nil || len(there) != want {
			t.Errorf("%v, %v are in %s", there, err, folder)
		}
	}
	if said := strings.Join(notes, "\n"); len(notes) != 6 || !strings.Contains(said, ".git/config was shared, and is left where it is") {
		t.Errorf("it is said of what was left:\n%s", said)
	}
}

// What can't be read costs itself, and nothing else, wherever it is.
func TestGarbage(t *testing.T) {
	f, another := begin(t, 40, time.Minute)
	key := keyOf(target)
	publish := func(subject string, data any) {
		t.Helper()
		text, ok := data.(string)
		if !ok {
			encoded, err := json.Marshal(data)
			if err != nil {
				t.Fatal(err)
			}
			text = string(encoded)
		}
		if _, err := f.js.Publish(t.Context(), subject, []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	other := target
	other.Test = "TestOther"
	for _, data := range []any{
		"garbage", "", `{"target":`, campaign.Chunk{Target: other, Stride: 1, Count: 1}, campaign.Chunk{Target: target, Stride: 1, Count: 1 << 60},
		campaign.Chunk{Target: target, First: 40, Stride: 1, Count: 1}, campaign.Chunk{Target: target, Stride: 1}, campaign.Chunk{Target: target, Count: 4},
		campaign.Chunk{Target: target, First: 1<<64 - 1, Stride: 1, Count: 40}, campaign.Chunk{Target: target, Stride: 1, Count: 1, Deaths: -1},
	} {
		publish(f.subject(key), data)
	}
	publish("$KV.test-results.target."+key, "garbage")
	publish("$KV.test-results.done."+idOf(&campaign.Chunk{Target: target}), "garbage")
	publish("$KV.test-results.done.x.1.1", record{Stride: 1, Answers: 1 << 60})
	publish("$KV.test-results.target.x", state{Target: target})
	publish("$KV.test-findings.x.1", "garbage")
	g := another()
	notes := 0
	g.config.Note = func(string) { notes++ }
	for {
		c, err := g.Lease(t.Context(), target, 4)
		if errors.Is(err, campaign.ErrDrained) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if c == nil { // the server is not done with the last one
			time.Sleep(10 * time.Millisecond)
			continue
		}
		answers := answersOf(c, c.Count)
		answers[0].Divergence = "yes"
		if counted, err := g.Settle(t.Context(), c, answers, false); err != nil || !counted {
			t.Fatalf("%+v: counted is %v, %v", c, counted, err)
		}
	}
	if notes != 12 {
		t.Errorf("%d things were said; want one of each of 10 messages, of the state and of a record", notes)
	}
	totals, err := g.Totals(t.Context())
	if err != nil || len(totals) != 1 || totals[0].Target != target || totals[0].Worlds != 40 || totals[0].Twice != 0 {
		t.Errorf("%+v, %v", totals, err)
	}
	failures, err := g.Failures(t.Context())
	if err != nil || uint64(len(failures)) != totals[0].Failed {
		t.Errorf("%d failures, %v; want %d", len(failures), err, totals[0].Failed)
	}
	if notes != 15 {
		t.Errorf("%d things were said in the end; want one more of a record, of a state and of a failure", notes)
	}
}

// Who looks at a campaign does not begin it.
func TestLookingWritesNothing(t *testing.T) {
	f, _ := begin(t, 40, time.Minute)
	c := Config{URL: f.config.URL, Name: "night-2", Join: true}
	if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "there is no campaign night-2") {
		t.Errorf("%v", err)
	}
	for name := range f.js.StreamNames(t.Context()).Name() {
		if strings.Contains(name, "night-2") {
			t.Errorf("%s was made", name)
		}
	}
	c.Name = "test"
	g, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer g.Close()
	if g.Campaign() != f.Campaign() {
		t.Errorf("%+v; want %+v", g.Campaign(), f.Campaign())
	}
}
