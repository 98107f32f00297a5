package checker

import (
	"testing"

	"github.com/terrella-go/terrella/internal/base/prng"
)

func TestAgreeCounter(t *testing.T) {
	amounts := map[string]func(r *prng.Stream, n int) int{
		"ones":      one,
		"few":       func(r *prng.Stream, _ int) int { return r.IntN(4) },
		"all signs": func(r *prng.Stream, _ int) int { return r.IntN(7) - 3 },
		"different": func(_ *prng.Stream, n int) int { return 1 << n },
	}
	for name, amount := range amounts {
		agreeOp(t, renamed(Counter(), name), pick(amount, Add, Add, Read, Read, Read))
	}
}

// counterHistory is a counter under many clients, which is read when all have finished. If lose is
// set, an addition in the middle is lost.
func counterHistory(
	clients, n int, amount func(r *prng.Stream, client int) int, unknown, lose bool,
) []Operation[iop, ires] {
	r := prng.Seed(uint64(clients + n)).Stream()
	ops := make([]Operation[iop, ires], 0, n+1)
	open, effect := make([]int, clients), make([]bool, n)
	for i := range open {
		open[i] = -1
	}
	sum, clock := 0, uint64(0)
	for done := 0; done < n; {
		c := r.IntN(clients)
		clock++
		i := open[c]
		switch {
		case i < 0 && len(ops) < n:
			o := Operation[iop, ires]{ID: len(ops), Client: c, In: iop{Kind: Read}, Call: Stamp{Order: clock}}
			if r.Chance(3, 4) {
				o.In = iop{Kind: Add, Value: amount(r, c)}
			}
			open[c] = len(ops)
			ops = append(ops, o)
		case i < 0:
		case !effect[i]:
			effect[i] = true
			if ops[i].In.Kind == Read {
				ops[i].Out.Value = sum
			} else if lose && i > n/2 {
				lose = false
			} else {
				sum += ops[i].In.Value
			}
		default:
			ops[i].Return = Stamp{Order: clock}
			if unknown && ops[i].In.Kind == Add && r.Chance(1, 20) {
				ops[i].Outcome = OutcomeUnknown
			}
			open[c] = -1
			done++
		}
	}
	return append(ops, Operation[iop, ires]{ID: n, In: iop{Kind: Read}, Out: ires{Value: sum},
		Call: Stamp{Order: clock + 1}, Return: Stamp{Order: clock + 2}})
}

// TestManyClientsCount checks that many clients at a time need no exponential search.
func TestManyClientsCount(t *testing.T) {
	for name, amount := range map[string]func(r *prng.Stream, client int) int{
		"ones": one,
		"few":  func(r *prng.Stream, _ int) int { return 1 + r.IntN(5) },
	} {
		for _, clients := range []int{20, 100} {
			ops := counterHistory(clients, 2000, amount, false, false)
			if r := Check(Counter(), ops, Config{Steps: 1}); r.Verdict != Ok {
				t.Errorf("%s, %d clients: %s", name, clients, r)
			}
			ops = counterHistory(clients, 2000, amount, true, false)
			if r := Check(Counter(), ops, Config{Steps: 1}); r.Verdict != Ok {
				t.Errorf("%s, %d clients, unknown outcomes: %s", name, clients, r)
			}
			ops = counterHistory(clients, 2000, amount, false, true)
			if r := Check(Counter(), ops, Config{Steps: 1}); r.Verdict != Illegal {
				t.Errorf("%s, %d clients, a lost update: %s", name, clients, r)
			}
		}
	}
}

func TestAgreeGrowingSet(t *testing.T) {
	for name, value := range map[string]func(r *prng.Stream, n int) int{"unique values": unique, "few values": few} {
		m := renamed(GrowingSet[int](), name)
		rc := recipe[List[int], iop, []int]{
			model: m,
			in:    pick(value, Add, Add, Read, Read, Read),
			out: func(r *prng.Stream, in iop) []int {
				out := []int{}
				for v := range 5 {
					if in.Kind == Read && r.Chance(1, 2) {
						out = append(out, v)
					}
				}
				return out
			},
			right: answered(m),
		}
		rc.agree(t)
	}
}
