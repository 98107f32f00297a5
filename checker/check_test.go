package checker

import (
	"errors"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/checker/jepsen"
	"github.com/terrella-go/terrella/checker/txn"
)

func TestBoundsEndASearch(t *testing.T) {
	ops := registerHistory(5, 200, 1, false)
	for c, want := range map[Config]Verdict{
		{Use: BySearch, Steps: 10}:      Unknown,
		{Use: ByPorcupine, Steps: 10}:   Unknown,
		{Use: ByPorcupine, Bytes: 10}:   Unknown,
		{Use: BySearch, Steps: 100_000}: Ok,
	} {
		if r := Check(Register(0), ops, c); r.Verdict != want {
			t.Errorf("%+v: %s, want %s", c, r, want)
		}
	}
}

func TestHistoryErrors(t *testing.T) {
	jepsenErr := func(text string) error {
		_, err := ReadJepsen(strings.NewReader(text), func(call, _ *jepsen.Event, _ *Operation[int, int]) error {
			return errors.New(string(call.Value.(jepsen.Keyword)))
		})
		return err
	}
	write := Txn{{Kind: Write, Key: "x", Value: 1}}
	twice := inTurns(turn[Txn, Txn]{write, &write}, turn[Txn, Txn]{write, &write})
	for _, tt := range []struct {
		err      error
		op, line int
	}{
		{Check(Register(0), script(at(1, 2, iop{}, ires{}), at(4, 3, iop{}, ires{})), Config{}).Err, 1, 0},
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

func TestClassesOfTransactions(t *testing.T) {
	add := func(key string) txn.Op { return txn.Op{Kind: Append, Key: key, Value: 1} }
	read := func(key string, list ...int) txn.Op { return txn.Op{Kind: Read, Key: key, List: list} }
	replace := func(old, value int) Txn {
		return Txn{{Kind: Read, Key: "x", Value: old, Found: true}, {Kind: Write, Key: "x", Value: value}}
	}
	for _, tt := range []struct {
		txns          []Txn
		class         Class
		meets, breaks Level
	}{
		{[]Txn{{add("x"), read("y")}, {add("y"), read("x")}}, "write skew (G2-item)", SnapshotIsolation, Serializable},
		{[]Txn{{add("x"), add("y")}, {read("x", 1), read("y")}}, "fractured read (G-single)", ReadCommitted, ReadAtomic},
		{[]Txn{{add("x")}, {read("x")}}, "read skew (G-single)", Serializable, StrictSerializable},
		{[]Txn{replace(2, 1), replace(1, 2)}, "dirty write (G0)", "", ReadUncommitted},
	} {
		var h History[Txn, Txn]
		for client, one := range tt.txns {
			h.Do(client, one, func() (Txn, error) { return one, nil })
		}
		if r := CheckTransactions(h.Operations(), tt.breaks); r.Verdict != Illegal || Explain(r).Class != tt.class {
			t.Errorf("%s: %s, want %s", tt.breaks, r, tt.class)
		}
		if tt.meets == "" {
			continue
		}
		if r := CheckTransactions(h.Operations(), tt.meets); r.Verdict != Ok {
			t.Errorf("%s, at the level %s: %s", tt.class, tt.meets, r)
		}
	}
}
