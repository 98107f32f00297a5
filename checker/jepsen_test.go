package checker

import (
	"fmt"
	"strings"
	"testing"
)

func TestDamagedJepsen(t *testing.T) {
	const call = `{:process 0, :type :invoke, :f :read, :value nil}` + "\n"
	for _, tt := range []struct{ name, text, want string }{
		{"two open calls", call + call,
			"line 2: operation 1: process 0 calls it while its operation 0, of line 1, is open"},
		{"completion without call", call + `{:process 3, :type :ok, :f :read, :value 1}`,
			"line 2: process 3 completes an operation that it did not call"},
		{"bad value", call + `{:process 0, :type :ok, :f :read, :value "x"}`,
			"line 1: operation 0: want a number, have x"},
		{"bad operation", `{:process 0, :type :invoke, :f :jump, :value nil}`,
			`line 1: operation 0: unknown operation "jump"`},
		{"nothing", "", "the text holds no event"},
		{"another text", "Everything looks good! ヽ(‘ー`)ノ", "the text holds no event"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, err := ReadJepsen(strings.NewReader(tt.text), DecodeRegister(-1))
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("%v, want %s", err, tt.want)
			}
		})
	}
}

// judge reads a history of a register that begins without a value.
func judge(t *testing.T, text string) Result {
	t.Helper()
	ops, err := ReadJepsen(strings.NewReader(text), DecodeRegister(-1))
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return Check(Register(-1), ops, Config{})
}

// TestJepsenForms judges one illegal history in each form in which Jepsen and its relatives write
// it.
func TestJepsenForms(t *testing.T) {
	const stack = `:exception {:at [jepsen.util$timeout_call "util.clj" 312]}`
	forms := map[string]string{ // with the process, the type, the operation and the value
		"history.txt":     "%d\t:%s\t:%s\t%s",
		"log, 2014":       "INFO  jepsen.util - %d :%s :%s %s",
		"log, 2023":       "12:34:56,789{GMT}\tINFO\t[jepsen worker 0] jepsen.util: %d\t:%s\t:%s\t%s",
		"log, Maelstrom":  "INFO [09:46:22,260] jepsen worker 0 - jepsen.util %d\t:%s\t:%s\t%s",
		"history.edn":     "{:process %d, :type :%s, :f :%s, :value %s}",
		"stack in an op":  "{:process %d, :type :%s, :f :%s, :value %s, " + stack + "}",
		"tagged elements": "#jepsen.history.Op{:process %d, :type :%s, :f :%s, :value %s}",
	}
	events := []struct {
		process        int
		kind, f, value string
	}{
		{0, "invoke", "write", "1"}, {0, "ok", "write", "1"},
		{1, "invoke", "write", "2"}, {1, "info", "write", "2"},
		{2, "invoke", "read", "nil"}, {2, "ok", "read", "7"},
	}
	for name, form := range forms {
		var lines []string
		for _, e := range events {
			lines = append(lines, fmt.Sprintf(form, e.process, e.kind, e.f, e.value))
		}
		texts := map[string]string{name: strings.Join(lines, "\n")}
		if form[len(form)-1] == '}' {
			texts[name+", list"] = "(" + texts[name] + ")"
			texts[name+", tagged vector"] = "#jepsen.history.DenseHistory [" + texts[name] + "]"
		} else {
			texts[name+", among others"] = "INFO jepsen.core - runs\n" + texts[name] + "\t:late\nDone!"
		}
		for name, text := range texts {
			if r := judge(t, text); r.Verdict != Illegal || r.Operations != 3 {
				t.Errorf("%s: %d operations, %s", name, r.Operations, r.Verdict)
			}
		}
	}
}

// TestFailedIsNoAnswer checks that an operation that failed says nothing about the value.
func TestFailedIsNoAnswer(t *testing.T) {
	for _, why := range []string{"", " :connection-refused", ` [:abort "not the leader"]`} {
		text := "0 :invoke :write 1\n0 :ok :write 1\n" +
			"1 :invoke :cas [1 2]\n1 :fail :cas [1 2]" + why + "\n2 :invoke :read nil\n2 :ok :read %d"
		for value, want := range map[int]Verdict{1: Ok, 2: Illegal} {
			if r := judge(t, fmt.Sprintf(text, value)); r.Verdict != want {
				t.Errorf("%q, then %d is read: %s, want %s", why, value, r, want)
			}
		}
	}
}

// TestIndependentKeys judges a history with a register for each key.
func TestIndependentKeys(t *testing.T) {
	const text = `
0 :invoke :write [0 1]
0 :ok     :write [0 1]
1 :invoke :cas   [0 [1 2]]
1 :ok     :cas   [0 [1 2]]
1 :invoke :read  [5 nil]
1 :ok     :read  [5 nil]
2 :invoke :read  [0 nil]
2 :ok     :read  [0 %d]`
	for value, want := range map[int]Verdict{1: Illegal, 2: Ok} {
		r := judge(t, fmt.Sprintf(text, value))
		where := "key 0 of the register"
		if r.Verdict != want || want == Illegal && !strings.Contains(r.String(), where) {
			t.Errorf("%d is read: %s, want %s", value, r, want)
		}
	}
}

// TestUncertainWrites checks that a write that timed out takes effect at most once, however late.
func TestUncertainWrites(t *testing.T) {
	text := "0 :invoke :write 4\n0 :ok :write 4\n"
	for process, value := range []int{9, 0, 0} {
		text += fmt.Sprintf("%d :invoke :write %d\n%d :info :write :timed-out\n", process, value, process)
	}
	for i, value := range []int{0, 9, 0, 9} {
		text += fmt.Sprintf("3 :invoke :read nil\n3 :ok :read %d\n", value)
		want := Ok
		if i == 3 {
			want = Illegal
		}
		if r := judge(t, text); r.Verdict != want {
			t.Errorf("after %d reads: %s, want %s", i+1, r, want)
		}
	}
}

func TestJepsenTxn(t *testing.T) {
	const text = `{:process 0 :type :invoke :f :txn :value [[:append 3 1] [:r 4 nil]]}
{:process 1 :type :invoke :f :txn :value [[:append 4 1] [:r 3 nil]]}
{:process 0 :type :ok :f :txn :value [[:append 3 1] [:r 4 []]]}
{:process 1 :type :ok :f :txn :value [[:append 4 1] [:r 3 nil]]}
{:process 2 :type :invoke :f :txn :value [[:r 3 nil] [:r 4 nil]]}
{:process 2 :type :ok :f :txn :value [[:r 3 [1]] [:r 4 [1]]]}`
	ops, err := ReadJepsen(strings.NewReader(text), DecodeTxn)
	if err != nil {
		t.Fatal(err)
	}
	if r := CheckTransactions(ops, SnapshotIsolation); r.Verdict != Ok {
		t.Errorf("%s", r)
	}
	r := CheckTransactions(ops, Serializable)
	if r.Verdict != Illegal || !strings.HasPrefix(r.String(), "write skew (G2-item)") {
		t.Errorf("%s", r)
	}
	for _, bad := range []string{`[[:append 3]]`, `[[:r 3 [:x]]]`, `[[:jump 3 1]]`, `7`} {
		text := `{:process 0 :type :invoke :f :txn :value ` + bad + `}`
		if _, err := ReadJepsen(strings.NewReader(text), DecodeTxn); err == nil {
			t.Errorf("%s was accepted", bad)
		}
	}
}
