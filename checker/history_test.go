package checker

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks/checkerclock"
)

func TestHistoryConcurrent(t *testing.T) {
	var (
		h  History[Op[int], OpResult[int]]
		mu sync.Mutex
		v  int
		wg sync.WaitGroup
	)
	for c := range 8 {
		wg.Go(func() {
			for i := range 200 {
				in := Op[int]{Kind: Read}
				if i%2 == 0 {
					in = Op[int]{Kind: Write, Value: 1 + c*1000 + i}
				}
				h.Do(c, in, func() (OpResult[int], error) {
					mu.Lock()
					defer mu.Unlock()
					if in.Kind == Write {
						v = in.Value
					}
					return OpResult[int]{Value: v}, nil
				})
				if i%50 == 0 {
					h.Operations() // while others record
				}
			}
		})
	}
	wg.Wait()
	if r := Linearizable(t, Register(0), &h); r.Operations != 1600 {
		t.Errorf("%d operations, want 1600", r.Operations)
	}
}

func TestOutcomes(t *testing.T) {
	var h History[string, int]
	refused := errors.New("refused")
	dial := fmt.Errorf("dial: %w", Failed(refused))
	for _, err := range []error{nil, Failed(refused), dial, refused} {
		if _, got := h.Do(1, "x", func() (int, error) { return 7, err }); got != err {
			t.Errorf("Do returned %v, want %v", got, err)
		}
	}
	func() {
		defer func() { recover() }()
		h.Do(1, "panics", func() (int, error) { panic("boom") })
	}()
	want := []Outcome{OutcomeOK, OutcomeFailed, OutcomeFailed, OutcomeUnknown, OutcomeUnknown}
	for i, o := range h.Operations() {
		if o.Outcome != want[i] || o.Pending != (i == 4) || o.ID != i {
			t.Errorf("operation %d: %+v, want outcome %v", i, o, want[i])
		}
	}
	retried := errors.Join(errors.New("timed out"), dial)
	if outcomeOf(retried) != OutcomeUnknown || outcomeOf(errors.Join(dial, dial)) != OutcomeFailed {
		t.Error("of several attempts, each has to do nothing")
	}
	if !errors.Is(Failed(refused), refused) || Failed(nil) != nil {
		t.Error("Failed does not wrap")
	}
}

func TestHistoryInWorld(t *testing.T) {
	step := uint64(40)
	checkerclock.World = func() (uint64, time.Duration, bool) {
		step++
		return step, time.Duration(step) * time.Millisecond, true
	}
	defer func() { checkerclock.World = nil }()
	var h History[string, int]
	h.Do(0, "a", func() (int, error) { return 0, nil })
	o := h.Operations()[0]
	if o.Call != (Stamp{1, 41, 41 * time.Millisecond}) ||
		o.Return != (Stamp{2, 42, 42 * time.Millisecond}) {
		t.Errorf("%+v", o)
	}
}

func TestTextOfValues(t *testing.T) {
	long := strings.Repeat("é", 5000)
	for value, want := range map[string]string{
		"plain, with a space": "write(plain, with a space)", "": `write("")`, "a\nb": `write("a\nb")`,
		" ": `write(" ")`, long: "write(" + long[:60] + " … " + long[:60] + " (10000 bytes))",
	} {
		if got := (Op[string]{Kind: Write, Value: value}).String(); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

// TestOtherModelsOperation checks that an operation of another model is no violation.
func TestOtherModelsOperation(t *testing.T) {
	for _, outcome := range []Outcome{OutcomeOK, OutcomeUnknown} {
		ops := []Operation[iop, ires]{{In: iop{Kind: Put, Value: 1}, Outcome: outcome}}
		r := Check(KeyValue[int](), ops, Config{})
		if r.Verdict != Unknown || !strings.Contains(r.String(), `has no operation "put", only ["read"`) {
			t.Errorf("%s", r)
		}
	}
}
