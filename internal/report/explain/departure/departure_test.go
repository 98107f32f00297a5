package departure

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A statement is sent by a goroutine from a line of a handler, through a wrapper.
type statement struct {
	goroutine          uint64
	line, verb, result string
}

func history(statements ...statement) *action.History {
	s := scripted.New("api", "db")
	open := make(map[uint64]int) // the transaction of each goroutine
	for i, st := range statements {
		if st.verb == "BEGIN" {
			open[st.goroutine] = i + 1
		}
		s.Transaction = open[st.goroutine]
		first := uint64(len(s.Events))
		s.SQL("api", st.verb, st.verb, st.result).Failed = st.result == "error"
		s.Events[first].Goroutine = st.goroutine
		path := []byte("exec.go:9\n" + st.line + "\nroutes.go:3")
		s.Attachments = append(s.Attachments, trace.Attachment{Event: first, Key: trace.AttachedPath, Data: path})
	}
	s.Scenario = new(trace.Scenario)
	s.Problem.Rows = []trace.RowDifference{{Server: "db", Table: "stock"}}
	return action.Of(s.Done())
}

func read(goroutine uint64, result string) statement {
	return statement{goroutine, "api.go:1", "SELECT stock", result}
}

func insert(goroutine uint64) statement {
	return statement{goroutine, "api.go:2", "INSERT INTO orders", "1 row"}
}

func update(goroutine uint64, result string) statement {
	return statement{goroutine, "api.go:3", "UPDATE stock SET n = 1", result}
}

func TestRace(t *testing.T) {
	serial := history(read(1, "n=5"), update(1, "1 row"), read(2, "n=4"), update(2, "1 row"))
	d := Of(history(read(1, "n=5"), read(2, "n=5"), update(2, "1 row"), update(1, "1 row")), serial, false)
	if d.Read == nil || d.Read.Goroutine != 1 || d.Overtaking.Goroutine != 2 || d.Instead.result() != "1 row n=4" {
		t.Fatalf("the departure is %+v", d)
	}
	if d.Line() != "api.go:1" || d.Overtaking.Line != "api.go:3" {
		t.Errorf("it cites %s and %s; want the lines of the handler", d.Line(), d.Overtaking.Line)
	}
	if d := Of(serial, serial, false); len(d.Cited()) > 0 {
		t.Errorf("requests that take turns have the departure %+v", d)
	}
}

func TestRaceIsOfTheLastStaleRead(t *testing.T) {
	request := func(goroutine uint64, result string) []statement {
		return []statement{{goroutine, "login.go:1", "SELECT stock", result}, read(goroutine, result)}
	}
	first, second := []statement{update(1, "1 row")}, []statement{update(2, "1 row")}
	serial := history(slices.Concat(request(1, "n=5"), first, request(2, "n=4"), second)...)
	d := Of(history(slices.Concat(request(1, "n=5"), request(2, "n=5"), second, first)...), serial, false)
	if d.Line() != "api.go:1" {
		t.Errorf("it cites %q; want the handler's read, and not the earlier one", d.Line())
	}
}

func TestRaceWhoseFirstCommitIsAnsweredLast(t *testing.T) {
	var all []statement
	for _, goroutine := range []uint64{1, 2} {
		all = append(all, statement{goroutine, "api.go:0", "BEGIN", "BEGIN"}, read(goroutine, "n=5"))
	}
	for _, goroutine := range []uint64{1, 2} {
		all = append(all, update(goroutine, "1 row"), statement{goroutine, "api.go:5", "COMMIT", "COMMIT"})
	}
	h := history(all...)
	firstResponse := slices.IndexFunc(h.Actions, func(a *action.Action) bool { return a.Verb == "COMMIT" }) + 1
	h.Actions[firstResponse].At += time.Second
	if d := Of(h, nil, false); d.Read == nil || d.Read.Goroutine != 2 {
		t.Errorf("the departure is %+v; want the read of goroutine 2, which has committed last", d)
	}
}

func TestRaceOfSubquery(t *testing.T) {
	inTransaction := func(goroutine uint64) []statement {
		return []statement{
			{goroutine, "api.go:1", "BEGIN", "BEGIN"}, read(goroutine, "n=5"), insert(goroutine),
			{goroutine, "api.go:4", "UPDATE stock SET n = (SELECT count(*) FROM orders)", "1 row"},
		}
	}
	commit := func(goroutine uint64) statement { return statement{goroutine, "api.go:5", "COMMIT", "COMMIT"} }
	all := slices.Concat(inTransaction(1), inTransaction(2), []statement{commit(1), commit(2)})
	d := Of(history(all...), nil, false)
	if d.Read == nil || d.Read != d.Late || d.Line() != "api.go:4" || d.Overtaking.Line != "api.go:2" {
		t.Errorf("the departure is %+v; want the UPDATE, which has missed the other INSERT", d)
	}
}

func TestMissingWrite(t *testing.T) {
	whole := history(read(1, "n=5"), insert(1), update(1, "1 row"))
	d := Of(history(read(1, "n=5"), insert(1), update(1, "error")), whole, true)
	if len(d.Missing) != 1 || d.Last.Line != "api.go:2" || d.Attempt.Line != "api.go:3" || d.Extra != nil {
		t.Errorf("the departure is %+v", d)
	}
	if d := Of(history(read(1, "n=5")), whole, true); len(d.Missing) != 2 || d.Last != nil || d.Attempt != nil {
		t.Errorf("without any write, the departure is %+v", d)
	}
	if d := Of(history(read(1, "n=5"), update(1, "1 row")), whole, true); d.Missing != nil {
		t.Errorf("a write to data that does not differ is blamed: %+v", d)
	}
}

func TestRepeatedWrite(t *testing.T) {
	once := history(insert(1), update(1, "1 row"))
	d := Of(history(insert(1), update(1, "1 row"), update(1, "1 row")), once, true)
	if d.Extra == nil || d.Original == nil || d.Missing != nil {
		t.Errorf("the departure is %+v", d)
	}
	if d := Of(history(insert(1), update(1, "error"), update(1, "1 row")), once, true); d.Extra != nil {
		t.Errorf("a write that has failed counts: %+v", d)
	}
}

// polling returns a run that pushes a job some times, and then polls Redis by a script once a second.
func polling(pushes, polls int) *action.History {
	s := scripted.New("api", "redis")
	send := func(line, reply string, words ...string) {
		s.Now += time.Second
		path := trace.Attachment{Event: uint64(len(s.Events)), Key: trace.AttachedPath, Data: []byte(line)}
		s.Attachments = append(s.Attachments, path)
		s.Redis("api", reply, words...)
	}
	for range pushes {
		send("queue.go:1", "1", "LPUSH", "jobs", "mail")
	}
	for range polls {
		send("timer.go:1", "0", "EVALSHA", "faec", "1", "timers")
	}
	s.Scenario = new(trace.Scenario)
	s.Problem.Rows = []trace.RowDifference{{Server: "redis", Table: "jobs"}}
	return action.Of(s.Done())
}

func TestIdlePollIsNoWrite(t *testing.T) {
	for _, c := range []struct {
		name           string
		pushes, polls  int
		extra, missing string
	}{
		{name: "the run lasts longer", pushes: 1, polls: 9},
		{name: "the run ends sooner", pushes: 1, polls: 5},
		{name: "a push is lost", pushes: 0, polls: 9, missing: "queue.go:1"},
		{name: "a push is repeated", pushes: 2, polls: 9, extra: "queue.go:1"},
		{name: "a push is repeated for good", pushes: 8, polls: 9, extra: "queue.go:1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := Of(polling(c.pushes, c.polls), polling(1, 7), true)
			var extra, missing string
			if d.Extra != nil {
				extra = d.Extra.Line
			}
			if d.Missing != nil {
				missing = d.Missing[0].Line
			}
			if extra != c.extra || missing != c.missing {
				t.Errorf("%q is extra, and %q is missing; want %q and %q", extra, missing, c.extra, c.missing)
			}
		})
	}
}
