//lint:file-ignore SA1019 these are the tests of deprecated names

package checker

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/google/go-cmp/cmp"
)

func TestBudget(t *testing.T) {
	ops := registerHistory(5, 200, 1, false)
	for c, want := range map[Config]Verdict{
		{Use: BySearch, Budget: Budget{Steps: 10}}:                 Unknown,
		{Use: ByPorcupine, Budget: Budget{Steps: 10}}:              Unknown,
		{Use: ByPorcupine, Budget: Budget{Bytes: 10}}:              Unknown,
		{Use: BySearch, Budget: Budget{Steps: 10}, Steps: 100_000}: Ok,
	} {
		if r := Check(Register(0), ops, c); r.Verdict != want {
			t.Errorf("%+v: %s, want %s", c, r, want)
		}
	}
}

func TestHistoryMethods(t *testing.T) {
	var h, again History[iop, ires]
	h.Clock = func() (uint64, time.Duration) { return 7, time.Second }
	h.Do(0, iop{Kind: Read}, func() (ires, error) { return ires{Value: 1}, nil })
	h.Do(1, iop{Kind: Write, Value: 1}, func() (ires, error) { return ires{}, nil })
	var file strings.Builder
	if err := h.WriteJSON(&file); err != nil {
		t.Fatal(err)
	}
	ops, err := ReadJSON[iop, ires](strings.NewReader(file.String()))
	if err != nil || ops[1].Return != (Stamp{Order: 7, At: time.Second}) {
		t.Fatal(ops, err)
	}
	for _, o := range ops {
		again.Add(o)
	}
	if again.Len() != 2 || !reflect.DeepEqual(again.Operations(), h.Operations()) {
		t.Errorf("%d operations were added: %v", again.Len(), again.Operations())
	}
	Linearizable(t, Register(0), &again) // by the clock, the two overlap

	defer func() {
		if p, _ := recover().(string); !strings.Contains(p, "History.Clock is a func() time.Time") {
			t.Errorf("a clock of another type: %q", p)
		}
	}()
	h.Clock = time.Now
	h.Do(0, iop{Kind: Read}, nil)
}

func TestHistoryErrors(t *testing.T) {
	jepsenErr := func(text string) error {
		_, err := ReadJepsen(strings.NewReader(text), func(call, _ *JepsenEvent, _ *Operation[int, int]) error {
			return errors.New(string(call.Value.(Keyword)))
		})
		return err
	}
	write := Txn{{Kind: Write, Key: "x", Value: 1}}
	twice := inTurns(turn[Txn, Txn]{write, &write}, turn[Txn, Txn]{write, &write})
	for _, tt := range []struct {
		err      error
		op, line int
	}{
		{Validate(script(at(1, 2, iop{}, ires{}), at(4, 3, iop{}, ires{}))), 1, 0},
		{jepsenErr("\n{:type :invoke :value :x}"), 0, 2},
		{jepsenErr("\n\n{:type"), -1, 3},
		{CheckTransactions(twice, Serializable).Err, 1, 0},
	} {
		var bad *HistoryError
		if !errors.As(tt.err, &bad) || bad.Op != tt.op || bad.Line != tt.line {
			t.Errorf("%v is %+v, want operation %d on line %d", tt.err, bad, tt.op, tt.line)
		}
	}
}

func TestPorcupineForwards(t *testing.T) {
	for read, want := range map[string]Verdict{"rx2": Ok, "rx1": Illegal} {
		ops := program("wx1 wx2", read)
		theirs := porcupineHistory(ops)
		r := CheckOperationsConfig(plainRegister(), theirs, Config{Use: ByPorcupine})
		if r.Verdict != want || r.Parts[0].Algorithm != ByPorcupine {
			t.Errorf("%s by %s, want %s", r, r.Algorithms(), want)
		}
		var boxed []Operation[any, any]
		for i, o := range ops {
			boxed = append(boxed, Operation[any, any]{ID: i, Client: o.Client,
				In: theirs[i].Input, Out: theirs[i].Output, Call: o.Call, Return: o.Return})
			theirs[i].Input, theirs[i].Output = o.In, &o.Out
		}
		if r := Check(FromPorcupine(plainRegister()), boxed, Config{}); r.Verdict != want {
			t.Errorf("FromPorcupine: %s, want %s", r, want)
		}
		if porcupine.CheckOperations(Register(0).Porcupine(), theirs) != (want == Ok) {
			t.Errorf("porcupine does not say %s", want)
		}
	}
}

func TestSameState(t *testing.T) {
	type state struct{ name string }
	a, b := state{"a"}, state{"A"}
	if err := SameState("replica", a, b); err == nil || !strings.HasPrefix(err.Error(), "replica differs") {
		t.Errorf("different states: %v", err)
	}
	if err := errors.Join(SameState("", a, a), SameState("", a, b, cmp.Comparer(strings.EqualFold))); err != nil {
		t.Error(err)
	}
}

func TestTransactionsAndAnomalies(t *testing.T) {
	add := func(key string) Micro { return Micro{Kind: Append, Key: key, Value: 1} }
	read := func(key string, list ...int) Micro { return Micro{Kind: Read, Key: key, List: list} }
	for _, tt := range []struct {
		txns          []Txn
		class         Class
		meets, breaks Level
		edge          string
	}{
		{[]Txn{{add("x"), read("y")}, {add("y"), read("x")}},
			ClassWriteSkew, SnapshotIsolation, Serializable, "rw"},
		{[]Txn{{add("x"), add("y")}, {read("x", 1), read("y")}},
			ClassFractured, ReadCommitted, ReadAtomic, ""},
		{[]Txn{{add("x")}, {read("x")}}, ClassReadSkew, Serializable, StrictSerializable, "real time"},
	} {
		var h History[Txn, Txn]
		for client, txn := range tt.txns {
			h.Do(client, txn, func() (Txn, error) { return txn, nil })
		}
		var fake fakeT
		for level, verdict := range map[Level]Verdict{ReadCommitted: Ok, tt.breaks: Illegal} {
			var r TxnResult = Transactions(&fake, level, &h)
			if r.Verdict != verdict || r.Level != level || r.Meets != tt.meets || r.Transactions != 2 {
				t.Fatalf("%s: %s, meets %s", level, r, r.Meets)
			}
			a := r.Anomalies[0]
			if a.Class != tt.class || a.Breaks != tt.breaks || tt.edge != "" && a.Edges[1].Kind != tt.edge ||
				verdict == Illegal && Explain(r).Class != tt.class {
				t.Errorf("%s: %+v, want %s", level, a, tt.class)
			}
		}
		if len(fake.errors) != 1 {
			t.Errorf("the test failed %d times, want once", len(fake.errors))
		}
	}
}

func TestCyclicVersions(t *testing.T) {
	replace := func(old, value int) turn[Txn, Txn] {
		txn := Txn{{Kind: Read, Key: "x", Value: old, Found: true}, {Kind: Write, Key: "x", Value: value}}
		return turn[Txn, Txn]{txn, &txn}
	}
	r := CheckTransactions(inTurns(replace(2, 1), replace(1, 2)), ReadUncommitted)
	if r.Meets != "" || len(r.Anomalies) < 2 || r.Anomalies[1].Class != ClassCyclicVersions {
		t.Errorf("meets %q, with %+v", r.Meets, r.Anomalies)
	}
}
