package checker

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/base/prng"
)

// naiveSequential tries every order that each session agrees with. Operations are listed by call.
func naiveSequential[S any](
	m Model[S, iop, ires], ops []Operation[iop, ires], done uint64, states map[any]S,
) bool {
	waits := func(i int) bool { return done>>i&1 == 0 && ops[i].Outcome == OutcomeOK }
	complete, blocked := true, map[int]bool{}
	for i := range ops {
		o := &ops[i]
		if done>>i&1 == 0 && o.Outcome != OutcomeFailed && !blocked[o.Client] {
			var key any
			if m.Key != nil {
				key = m.Key(o.In, o.known())
			}
			s, ok := states[key]
			if !ok {
				s = m.Init()
			}
			if states[key], ok = m.Step(s, o.In, o.known()); ok && naiveSequential(m, ops, done|1<<i, states) {
				return true
			}
			states[key] = s
		}
		if waits(i) {
			complete, blocked[o.Client] = false, true
		}
	}
	return complete
}

// naiveCausal judges a history of Register(0) by the words of the levels' documentation. It tries
// each choice of the writes of unknown outcome, and keeps the causes in a matrix.
func naiveCausal(level Level, all []Operation[iop, ires]) bool {
	for choice := range 1 << len(all) {
		var ops []Operation[iop, ires]
		possible := true
		for i, o := range all {
			chosen := choice>>i&1 == 1
			possible = possible && (!chosen || o.Outcome == OutcomeUnknown && o.In.Kind != Read)
			if chosen || o.Outcome == OutcomeOK && (o.In.Kind != CAS || o.Out.OK) {
				ops = append(ops, o)
			}
		}
		if possible && meetsCausal(level, ops) {
			return true
		}
	}
	return false
}

func meetsCausal(level Level, ops []Operation[iop, ires]) bool {
	n := len(ops)
	session := func(a, b int) bool {
		return a < b && ops[a].Client == ops[b].Client && ops[a].Outcome == OutcomeOK
	}
	from := slices.Repeat([]int{-1}, n)
	var causes [8][8]bool
	for b, o := range ops {
		if value := map[Kind]int{Read: o.Out.Value, CAS: o.In.Old}[o.In.Kind]; value != 0 {
			from[b] = slices.IndexFunc(ops, func(w Operation[iop, ires]) bool {
				return w.In.Kind != Read && w.In.Key == o.In.Key && w.In.Value == value
			})
			if from[b] < 0 {
				return false
			}
		}
		for a := range n {
			causes[a][b] = a == from[b] || session(a, b)
		}
	}
	for via := range n {
		for a := range n {
			for b := range n {
				causes[a][b] = causes[a][b] || causes[a][via] && causes[via][b]
			}
		}
	}
	for r := range n {
		if causes[r][r] {
			return false
		}
		for w := range n {
			if ops[r].In.Kind == Write || ops[w].In.Kind == Read || ops[r].In.Key != ops[w].In.Key ||
				from[r] >= 0 && !causes[from[r]][w] {
				continue // r does not miss w
			}
			obliged := map[Level]bool{CausalLevel: causes[w][r], ReadYourWrites: session(w, r)}
			for o := range n {
				if session(o, r) && from[o] >= 0 {
					obliged[MonotonicReads] = obliged[MonotonicReads] || from[o] == w
					obliged[MonotonicWrites] = obliged[MonotonicWrites] || session(w, from[o])
				}
			}
			obliged[SessionLevel] = obliged[ReadYourWrites] || obliged[MonotonicReads] ||
				obliged[MonotonicWrites]
			if obliged[level] {
				return false
			}
		}
	}
	return true
}

// sessions returns a history whose reads return any value of their key, mostly an earlier one.
func sessions(r *prng.Stream) []Operation[iop, ires] {
	ops := make([]Operation[iop, ires], 4+r.IntN(5))
	for i := range ops {
		ops[i] = at(uint64(2*i), uint64(2*i+1), named(r, pick(unique, Read, Read, Read, Write, Write, CAS)(r, i)),
			ires{OK: true})
		ops[i].ID, ops[i].Client = i, r.IntN(3)
		if r.Chance(1, 8) {
			ops[i].Outcome = OutcomeUnknown
		}
	}
	for i := range ops {
		values := []int{0}
		for j, w := range ops {
			if w.In.Kind != Read && w.In.Key == ops[i].In.Key && (j < i || j > i && r.Chance(1, 6)) {
				values = append(values, w.In.Value)
			}
		}
		ops[i].Out.Value = values[r.IntN(len(values))]
		ops[i].In.Old = ops[i].Out.Value
	}
	return ops
}

func TestAgreeCausalLevels(t *testing.T) {
	t.Parallel()
	rc := recipe[int, iop, ires]{model: Register(0)}
	levels := []Level{CausalLevel, SessionLevel, MonotonicReads, MonotonicWrites, ReadYourWrites}
	illegal := map[Level]int{}
	n := histories(t) / 2
	for i := range n {
		ops := sessions(prng.Seed(uint64(i)).Name("sessions").Stream())
		sequential := CheckLevel(SequentialLevel, rc.model, ops, Config{}).Verdict
		for _, level := range levels {
			r := CheckLevel(level, rc.model, ops, Config{})
			if r.Err != nil || (r.Verdict == Ok) != naiveCausal(level, ops) ||
				sequential == Ok && r.Verdict != Ok {
				t.Fatalf("history %d, %s: wrongly %s\n%s", i, level, r, rc.dump(ops))
			}
			if r.Verdict == Illegal {
				illegal[level]++
				if e := Explain(r); len(e.Suspects) == 0 || !strings.HasPrefix(e.Summary, "not "+string(level)) {
					t.Fatalf("history %d is explained as %s", i, e)
				}
			}
		}
	}
	for _, level := range levels {
		if illegal[level] < n/100 || illegal[level] > n-n/10 {
			t.Errorf("%d of %d histories break %s: too lopsided to show anything", illegal[level], n, level)
		}
	}
}

func sequentialAgrees[S any](t *testing.T, m Model[S, iop, ires], in inputs) {
	rc := recipe[S, iop, ires]{m, in, anyResult(4), answered(m), false}
	t.Run(m.Name, func(t *testing.T) {
		t.Parallel()
		between := 0
		for i := range histories(t) / 2 {
			ops := rc.history(prng.Seed(uint64(i)).Name("levels").Stream())
			want := map[Level]bool{SequentialLevel: naiveSequential(m, ops, 0, map[any]S{}), PerKeyLevel: true}
			for _, key := range []string{"", "a", "b"} {
				own := slices.DeleteFunc(slices.Clone(ops), func(o Operation[iop, ires]) bool {
					return o.In.Key != key
				})
				want[PerKeyLevel] = want[PerKeyLevel] && naiveSequential(m, own, 0, map[any]S{})
			}
			for level, ok := range want {
				if r := CheckLevel(level, m, ops, Config{}); r.Verdict == Unknown || (r.Verdict == Ok) != ok {
					t.Fatalf("history %d, %s: wrongly %s\n%s", i, level, r, rc.dump(ops))
				}
			}
			if want[SequentialLevel] && !naive(m, ops) {
				between++
			}
		}
		if between == 0 {
			t.Error("no history is sequentially consistent without being linearizable")
		}
	})
}

func TestAgreeSequentialLevels(t *testing.T) {
	kv := KeyValue[int]()
	sequentialAgrees(t, renamed(kv, "unique values"), with(pick(unique, Read, Read, Write), named))
	sequentialAgrees(t, renamed(kv, "few values"), with(pick(few, Read, Write, CAS, Delete), named))
	sequentialAgrees(t, Queue[int](), pick(unique, Put, Take))
}

// program returns a history of registers from a text for each client, such as "wx1 ry0". A question
// mark after an operation makes its outcome unknown. The clients come one after the other.
func program(clients ...string) []Operation[iop, ires] {
	var ops []Operation[iop, ires]
	for client, text := range clients {
		for _, word := range strings.Fields(text) {
			n, value := uint64(len(ops)), int(word[2]-'0')
			o := at(2*n, 2*n+1, iop{Kind: Write, Key: word[1:2], Value: value}, ires{})
			if o.ID, o.Client = len(ops), client; word[0] == 'r' {
				o.In.Kind, o.In.Value, o.Out.Value = Read, 0, value
			}
			if strings.HasSuffix(word, "?") {
				o.Outcome = OutcomeUnknown
			}
			ops = append(ops, o)
		}
	}
	return ops
}

func TestPlantedLevels(t *testing.T) {
	for _, tt := range []struct {
		clients       []string
		broken, meets Level
	}{
		{[]string{"wx1", "rx0"}, LinearizableLevel, SequentialLevel},
		{[]string{"wx1", "wy2", "rx1 ry0", "ry2 rx0"}, SequentialLevel, CausalLevel},
		{[]string{"wx1", "wx2", "rx1 rx2", "rx2 rx1"}, PerKeyLevel, CausalLevel},
		{[]string{"wx1", "rx1 wy2", "ry2 rx0"}, CausalLevel, PerKeyLevel},
		{[]string{"wx1", "rx1 wy2?", "ry2 rx0"}, CausalLevel, PerKeyLevel},
		{[]string{"wx1 wy2", "ry2 rx0"}, MonotonicWrites, PerKeyLevel},
		{[]string{"wx1 rx0"}, ReadYourWrites, MonotonicReads},
		{[]string{"wx1", "rx1 rx0"}, MonotonicReads, ReadYourWrites},
		{[]string{"wx1 rx0", "rx1 rx0"}, SessionLevel, MonotonicWrites},
		{[]string{"rx1 wy2", "ry2 wx1"}, MonotonicReads, PerKeyLevel},
		{[]string{"rx1 wx1"}, ReadYourWrites, NoLevel},
	} {
		ops := program(tt.clients...)
		if r := CheckLevel(tt.broken, Register(0), ops, Config{}); r.Verdict != Illegal || r.Level != tt.broken {
			t.Errorf("%q, %s: %s, want Illegal", tt.clients, tt.broken, r)
		}
		if got := Strongest(Register(0), ops, Config{}); got.Level != tt.meets || got.Undecided != nil {
			t.Errorf("%q meets %s, want %s", tt.clients, got, tt.meets)
		}
	}
}

// What can't be judged is never Ok.
func TestLevelsThatCannotBeJudged(t *testing.T) {
	legal, m := program("wx1 rx1", "wy1 ry1"), Register(0)
	changing := Model[[]int, iop, ires]{Init: func() []int { return []int{0} },
		Step: func(s []int, _ iop, _ *ires) ([]int, bool) { s[0]++; return s, s[0] < 2 }}
	for want, r := range map[string]Result{
		"is not a level of consistency": CheckLevel(Serializable, m, legal, Config{}),
		"unique written values":         CheckLevel(CausalLevel, m, program("wx1 wx1"), Config{}),
		"needs a register":              CheckLevel(MonotonicReads, Queue[int](), nil, Config{}),
		"the budget ran out":            CheckLevel(SequentialLevel, m, legal, Config{Steps: 2}),
		"the causes of 4 operations":    CheckLevel(CausalLevel, m, legal, Config{Bytes: 8}),
		"changes the state":             CheckLevel(PerKeyLevel, changing, legal, Config{}),
	} {
		if r.Verdict != Unknown || !strings.Contains(r.String(), want) {
			t.Errorf("%s, want Unknown and %q", r, want)
		}
	}
	const undecided = "at least causally consistent; sequentially consistent undecided"
	if got := Strongest(m, program("wx1 wy1", "rx0"), Config{Steps: 1}); got.String() != undecided {
		t.Errorf("%s, want %s", got, undecided)
	}
	backwards := script(at(2, 1, iop{Kind: Read}, ires{}))
	if got := Strongest(m, backwards, Config{}); !errors.As(got.Err, new(*HistoryError)) {
		t.Errorf("%s for an operation that returns before its call", got)
	}
}

func TestStaleness(t *testing.T) {
	ops := program("wx1 wx2 wx3 wx4 wx5", "rx3")
	for k, want := range map[int]Verdict{1: Illegal, 2: Illegal, 3: Ok, 9: Ok} {
		m, err := WithinVersions(Register(0), k)
		if r := Check(m, ops, Config{}); err != nil || r.Verdict != want {
			t.Errorf("within %d versions: %s, %v, want %s", k, r.Verdict, err, want)
		}
	}
	if _, err := WithinVersions(Register(0), 0); err == nil {
		t.Error("0 versions were accepted")
	}
	within := func(d time.Duration) Verdict {
		return Check(Register(0), WithinTime(Register(0), ops, d), Config{}).Verdict
	}
	if within(time.Hour) != Illegal {
		t.Error("a read without a time counts as fresh")
	}
	for i := range ops {
		o := &ops[i]
		o.Call.At, o.Return.At = time.Duration(o.Call.Order), time.Duration(o.Return.Order)
	}
	// The write of 4 returns at 7, and the read is called at 10.
	for d, want := range map[time.Duration]Verdict{0: Illegal, 2: Illegal, 3: Ok, time.Hour: Ok} {
		if got := within(d); got != want {
			t.Errorf("within %v: %s, want %s", d, got, want)
		}
	}
	if ops[5].Call.Order != 10 {
		t.Error("WithinTime changed its argument")
	}
}
