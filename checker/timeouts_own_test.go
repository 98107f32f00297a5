package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// A move is a transfer between two accounts, or a read of all balances if its amount is 0.
type move struct{ from, to, amount int }

type balances [5]int

// A receipt is the answer to a move.
type receipt struct {
	balances balances
	refused  bool
}

// ownBank returns a bank of which the checker knows nothing. Each account begins with 100.
func ownBank(accounts int, refuses bool) Model[balances, move, receipt] {
	var initial balances
	for i := range accounts {
		initial[i] = 100
	}
	name := fmt.Sprintf("bank of %d accounts", accounts)
	if refuses {
		name += " without overdrafts"
	}
	return transfers(name, initial, refuses)
}

func transfers(name string, initial balances, refuses bool) Model[balances, move, receipt] {
	return Sequential(name, initial, func(s balances, m move) (balances, receipt) {
		if m.amount == 0 {
			return s, receipt{balances: s}
		}
		if refuses && s[m.from] < m.amount {
			return s, receipt{refused: true}
		}
		s[m.from] -= m.amount
		s[m.to] += m.amount
		return s, receipt{}
	})
}

var bankOfMaps = Sequential("bank of maps", map[int]int{0: 100, 1: 100, 2: 100},
	func(s map[int]int, m move) (map[int]int, receipt) {
		if m.amount == 0 {
			return s, receipt{balances: balances{s[0], s[1], s[2]}}
		}
		s = maps.Clone(s)
		s[m.from] -= m.amount
		s[m.to] += m.amount
		return s, receipt{}
	})

// warehouse has the places free, reserved and sold.
var warehouse = transfers("warehouse", balances{100}, true)

func moves(accounts, maxAmount int) func(*prng.Stream, int) move {
	return func(r *prng.Stream, _ int) move {
		if r.Chance(1, 2) {
			return move{}
		}
		from := r.IntN(accounts)
		return move{from, (from + 1 + r.IntN(accounts-1)) % accounts, 1 + r.IntN(maxAmount)}
	}
}

// orders returns the inputs of a warehouse: it reserves, cancels, sells and counts.
func orders(maxAmount int) func(*prng.Stream, int) move {
	const free, reserved, sold = 0, 1, 2
	ways := [][2]int{{free, reserved}, {free, reserved}, {reserved, free}, {reserved, sold}}
	return func(r *prng.Stream, _ int) move {
		if r.Chance(1, 2) {
			return move{}
		}
		way := ways[r.IntN(len(ways))]
		return move{way[0], way[1], 1 + r.IntN(maxAmount)}
	}
}

// fiftyTimeouts returns a correct history of about 250 operations, in which about fifty transfers time out.
func fiftyTimeouts[S any](
	m Model[S, move, receipt], input func(*prng.Stream, int) move, clients int,
) []Operation[move, receipt] {
	w := weather{ops: 300, clients: clients, timeouts: 100, burst: 1, effective: 2}
	return slices.DeleteFunc(stormy(m, input, w, prng.Seed(1).Stream()), func(o Operation[move, receipt]) bool {
		return o.Outcome == OutcomeUnknown && o.In.amount == 0
	})
}

// withWrongTotal returns a copy of ops in which the last read up to index at finds too much, and that read.
func withWrongTotal(ops []Operation[move, receipt], at int) ([]Operation[move, receipt], Operation[move, receipt]) {
	ops = slices.Clone(ops)
	for ops[at].In.amount != 0 {
		at--
	}
	ops[at].Out.balances[0] += 7
	return ops, ops[at]
}

func findsWrongTotals[S any](t *testing.T, m Model[S, move, receipt], input func(*prng.Stream, int) move, clients int) {
	t.Run(fmt.Sprintf("%s, concurrency %d", m.Name, clients), func(t *testing.T) {
		t.Parallel()
		ops := fiftyTimeouts(m, input, clients)
		if r := Check(m, ops, Config{}); r.Verdict != Ok {
			t.Errorf("a correct history is %s", r)
		}
		places := []int{len(ops) / 6, len(ops) / 2, len(ops) - 5}
		if testing.Short() {
			places = places[:2] // the last takes seconds
		}
		for _, at := range places {
			wrong, read := withWrongTotal(ops, at)
			e := Explain(Check(m, wrong, Config{}))
			if e.Verdict != Illegal || !strings.Contains(e.Summary, describeOperation(read.In, &read.Out)) {
				t.Errorf("with a wrong total in #%d: %s", read.ID, e.Summary)
			}
		}
	})
}

func TestTimeoutsHideNoWrongTotal(t *testing.T) {
	findsWrongTotals(t, ownBank(3, false), moves(3, 20), 1)
	findsWrongTotals(t, ownBank(3, true), moves(3, 20), 3)
	findsWrongTotals(t, bankOfMaps, moves(3, 5), 3)
	findsWrongTotals(t, warehouse, orders(5), 3)
}

func TestUnknownNamesTheUnexplainedOperation(t *testing.T) {
	m := ownBank(5, false)
	ops := fiftyTimeouts(m, moves(5, 100), 1)
	wrong, read := withWrongTotal(ops, len(ops)-5)
	r := Check(m, wrong, Config{Steps: 1_000_000})
	want := fmt.Sprintf("no order found so far explains #%d %s\n", read.ID, describeOperation(read.In, &read.Out))
	if r.Verdict != Unknown || !strings.Contains(r.String(), want) {
		t.Errorf("want %q in\n%s", want, r)
	}
}
