package serial

import (
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
)

const clientsInBurst = 12

func judgeBurst(r route, accepted int) Verdict {
	s := programOf(r).spec()
	steps := []plan.Step{{Request: r.Name, Copies: clientsInBurst}}
	h := History{Scenario: complete(s.Resolve(plan.Scenario{Steps: steps}))}
	for client := range clientsInBurst {
		c := Call{Input: Input{Use: InBurst + Use(client)}, Response: refusal422}
		if client < accepted {
			c.Response = success200
		}
		h.Calls = append(h.Calls, c)
	}
	return complete(s.JudgeBurst(h))
}

func TestBurstMustNotExceedALimit(t *testing.T) {
	// limited accepts as many requests as limit returns.
	limited := func(limit func(*shop) int) route {
		return post("join", func(s *shop, value string) Response {
			if seats := len(s.data) - 1; seats >= limit(s) {
				return refusal422
			}
			s.add("seats: name=" + value)
			return success200
		})
	}
	for _, row := range []struct {
		name     string
		route    route
		accepted int
		fails    bool
	}{
		{"the stock is enough for five purchases", buy, 5, false},
		{"a sixth purchase oversells it", buy, 6, true},
		{"a limit of two counts", limited(func(*shop) int { return 2 }), 3, true},
		{"a limit of one is left to the race of two requests", limited(func(*shop) int { return 1 }), 3, false},
		{"a rate limit is none", limited(func(s *shop) int { return 3 + int(s.age/time.Second) }), 6, false},
		{"a limit that depends on the seed is none", limited(func(s *shop) int { return 3 + s.script.Variation }), 6, false},
	} {
		t.Run(row.name, func(t *testing.T) {
			var want []found
			if row.fails {
				outcome := results.ResponseTable + row.route.Route + "." + outcomeColumn
				want = []found{{results.NoSerialOrder, plan.SawAccepted, outcome}}
			}
			if got := foundIn(judgeBurst(row.route, row.accepted)); !slices.Equal(got, want) {
				t.Errorf("it finds %q; want %q", got, want)
			}
		})
	}
}

func TestBurstThatWaitsForItselfIsStuck(t *testing.T) {
	calls := func(count int, r Response, seconds time.Duration) []Call {
		r.Sent, r.Done = epoch, epoch.Add(seconds*time.Second)
		return slices.Repeat([]Call{{Response: r}}, count)
	}
	for _, row := range []struct {
		name  string
		burst [][]Call
		alone time.Duration
		want  int
	}{
		{"most calls fail after a long silence", [][]Call{calls(2, success200, 1), calls(8, error500, 30)}, 0, 8},
		{"only half of them do", [][]Call{calls(5, success200, 1), calls(5, error500, 30)}, 0, 0},
		{"a slow program keeps responding", [][]Call{calls(2, success200, 29), calls(8, error500, 30)}, 0, 0},
		{"a program that sheds load fails at once", [][]Call{calls(10, error500, 0)}, 0, 0},
		{"slow calls may share a processor", [][]Call{calls(10, error500, 30)}, time.Second, 0},
	} {
		t.Run(row.name, func(t *testing.T) {
			if got := len(Stuck(slices.Concat(row.burst...), row.alone)); got != row.want {
				t.Errorf("%d calls are stuck; want %d", got, row.want)
			}
		})
	}
}
