package workload

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/terrella-go/terrella/checker"
	"github.com/terrella-go/terrella/sim"
)

// A Log appends values to one ordered log, and reads it. Offsets may have gaps, and reads may lag. The log has
// to keep all records. Its properties are:
//
//   - "lost write": no server has a record at the end that was acknowledged or read.
//   - "replicas differ": one server has a record at the end, and another does not.
//   - "offset reused": two values have the same offset.
//   - "duplicate record": one value has two offsets.
//   - "wrong order": an append gets a lower offset than an earlier one, or a read is out of order.
//   - "read skips a record": a read leaves out a record before the last that it returns.
//   - "phantom value": a record has a value that nobody appended, or whose append failed.
type Log[C any] struct {
	// Append returns the offset of the new record. Offsets are not negative.
	Append func(ctx context.Context, c C, value string) (offset int64, err error)
	// Read returns the first records whose offset is at least from. It may return as few as it likes, but none
	// only if the server has none.
	Read func(ctx context.Context, c C, from int64) ([]Record, error)
}

// A Record is an entry of a [Log].
type Record struct {
	Offset int64
	Value  string
}

// records are the answer of a read, or the one record of an append.
type records []Record

func (r records) String() string {
	text := func(r Record) string { return fmt.Sprintf("%s at offset %d", r.Value, r.Offset) }
	switch len(r) {
	case 0:
		return "no records"
	case 1:
		return text(r[0])
	}
	return fmt.Sprintf("%d records, from %s to %s", len(r), text(r[0]), text(r[len(r)-1]))
}

type logOp = checker.Operation[call, records]

func (l Log[C]) begin(r *run[C]) ending[C] {
	r.need(l.Append != nil && l.Read != nil, "a Log", "Append and Read")
	var h checker.History[call, records]
	// read returns records, and the offset behind them.
	read := func(c *client[C], from int64) (records, int64, error) {
		in := call{kind: "read", number: from, server: c.server}
		found, err := do(c, &h, in, func(ctx context.Context, conn C) (records, error) {
			found, err := l.Read(ctx, conn, from)
			found = slices.Clone(found)
			for i := range found {
				found[i].Value = r.nameOf(found[i].Value)
			}
			return found, err
		})
		if err != nil || len(found) == 0 {
			return nil, from, err
		}
		return found, max(from, found[len(found)-1].Offset+1), nil
	}
	add := func(c *client[C]) error {
		in := call{kind: "append", value: r.newValue(), server: c.server}
		_, err := do(c, &h, in, func(ctx context.Context, conn C) (records, error) {
			offset, err := l.Append(ctx, conn, r.padded(in.value))
			return records{{offset, in.value}}, err
		})
		return err
	}
	anyKind := r.mix("log", "append", "read")
	r.start(func(c *client[C]) func() {
		var next int64
		return func() {
			if sim.Draw(r.w, anyKind, "op") == "read" {
				_, next, _ = read(c, next)
			} else {
				add(c)
			}
		}
	})
	readAll := func(c *client[C]) (values []string, _ error) {
		for from := int64(0); ; {
			found, next, err := read(c, from)
			if next == from {
				return values, err
			}
			for _, record := range found {
				values = append(values, record.Value)
			}
			from = next
		}
	}
	inspect := func() {
		final := settle(r, kindOfCall("read", &h), readAll, func(final [][]string) bool {
			return holds(func(f *findings) { checkFinal(f, r.Servers, final, durable(h.Operations())) })
		})
		f, ops := r.verdict.of(&h), h.Operations()
		checkFinal(f, r.Servers, final, durable(ops))
		checkLog(f, ops)
	}
	readFirst := readingOf(kindOfCall("read", &h), func(c *client[C]) (records, error) {
		found, _, err := read(c, 0)
		return found, err
	})
	return ending[C]{inspect: inspect, reading: readFirst, resume: func() {
		if r.insist(kindOfCall("append", &h), add) {
			inspect()
		}
	}}
}

// durable returns the values that were acknowledged or read.
func durable(ops []logOp) (wanted []acknowledged) {
	seen := make(map[string]bool)
	for _, op := range ops {
		for _, record := range op.Out {
			if op.Outcome != checker.OutcomeOK || seen[record.Value] {
				continue
			}
			seen[record.Value] = true
			a := acknowledgedBy(record.Value, op.In.server, op.Return)
			if op.In.kind == "read" {
				a.how = fmt.Sprintf("read through %s at %v", op.In.server, when(op.Return))
			}
			wanted = append(wanted, a)
		}
	}
	return wanted
}

// checkLog checks that all answers fit one log.
func checkLog(f *findings, ops []logOp) {
	type sighting struct {
		Record
		op *logOp
	}
	where := func(s sighting) string {
		return fmt.Sprintf("%s through %s at %v", s.op.In.kind, s.op.In.server, when(s.op.Return))
	}
	appends := writesOf(ops, "append")
	byOffset, byValue := make(map[int64]sighting), make(map[string]sighting)
	for i := range ops {
		if ops[i].Outcome != checker.OutcomeOK {
			continue
		}
		for _, record := range ops[i].Out {
			s := sighting{record, &ops[i]}
			checkWritten(f, appends, s.Value, s.op.In.server)
			if first, ok := byOffset[s.Offset]; !ok {
				byOffset[s.Offset] = s
			} else if first.Value != s.Value {
				f.add("offset reused", []int{first.op.ID, s.op.ID}, "%s (%s) and %s (%s) both have offset %d",
					first.Value, where(first), wrongValue(s.Value), where(s), s.Offset)
			}
			if first, ok := byValue[s.Value]; !ok {
				byValue[s.Value] = s
			} else if first.Offset != s.Offset {
				f.add("duplicate record", nil, "%s has offset %d (%s) and offset %d (%s)",
					doubledValue(s.Value), first.Offset, where(first), s.Offset, where(s))
			}
		}
	}
	height := func(op *logOp) int64 {
		if op.In.kind == "read" {
			return 0
		}
		return op.Out[0].Offset + 1
	}
	inTimeOrder(ops, height, func(earlier, later *logOp) {
		if height(later) < height(earlier) {
			f.add("wrong order", []int{earlier.ID, later.ID}, "%v was appended after %v had been acknowledged",
				wrongRecord(later.Out[0]), earlier.Out)
		}
	})
	offsets := slices.Sorted(maps.Keys(byOffset))
	for _, op := range ops {
		if op.In.kind != "read" || op.Outcome != checker.OutcomeOK {
			continue
		}
		next, ordered := op.In.number, true
		for _, record := range op.Out {
			if record.Offset < next {
				ordered = false
				f.add("wrong order", []int{op.ID}, "%v returns %v, but the next offset should be at least %d",
					op.In, wrongRecord(record), next)
			}
			next = record.Offset + 1
		}
		first, _ := slices.BinarySearch(offsets, op.In.number)
		for i, at := 0, first; ordered && i < len(op.Out); at++ {
			switch due := byOffset[offsets[at]]; {
			case due.Offset == op.Out[i].Offset:
				i++
			case f.noted[subject{lostWrite, due.Value}]: // no read could have returned it
			default:
				f.add("read skips a record", []int{due.op.ID, op.ID}, "%v (%s) is left out by %v, which returns %v",
					wrongRecord(due.Record), where(due), op.In, op.Out)
			}
		}
	}
}
