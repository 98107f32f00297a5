package departure

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/report/explain/action"
	"github.com/terrella-go/terrella/internal/report/explain/scripted"
	"github.com/terrella-go/terrella/internal/world/trace"
)

// A command is sent to Redis by a goroutine, from a line that is named after its verb.
type command struct {
	goroutine   uint64
	text, reply string
}

func commands(all ...command) *action.History {
	s := scripted.New("api", "redis")
	for _, c := range all {
		first, words := uint64(len(s.Events)), strings.Fields(c.text)
		s.Redis("api", c.reply, words...).Failed = strings.HasPrefix(c.reply, "NOSCRIPT")
		s.Events[first].Goroutine = c.goroutine
		s.Attachments = append(s.Attachments, trace.Attachment{
			Event: first, Key: trace.AttachedPath, Data: []byte(words[0] + ".go:1"),
		})
	}
	s.Scenario = new(trace.Scenario)
	s.Problem.Rows = []trace.RowDifference{{Server: "redis", Table: "cart:*"}}
	return action.Of(s.Done())
}

func TestRaceIsOfOneKey(t *testing.T) {
	serial := commands(
		command{1, "GET cart:7", "1"}, command{1, "INCR rate:7", "1"}, command{1, "SET cart:7 2", "OK"},
		command{2, "GET cart:7", "2"}, command{2, "INCR rate:7", "2"}, command{2, "SET cart:7 3", "OK"},
	)
	d := Of(commands(
		command{1, "GET cart:7", "1"},
		command{2, "GET cart:7", "1"}, command{2, "INCR rate:7", "1"}, command{2, "SET cart:7 2", "OK"},
		command{1, "INCR rate:7", "2"}, command{1, "SET cart:7 2", "OK"},
	), serial, false)
	if d.Read == nil || d.Read.Text != "GET cart:7" || d.Overtaking.Text != "SET cart:7 2" || d.Late.Verb != "SET" {
		t.Errorf("the departure is %+v; want the read and both writes of the cart", d.Cited())
	}
}

func TestScriptThatIsSentAfterAllHasNotFailed(t *testing.T) {
	byHash := command{1, "EVALSHA f00d 1 cart:7", "NOSCRIPT No matching script"}
	if d := Of(commands(byHash, command{1, "EVAL script 1 cart:7", "1"}), nil, true); len(d.Steps) != 1 {
		t.Errorf("there are %d steps; want only the one that has worked", len(d.Steps))
	}
	d := Of(commands(byHash, command{2, "EVAL script 1 cart:8", "1"}), nil, true)
	if len(d.Steps) != 2 || !d.Steps[0].Failed() {
		t.Errorf("there are %d steps; want also the one that nobody has tried again", len(d.Steps))
	}
}
