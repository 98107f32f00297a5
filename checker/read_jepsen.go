package checker

import (
	"fmt"
	"io"
	"strings"

	"github.com/terrella-go/terrella/checker/jepsen"
	"github.com/terrella-go/terrella/checker/txn"
)

// ReadJepsen reads a history that Jepsen, Maelstrom, Knossos or Elle wrote: EDN, a table or a log.
//
// For each operation it calls decode with the call, the completion (nil if there is none), and the
// operation, of which only In and Out are missing. [DecodeRegister], [DecodeCounter], [DecodeSet],
// [DecodeQueue] and [DecodeTxn] decode the common workloads. The outcome is ok, failed for :fail,
// and unknown for :info. Errors name the line.
func ReadJepsen[In, Out any](
	r io.Reader, decode func(call, completion *jepsen.Event, op *Operation[In, Out]) error,
) ([]Operation[In, Out], error) {
	events, err := jepsen.Read(r)
	if err != nil {
		if text, ofText := strings.CutPrefix(err.Error(), "jepsen: "); ofText {
			err = foreignError{err, atLine(text)}
		}
		return nil, err
	}
	var (
		ops         []Operation[In, Out]
		lines       []int
		completions []*jepsen.Event
		calls       []*jepsen.Event
		open        = map[int]int{} // by process
	)
	for i := range events {
		e := &events[i]
		at, isOpen := open[e.Process]
		stamp := Stamp{Order: uint64(i), At: e.Time}
		switch {
		case e.Type == "invoke" && isOpen:
			return nil, &HistoryError{Op: len(ops), Line: e.Line, Problem: fmt.Sprintf(
				"process %d calls it while its operation %d, of line %d, is open", e.Process, at, lines[at])}
		case e.Type == "invoke":
			open[e.Process] = len(ops)
			ops = append(ops, Operation[In, Out]{ID: len(ops), Client: e.Process, Call: stamp,
				Outcome: OutcomeUnknown, Pending: true})
			lines, calls = append(lines, e.Line), append(calls, e)
			completions = append(completions, nil)
		case !isOpen:
			return nil, &HistoryError{Op: -1, Line: e.Line, Problem: fmt.Sprintf(
				"process %d completes an operation that it did not call", e.Process)}
		default:
			delete(open, e.Process)
			op := &ops[at]
			op.Return, op.Pending, completions[at] = stamp, false, e
			op.Outcome = map[string]Outcome{
				"ok": OutcomeOK, "fail": OutcomeFailed, "info": OutcomeUnknown}[e.Type]
		}
	}
	drains := map[int][]Out{}
	for i := range ops {
		err := decode(calls[i], completions[i], &ops[i])
		if d, ok := err.(drained[Out]); ok {
			drains[i] = d
		} else if err != nil {
			return nil, &HistoryError{Op: i, Line: lines[i], Problem: err.Error()}
		}
	}
	if len(drains) > 0 {
		ops, lines = expand(ops, lines, drains)
	}
	return ops, validateLines(ops, lines)
}

// DecodeRegister decodes :read, :write and :cas of numbers for [ReadJepsen], with or without
// independent keys. Absent is the value that stands for nil.
//
// An operation that ended with :fail did nothing. It says nothing about the value, for whatever
// reason it failed.
func DecodeRegister(
	absent int,
) func(call, completion *jepsen.Event, op *Operation[Op[int], OpResult[int]]) error {
	number := func(v any, n *int) error {
		switch v := v.(type) {
		case nil:
			*n = absent
		case int64:
			*n = int(v)
		default:
			return fmt.Errorf("want a number, have %v", v)
		}
		return nil
	}
	return func(call, completion *jepsen.Event, op *Operation[Op[int], OpResult[int]]) error {
		op.In.Kind = Kind(call.F)
		key, value := independent(call)
		if key != nil {
			op.In.Key = fmt.Sprint(key)
		}
		switch op.In.Kind {
		case Read:
			if op.Outcome != OutcomeOK {
				return nil
			}
			_, found := independent(completion)
			return number(found, &op.Out.Value)
		case Write:
			return number(value, &op.In.Value)
		case CAS:
			pair, _ := value.([]any)
			if len(pair) != 2 {
				return fmt.Errorf("want [old new], have %v", value)
			}
			op.Out.OK = op.Outcome == OutcomeOK
			if err := number(pair[0], &op.In.Old); err != nil {
				return err
			}
			return number(pair[1], &op.In.Value)
		}
		return fmt.Errorf("unknown operation %q: want read, write or cas", call.F)
	}
}

// independent returns the key and the value of an event. Workloads with independent keys write them
// as [key value], and a :cas as [key [old new]].
func independent(e *jepsen.Event) (key, value any) {
	pair, _ := e.Value.([]any)
	if len(pair) != 2 {
		return e.Key, e.Value
	}
	if _, nested := pair[1].([]any); nested || e.F != string(CAS) {
		return pair[0], pair[1]
	}
	return e.Key, e.Value
}

// DecodeTxn decodes the transactions of Jepsen's and Elle's workloads for [ReadJepsen], such as
// [[:append 3 2] [:r 4 [1 2]] [:w 5 1]].
func DecodeTxn(call, completion *jepsen.Event, op *Operation[Txn, Txn]) (err error) {
	if op.In, err = microOps(call.Value); err != nil {
		return err
	}
	for i := range op.In {
		if o := &op.In[i]; o.Kind == txn.Read {
			o.List, o.Found, o.Value = nil, false, 0
		}
	}
	if op.Outcome == OutcomeOK {
		op.Out, err = microOps(completion.Value)
	}
	return err
}

func microOps(v any) (Txn, error) {
	list, ok := v.([]any)
	if !ok {
		return nil, fmt.Errorf("want a vector of operations, have %v", v)
	}
	var ops Txn
	for _, e := range list {
		parts, _ := e.([]any)
		if len(parts) != 3 {
			return nil, fmt.Errorf("want [operation key value], have %v", e)
		}
		o := txn.Op{Key: fmt.Sprint(parts[1])}
		number, isNumber := parts[2].(int64)
		elements, isList := parts[2].([]any)
		switch f, _ := parts[0].(jepsen.Keyword); {
		case f == "append" && isNumber:
			o.Kind, o.Value = txn.Append, int(number)
		case f == "w" && isNumber:
			o.Kind, o.Value = txn.Write, int(number)
		case f == "r" && isNumber:
			o.Kind, o.Value, o.Found = txn.Read, int(number), true
		case f == "r" && (isList || parts[2] == nil):
			o.Kind = txn.Read
			for _, x := range elements {
				n, ok := x.(int64)
				if !ok {
					return nil, fmt.Errorf("want a list of numbers, have %v", parts[2])
				}
				o.List = append(o.List, int(n))
			}
		default:
			return nil, fmt.Errorf("want :append, :w or :r with a number or a list, have %v", e)
		}
		ops = append(ops, o)
	}
	return ops, nil
}
