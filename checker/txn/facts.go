package txn

import (
	"fmt"
	"slices"
)

const none = -1

// The facts of a history are what the values read tell about it, whatever else happened.
type facts struct {
	history   []Record
	counts    []bool     // by transaction: it committed, or somebody saw one of its writes
	seen      [][]source // by transaction: the versions it saw before its own writes
	wrote     [][]int32  // by transaction: the keys it wrote
	keys      []*key     // in the order of their first use
	byName    map[string]*key
	versions  map[version]*write
	arcs      []arc
	hubs      int // nodes that are no transactions
	anomalies []Anomaly
	reported  map[string]int // anomalies of each class so far
}

// A version is a value of a key.
type version struct {
	key   int32
	value int
}

// A write is who wrote a version.
type write struct {
	txn    int32
	final  bool   // the transaction's last write to that key
	before *write // its write to that key before this one, if there is one
	at     int    // of a list: the place in the longest read; none if it is not there
}

// A source says which version of a key a transaction saw.
type source struct {
	key    int32
	writer int32 // none for the initial version
	length int   // of a list
}

// A key is what is known of one key.
type key struct {
	number  int32
	name    string
	list    bool
	longest []int    // of a list: the longest read, without aborted values
	reader  int32    // who read that
	reads   []read   // of a list
	sources []reader // of a register
	writers []int32  // transactions that count
}

// A read is what a transaction found in a list before its own values.
type read struct {
	txn  int32
	list []int
}

// A reader is a transaction that saw a version of a register before its own writes.
type reader struct{ txn, writer int32 } // writer is none for the initial version

func newFacts(history []Record) (*facts, error) {
	f := &facts{history: history, byName: map[string]*key{}, reported: map[string]int{},
		versions: make(map[version]*write, len(history)), counts: make([]bool, len(history)),
		seen: make([][]source, len(history)), wrote: make([][]int32, len(history))}
	if err := f.findWriters(); err != nil {
		return nil, err
	}
	f.findCounting()
	for t := range history {
		if history[t].Outcome != Committed {
			continue
		}
		for _, k := range f.keysOf(history[t].Txn) {
			if k.list {
				f.readLists(int32(t), k)
			} else {
				f.readRegisters(int32(t), k)
			}
		}
	}
	for _, k := range f.keys {
		if k.list {
			f.orderList(k)
		} else {
			f.orderRegister(k)
		}
	}
	f.atomic()
	return f, nil
}

// perClass bounds the number of anomalies that are reported of each class.
const perClass = 3

func (f *facts) report(class string, breaks Level, text string, txns ...int32) {
	if f.reported[class]++; f.reported[class] > perClass {
		return
	}
	a := Anomaly{Class: class, breaks: breaks, Text: "  " + text}
	for _, t := range txns {
		a.Txns = append(a.Txns, f.history[t].ID)
	}
	for _, t := range txns {
		a.Text += "\n" + f.txnText(t)
	}
	f.anomalies = append(f.anomalies, a)
}

func (f *facts) id(t int32) int { return f.history[t].ID }

func (f *facts) key(name string) *key {
	k, ok := f.byName[name]
	if !ok {
		k = &key{number: int32(len(f.keys)), name: name}
		f.byName[name] = k
		f.keys = append(f.keys, k)
	}
	return k
}

func (f *facts) keysOf(txn Txn) []*key {
	var keys []*key
	for i := range txn {
		if k := f.key(txn[i].Key); !slices.Contains(keys, k) {
			keys = append(keys, k)
		}
	}
	return keys
}

// findWriters finds who wrote each version.
func (f *facts) findWriters() error {
	for t := range f.history {
		r := &f.history[t]
		last := map[*key]*write{}
		for i := range r.Txn {
			o := &r.Txn[i]
			k := f.key(o.Key)
			switch o.Kind {
			case Read:
				k.list = k.list || len(o.List) > 0
				continue
			case Append:
				k.list = true
			case Write:
			default:
				return malformed(r.ID, ": unknown operation %q: want append, write or read", o.Kind)
			}
			v := version{k.number, o.Value}
			if before := f.versions[v]; before != nil {
				return malformed(r.ID, " writes %d to %s, as transaction %d does: "+
					"values of a key must be unique", o.Value, o.Key, f.id(before.txn))
			}
			w := &write{txn: int32(t), final: true, before: last[k], at: none}
			if last[k] != nil {
				last[k].final = false
			}
			last[k], f.versions[v] = w, w
		}
	}
	for t := range f.history {
		for _, o := range f.history[t].Txn {
			if k := f.key(o.Key); k.list && (o.Kind == Write || o.Found) {
				return malformed(f.id(int32(t)), " uses %s as a register, but it is a list", o.Key)
			}
		}
	}
	return nil
}

func malformed(id int, format string, args ...any) error {
	text := fmt.Sprintf("transaction %d", id) + fmt.Sprintf(format, args...)
	return &malformedError{id: id, text: text}
}

// A malformedError says what is wrong with a transaction of a history.
type malformedError struct {
	id   int
	text string
}

func (e *malformedError) Error() string { return e.text }

// TxnID returns the ID of the transaction. Package checker puts it into its HistoryError.
func (e *malformedError) TxnID() int { return e.id }

// findCounting finds the transactions that took effect, and what they wrote.
func (f *facts) findCounting() {
	for t := range f.history {
		r := &f.history[t]
		if r.Outcome != Committed {
			continue
		}
		f.counts[t] = true
		for _, o := range r.Txn {
			if o.Kind != Read {
				continue
			}
			values, k := o.List, f.key(o.Key)
			if o.Found {
				values = []int{o.Value}
			}
			for _, v := range values[common(values, k.longest):] {
				if w := f.versions[version{k.number, v}]; w != nil && f.history[w.txn].Outcome == Uncertain {
					f.counts[w.txn] = true
				}
			}
			if len(values) > len(k.longest) {
				k.longest = values
			}
		}
	}
	for _, k := range f.keys {
		k.longest = nil
	}
	for t := range f.history {
		if !f.counts[t] {
			continue
		}
		for _, o := range f.history[t].Txn {
			if k := f.key(o.Key); o.Kind != Read && !slices.Contains(f.wrote[t], k.number) {
				f.wrote[t] = append(f.wrote[t], k.number)
				k.writers = append(k.writers, int32(t))
			}
		}
	}
}

// common returns the length of the shorter list if the other begins with it, else 0. What two
// readers have in common is looked at once.
func common(a, b []int) int {
	if n := min(len(a), len(b)); slices.Equal(a[:n], b[:n]) {
		return n
	}
	return 0
}

// before notes that transaction a came before b.
func (f *facts) before(a, b int32, kind arcKind, k *key) {
	if a != b {
		f.arcs = append(f.arcs, arc{a, b, k.number, kind})
	}
}

// writer returns who wrote a version, if that transaction counts. It reports versions that nobody
// wrote, and those of aborted transactions.
func (f *facts) writer(t int32, k *key, value int) *write {
	w := f.versions[version{k.number, value}]
	switch {
	case w == nil:
		f.report(classPhantom, ReadUncommitted,
			fmt.Sprintf("T%d read %d from %s, which nobody wrote", f.id(t), value, k.name), t)
	case f.history[w.txn].Outcome == Aborted:
		f.report(classAbortedRead, ReadCommitted, fmt.Sprintf(
			"T%d read %d from %s, but T%d, which wrote it, aborted", f.id(t), value, k.name, f.id(w.txn)),
			w.txn, t)
		return nil
	}
	return w
}

// readRegisters takes in what a committed transaction did to one register.
func (f *facts) readRegisters(t int32, k *key) {
	var own, first *Op  // its last write, and its first read if that came before its writes
	last := int32(none) // who wrote what it read last, since its last write
	for i := range f.history[t].Txn {
		o := &f.history[t].Txn[i]
		if o.Key != k.name {
			continue
		}
		if o.Kind == Write {
			if last != none {
				f.before(last, t, arcWW, k) // it wrote over what it had read
			}
			own, last = o, none
			continue
		}
		last = none
		var w *write
		if o.Found {
			if w = f.writer(t, k, o.Value); w == nil {
				continue
			}
		}
		switch {
		case w != nil && w.txn == t && (own == nil || own.Value != o.Value):
			f.internal(t, k, o)
			continue
		case own != nil && (!o.Found || own.Value != o.Value),
			own == nil && first != nil && (first.Found != o.Found || first.Value != o.Value):
			f.internal(t, k, o)
		case own == nil && first == nil:
			first = o
			writer := int32(none)
			if w != nil {
				writer = w.txn
			}
			f.seen[t] = append(f.seen[t], source{k.number, writer, 0})
			k.sources = append(k.sources, reader{t, writer})
		}
		if w == nil || w.txn == t {
			continue
		}
		if own != nil {
			f.before(t, w.txn, arcWW, k) // what it had written was written over
		}
		last = w.txn
		f.before(w.txn, t, arcWR, k)
		f.intermediate(t, k, w, o.Value)
	}
}

// internal reports a read that does not fit what the transaction itself did before.
func (f *facts) internal(t int32, k *key, o *Op) {
	f.report(classInternal, ReadAtomic, fmt.Sprintf(
		"T%d read %s otherwise than it had read and written before: %v", f.id(t), k.name, o), t)
}

// intermediate reports a read of a version that its writer itself replaced.
func (f *facts) intermediate(t int32, k *key, w *write, value int) {
	if !w.final && w.txn != t {
		f.report(classIntermediate, ReadCommitted, fmt.Sprintf(
			"T%d read %d from %s, but T%d wrote more to it later", f.id(t), value, k.name, f.id(w.txn)),
			w.txn, t)
	}
}

// readLists takes in what a committed transaction did to one list.
func (f *facts) readLists(t int32, k *key) {
	var (
		own   []int
		first *read
	)
	for i := range f.history[t].Txn {
		o := &f.history[t].Txn[i]
		if o.Key != k.name {
			continue
		}
		if o.Kind != Read {
			own = append(own, o.Value)
			continue
		}
		list := f.elements(t, k, o.List)
		// Its own values at the end say nothing about the order of versions: a store may hold them
		// back until the transaction commits.
		before, held := len(list), len(own)
		for before > 0 && held > 0 && list[before-1] == own[held-1] {
			before, held = before-1, held-1
		}
		list = list[:before:before]
		mine := func(w Op) bool {
			return w.Kind == Append && w.Key == k.name && slices.Contains(list, w.Value)
		}
		if held > 0 || slices.ContainsFunc(f.history[t].Txn, mine) ||
			first != nil && !slices.Equal(first.list, list) {
			f.internal(t, k, o)
		}
		k.reads = append(k.reads, read{t, list})
		if first == nil {
			first = &read{t, list}
			writer := int32(none)
			if before > 0 {
				writer = f.versions[version{k.number, list[before-1]}].txn
			}
			f.seen[t] = append(f.seen[t], source{k.number, writer, before})
		}
		if before > len(k.longest) {
			k.longest, k.reader = list, t
		}
	}
}

// elements returns a list without values that aborted, that nobody appended, or that are there
// twice.
func (f *facts) elements(t int32, k *key, list []int) []int {
	known := common(list, k.longest)
	kept := list[:known:known]
	there := map[int]bool{}
	for _, v := range list[known:] {
		w := f.writer(t, k, v)
		if there[v] || slices.Contains(list[:known], v) {
			f.report(classDuplicate, ReadUncommitted, fmt.Sprintf(
				"T%d read %s as %s, with %d twice", f.id(t), k.name, listText(list), v), t)
		} else if w != nil {
			kept = append(kept, v)
		}
		there[v] = true
	}
	return kept
}
