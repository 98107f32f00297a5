package checker

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"

	"github.com/terrella-go/terrella/checker/jepsen"
)

// published returns the histories that porcupine is tested with, from its module.
func published(t testing.TB, pattern string) []string {
	t.Helper()
	dir := os.Getenv("TERRELLA_PORCUPINE")
	if dir == "" {
		const module = "github.com/anishathalye/porcupine"
		out, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", module).Output()
		if err != nil {
			t.Fatal(err)
		}
		dir = strings.TrimSpace(string(out))
	}
	files, err := filepath.Glob(filepath.Join(dir, "test_data", pattern))
	if err != nil || len(files) == 0 {
		t.Fatalf("no histories in %s: %v", dir, err)
	}
	return slices.DeleteFunc(files, func(name string) bool {
		info, err := os.Stat(name)
		return err == nil && info.Size() == 0 // one of etcd's is empty
	})
}

func open(t testing.TB, name string) *os.File {
	t.Helper()
	f, err := os.Open(name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

// porcupineModel returns m as a model for porcupine. Its outputs are *Out: nil stands for an
// unknown outcome, and such an operation must return after all others.
func porcupineModel[S, In, Out any](m Model[S, In, Out]) porcupine.Model {
	m, err := m.filled()
	if err != nil {
		panic(err)
	}
	return porcupine.Model{
		Init: func() any { return m.Init() },
		Step: func(s, in, out any) (bool, any) {
			next, ok := m.Step(s.(S), in.(In), out.(*Out))
			if !ok && out.(*Out) == nil {
				return true, s // after all others it may as well not have happened
			}
			return ok, next
		},
		Equal: func(a, b any) bool { return m.Equal(a.(S), b.(S)) },
		Hash:  func(s any) uint64 { return m.Hash(s.(S)) },
	}
}

// forPorcupine translates operations for porcupineModel.
func forPorcupine[In, Out any](ops []Operation[In, Out]) []porcupine.Operation {
	var history []porcupine.Operation
	last := int64(0)
	for _, o := range ops {
		last = max(last, int64(o.Call.Order), int64(o.Return.Order))
	}
	for i := range ops {
		o := &ops[i]
		op := porcupine.Operation{ClientId: o.Client, Input: o.In, Output: o.known(),
			Call: int64(o.Call.Order), Return: int64(o.Return.Order)}
		switch o.Outcome {
		case OutcomeFailed:
			continue
		case OutcomeUnknown:
			op.Return = last + 1
		}
		history = append(history, op)
	}
	return history
}

// porcupineSays asks porcupine itself about operations without keys.
func porcupineSays[S, In, Out any](m Model[S, In, Out], ops []Operation[In, Out]) Verdict {
	return Verdict(porcupine.CheckOperationsTimeout(porcupineModel(m), forPorcupine(ops), 0))
}

// TestPublishedEtcd compares the verdicts on histories of etcd with those in porcupine's own tests.
func TestPublishedEtcd(t *testing.T) {
	const absent = -1
	m := Register(absent)
	tests := published(t, "../porcupine_test.go")[0]
	text, err := os.ReadFile(tests)
	if err != nil {
		t.Fatal(err)
	}
	known := regexp.MustCompile(`checkJepsen\(t, (\d+), (true|false)\)`).FindAllSubmatch(text, -1)
	if len(known) < 100 {
		t.Fatalf("%s has %d verdicts", tests, len(known))
	}
	legal := 0
	var sizes []int
	for _, match := range known {
		name := fmt.Sprintf("etcd_%03s.log", match[1])
		want := Illegal
		if string(match[2]) == "true" {
			want = Ok
		}
		ops, err := ReadJepsen(open(t, published(t, "jepsen/"+name)[0]), DecodeRegister(absent))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := Check(m, ops, Config{})
		if got.Verdict != want {
			t.Errorf("%s: %s, porcupine's tests say %s", name, got.Verdict, want)
		}
		if says := porcupineSays(m, ops); got.Verdict != says {
			t.Errorf("%s: %s, porcupine says %s", name, got.Verdict, says)
		}
		if got.Verdict == Ok {
			legal++
			continue
		}
		e := Explain(got)
		sizes = append(sizes, len(e.Ops))
		if left, optional := subHistory(e, ops); naive(m, left, optional...) {
			t.Errorf("%s: the explanation is legal:\n%s", name, e)
		}
	}
	slices.Sort(sizes)
	median := sizes[len(sizes)/2]
	t.Logf("%d histories, %d legal; explanations of the others: median %d operations, at most %d",
		len(known), legal, median, sizes[len(sizes)-1])
	if median > 10 {
		t.Errorf("the median explanation has %d operations: %v", median, sizes)
	}
}

// kvDecode decodes porcupine's key-value histories: get, put and append of strings.
func kvDecode(call, completion *jepsen.Event, op *Operation[kvOp, string]) error {
	op.In.f = call.F
	op.In.key, _ = call.Key.(string)
	op.In.value, _ = call.Value.(string)
	if op.In.f == "get" && completion != nil {
		op.Out, _ = completion.Value.(string)
	}
	return nil
}

type kvOp struct{ f, key, value string }

// stringStore is the model of these histories.
func stringStore() Model[string, kvOp, string] {
	return Model[string, kvOp, string]{
		Name: "strings",
		Init: func() string { return "" },
		Step: func(s string, in kvOp, out *string) (string, bool) {
			switch in.f {
			case "put":
				return in.value, true
			case "append":
				return s + in.value, true
			}
			return s, out == nil || *out == s
		},
		Key:   func(in kvOp, _ *string) any { return in.key },
		Reads: func(in kvOp, _ *string) bool { return in.f == "get" },
	}
}

func TestPublishedKeyValue(t *testing.T) {
	m := stringStore()
	for _, name := range published(t, "kv/*.txt") {
		ops, err := ReadJepsen(open(t, name), kvDecode)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		want := Ok
		if strings.HasSuffix(name, "-bad.txt") {
			want = Illegal
		}
		got := Check(m, ops, Config{})
		if got.Verdict != want {
			t.Errorf("%s: %s, want %s", filepath.Base(name), got.Verdict, want)
		}
		steps := int64(0)
		for _, p := range got.Parts {
			steps += p.Steps
		}
		t.Logf("%s: %s after %d steps", filepath.Base(name), got.Verdict, steps)
	}
}
