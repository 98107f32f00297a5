package migrate

import (
	"errors"
	"io/fs"
	"slices"
	"testing"

	"github.com/terrella-go/terrella/internal/failure/plan"
	"github.com/terrella-go/terrella/internal/failure/results"
	"github.com/terrella-go/terrella/internal/failure/samebug"
)

func TestStoredMessageGetsTodaysWords(t *testing.T) {
	f, err := ReadFailure("testdata/released/6243aa2f-no-recovery.json")
	if err != nil {
		t.Fatal(err)
	}
	const want = "no POST /sales succeeded in this world, and it still fails through kiosk:80 2 minutes after the " +
		"faults ended; the most common error (19 of 19) is: POST /sales: 503 Service Unavailable: "
	if f.Message != want || !slices.Equal(f.Signature, samebug.Signature(want)) {
		t.Errorf("the message is %q, and its signature %q", f.Message, f.Signature)
	}
	if f.Edited() || f.Notice() != "" {
		t.Errorf("the plan counts as edited: %t; the notice is %q", f.Edited(), f.Notice())
	}
}

func TestSignatureWithoutWordsStays(t *testing.T) {
	const message = "a was acknowledged at 1s, and no server has it after healing (1 of 2 are lost)"
	if _, signature := Message("lost write", message, []string{"lost"}); !slices.Equal(signature, []string{"lost"}) {
		t.Errorf("the signature is %q", signature)
	}
}

func TestWordsOfWorkloadCoverItsValue(t *testing.T) {
	const words = "value-# and value-# both got token # for lock-#"
	f, err := DecodeFailure([]byte(`{"schema": 2, "test": "TestA", "plan": {"seed": "0x1"}, "property": "token reused",
		"message": "value-1 and value-2 both got token 3 for lock-1", "signature": ["` + words + `"]}`))
	if err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]bool{samebug.WrongValue: true, words: true, "other words": false} {
		today := results.FailureIn(f)
		today.Signature = []string{line}
		if got := samebug.CoversSymptom(results.FailureIn(f), today); got != want {
			t.Errorf("it covers the signature %q: %t", line, got)
		}
	}
}

func TestEndingOfTheFirstRelease(t *testing.T) {
	for _, c := range []struct {
		name, members string
		want          plan.Ended
	}{
		{"a panic", `"schema": 1, "message": "panic in node a: no"`, plan.ByPanic},
		{"a limit", `"schema": 1, "property": "time limit"`, plan.ByLimit},
		{"a check with the name of a limit", `"schema": 1, "property": "time limit", "site": {"func": "p.F"}`, ""},
		{"a later check with the words of a panic", `"schema": 2, "message": "panic in the crew"`, ""},
	} {
		f, err := DecodeFailure([]byte(`{"test": "TestA", "plan": {"seed": "0x1"}, ` + c.members + `}`))
		if err != nil {
			t.Fatal(err)
		}
		if f.Ended != c.want {
			t.Errorf("%s has ended by %q; want %q", c.name, f.Ended, c.want)
		}
	}
}

func TestMissingFile(t *testing.T) {
	if _, err := ReadFailure("testdata/none.json"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the error is %v", err)
	}
}

func TestOldLossByPowerFailureSaysSo(t *testing.T) {
	for members, want := range map[string]bool{
		`"faults": ["crash api at 4s for 1s"]`:                                  true,
		`"faults": ["kill api at 4s for 1s"]`:                                   false,
		`"faults": ["crash api at 4s for 1s", "kill api at 6s for 1s"]`:         false,
		`"faults": ["crash api at 4s for 1s"], "start": "2027-01-01T00:00:00Z"`: false,
	} {
		f, err := DecodeFailure([]byte(`{"schema": 2, "test": "TestA", "plan": {"seed": "0x1", ` + members + `},
			"anomalies": [{"kind": "lost effect", "request": "POST /notes", "client": "accepted"}]}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := f.Anomalies[0].PowerFailure; got != want {
			t.Errorf("with %s, PowerFailure is %t", members, got)
		}
	}
}
