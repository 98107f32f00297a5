package checker

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
)

// The releases wrote the files in testdata/histories. Never write them anew.
func storedText(t testing.TB, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", "histories", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// whole reads a stored history. Written again, it has to be the same bytes.
func whole[In, Out any](t *testing.T, name string) []Operation[In, Out] {
	t.Helper()
	text := storedText(t, name+".jsonl")
	ops, err := ReadJSON[In, Out](strings.NewReader(text))
	var again strings.Builder
	if err := errors.Join(err, WriteJSON(&again, ops)); err != nil || again.String() != text {
		t.Fatalf("%s, written again (%v):\n%s", name, err, &again)
	}
	return ops
}

func judgeStored[S, In, Out any](m Model[S, In, Out]) func(*testing.T, string) Result {
	return func(t *testing.T, name string) Result { return Check(m, whole[In, Out](t, name), Config{}) }
}

// Each stored history has one wrong answer.
func TestStoredHistories(t *testing.T) {
	judges := map[string]func(*testing.T, string) Result{
		"aeab153/bank":          judgeStored(Bank(map[string]int64{"a": 5, "b": 5})),
		"aeab153/counter":       judgeStored(Counter()),
		"aeab153/ids":           judgeStored(UniqueIDs[int]()),
		"aeab153/keyvalue":      judgeStored(KeyValue[string]()),
		"aeab153/lease":         judgeStored(Lease()),
		"aeab153/lock":          judgeStored(FencedLock()),
		"aeab153/log":           judgeStored(Log[int]()),
		"aeab153/multiset":      judgeStored(Multiset[int]()),
		"aeab153/priorityqueue": judgeStored(PriorityQueue[int]()),
		"aeab153/queue":         judgeStored(Queue[int]()),
		"aeab153/register":      judgeStored(Register(0)),
		"aeab153/set":           judgeStored(Set[int]()),
		"aeab153/stack":         judgeStored(Stack[int]()),
		"aeab153/transactions": func(t *testing.T, name string) Result {
			return CheckTransactions(whole[Txn, Txn](t, name), StrictSerializable)
		},
		"903b581/counter":    judgeStored(Counter()),
		"903b581/growingset": judgeStored(GrowingSet[int]()),
		"903b581/lock":       judgeStored(Lock()),
	}
	for name, judge := range judges {
		if r := judge(t, name); r.Verdict != Illegal {
			t.Errorf("%s: %s, want Illegal", name, r)
		}
	}
	if files, _ := filepath.Glob("testdata/histories/*/*.jsonl"); len(files) != len(judges) {
		t.Errorf("%d of %d files were opened", len(judges), len(files))
	}
}

func TestWrongTypesAreRefused(t *testing.T) {
	read := func(name string) *strings.Reader { return strings.NewReader(storedText(t, name+".jsonl")) }
	errs := map[string]error{}
	_, errs[`unknown field "name"`] = ReadJSON[Op[string], OpResult[string]](read("aeab153/lock"))
	_, errs[`unknown field "token"`] = ReadJSON[LockOp, LeaseResult](read("aeab153/lock"))
	_, errs[`unknown field "index"`] = ReadJSON[iop, ires](read("aeab153/log"))
	_, errs["its out is null"] = ReadJSON[iop, ires](read("903b581/growingset"))
	for want, err := range errs {
		if !errors.As(err, new(*HistoryError)) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func inUTF16(text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		data = append(data, byte(unit), byte(unit>>8))
	}
	return string(data)
}

// savedForms returns a text as editors and shells may save it.
func savedForms(text string) map[string]string {
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	return map[string]string{
		"byte order mark": "\ufeff" + text,
		"CRLF":            crlf,
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          inUTF16(crlf),
		"blank lines":     "\n" + strings.ReplaceAll(text, "\n", " \n\t\n  "),
		"no last newline": strings.TrimSpace(text),
	}
}

func TestJSONForms(t *testing.T) {
	text := storedText(t, "aeab153/keyvalue.jsonl")
	want := whole[Op[string], OpResult[string]](t, "aeab153/keyvalue")
	array := "[" + strings.ReplaceAll(strings.TrimSpace(text), "\n", ",") + "]"
	var indented bytes.Buffer
	if err := json.Indent(&indented, []byte(array), "", "  "); err != nil {
		t.Fatal(err)
	}
	forms := savedForms(text)
	forms["array"], forms["indented array"] = array, indented.String()
	forms["one line"] = strings.ReplaceAll(text, "\n", "")
	forms["version"] = strings.ReplaceAll(text, `{"id"`, `{"version":1,"id"`)
	forms["members of a later release"] = strings.NewReplacer(`"client"`, `"tags":{"id":[1]},"client"`,
		`"order"`, `"node":"a:b\"","order"`).Replace(text)
	for name, form := range forms {
		got, err := ReadJSON[Op[string], OpResult[string]](strings.NewReader(form))
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v, %v", name, got, err)
		}
	}
	if _, err := ReadJSON[int, int](iotest.ErrReader(os.ErrClosed)); !errors.Is(err, os.ErrClosed) {
		t.Errorf("the error of the reader became %v", err)
	}
}

func TestJepsenAsSaved(t *testing.T) {
	events := []string{"0 :invoke :write 1", "0 :ok :write 1", "1 :invoke :read nil", "1 :ok :read 2"}
	texts := map[string]string{"EDN": "; a comment ends with its line\n"}
	for _, e := range events {
		f := strings.Fields(e)
		texts["table"] += strings.Join(f, "\t") + "\n"
		texts["table with other spaces"] += strings.Join(f, " \u00a0") + "\n"
		texts["log"] += "2026-03-04 10:00:00,120{GMT}\tINFO\t[jepsen worker " + f[0] + "] jepsen.print: " +
			strings.Join(f, "\t") + "\n"
		texts["EDN"] += "{:process " + f[0] + " :type " + f[1] + " :f " + f[2] + " :value " + f[3] + "}\n"
	}
	for name, text := range texts {
		for saved, form := range savedForms(text) {
			if r := judge(t, form); r.Verdict != Illegal || r.Operations != 2 {
				t.Errorf("%s, %s: %d operations, %s", name, saved, r.Operations, r.Verdict)
			}
		}
	}
}

// Whatever is read can be written, and reads as the same history again.
func FuzzReadJSON(f *testing.F) {
	f.Add(storedText(f, "aeab153/keyvalue.jsonl"))
	f.Add(`[{"id":1,"id":2,"a\\":{"\"":"}"}}, null]`)
	f.Fuzz(func(t *testing.T, text string) {
		ops, err := ReadJSON[Op[string], OpResult[string]](strings.NewReader(text))
		if err != nil {
			return
		}
		var first, second bytes.Buffer
		err = WriteJSON(&first, ops)
		again, errAgain := ReadJSON[Op[string], OpResult[string]](bytes.NewReader(first.Bytes()))
		if err := errors.Join(err, errAgain, WriteJSON(&second, again)); err != nil ||
			first.String() != second.String() {
			t.Errorf("%v:\n%s\nbecame\n%s", err, &first, &second)
		}
	})
}

// The JSON of these types is as 903b581 wrote it, and Explanation.JSON as aeab153 did.
func TestJSONOfResults(t *testing.T) {
	r := judgeStored(Lock())(t, "903b581/lock")
	e := Explain(r)
	e.Summary = "why"
	const want = `[{"Verdict":"Illegal","Err":null},{"Summary":"why","Suspects":[1,2],"Order":[1]},` +
		`{"Steps":1,"Bytes":0},{}]`
	if got, err := json.Marshal([]any{r, e, Config{Steps: 1}, &History[int, int]{}}); string(got) != want {
		t.Errorf("%s, %v\nwant %s", got, err, want)
	}
	old := storedText(t, "aeab153/keyvalue.explanation.json")
	e = Explain(judgeStored(KeyValue[string]())(t, "aeab153/keyvalue"))
	var words struct{ Summary string } // they may change
	err := json.Unmarshal([]byte(old), &words)
	e.Summary = words.Summary
	if got, errJSON := e.JSON(); string(got)+"\n" != old {
		t.Errorf("%s, %v\nwant %s", got, errors.Join(err, errJSON), old)
	}
}

// Programs may compare these types.
var _ map[struct {
	Config
	History[int, int]
	Op[int]
	LeaseState
}]bool
