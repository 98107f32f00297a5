package serial

import (
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
)

func TestBlockedRetry(t *testing.T) {
	conflict := Response{Outcome: Conflict, Status: 409, Text: "409"}
	retried, untouched := two("buy", plan.Retry, "buy"), data{stock(10)}
	soldOut := programOf(post("buy", func(s *shop, _ string) Response {
		if s.inStock() == 0 {
			return conflict
		}
		s.replace(stockPrefix, stock(0))
		return success200
	}))
	for name, c := range map[string]struct {
		verdictRow
		want bool
	}{
		"no effect":         {verdictRow{steps: retried, responses: got(error500, conflict), end: untouched}, true},
		"it has its effect": {verdictRow{steps: retried, responses: got(error500, conflict), end: boughtOnce}, false},
		"wrong data":        {verdictRow{steps: retried, responses: got(error500, conflict), end: lacksMail}, false},
		"two errors":        {verdictRow{steps: retried, responses: got(error500, error500), end: untouched}, false},
		"no retry":          {verdictRow{steps: alone("buy"), responses: got(conflict), end: untouched}, false},
		"a race": {verdictRow{
			steps: two("buy", plan.Overtaking, "buy"), responses: got(error500, conflict), end: untouched,
		}, false},
		"the final request has taken the last one": {verdictRow{
			program: soldOut, steps: retried, responses: got(error500, conflict), end: data{stock(0)},
			more: withFinal(success200),
		}, false},
	} {
		s, h := c.history(t)
		if blocked := complete(s.Blocked(h)); (blocked != nil) != c.want {
			t.Errorf("%s: the blocked call is %v; want one: %t", name, blocked, c.want)
		}
	}
}
