package checker

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/terrella-go/terrella/checker/txn"
)

// A Kind names what an operation of a ready model, or of a transaction, does.
type Kind = txn.Kind

// The kinds of operations of the ready models.
const (
	Read     Kind = "read"     // register, key-value store, counter, log, bank
	Write    Kind = "write"    // register, key-value store
	CAS      Kind = "cas"      // register, key-value store: write Value if the value is Old
	Delete   Kind = "delete"   // key-value store
	Add      Kind = "add"      // set, multiset, counter
	Remove   Kind = "remove"   // set, multiset
	Contains Kind = "contains" // set, multiset
	Put      Kind = "put"      // queue, stack, priority queue
	Take     Kind = "take"     // queue, stack, priority queue
	Append   Kind = "append"   // log
	Acquire  Kind = "acquire"  // lock, lease
	Renew    Kind = "renew"    // lease
	Release  Kind = "release"  // lock, lease
	NewID    Kind = "new id"   // unique IDs
	Transfer Kind = "transfer" // bank
)

// An Op is the input of most ready models. Fields that the kind does not need are zero.
type Op[V comparable] struct {
	Kind  Kind   `json:"kind"`
	Key   string `json:"key,omitempty"`  // which register, key or lock; each is checked on its own
	Value V      `json:"value,omitzero"` // what is written, added or put; who acquires or releases
	Old   V      `json:"old,omitzero"`   // what the Value of a compare-and-set replaces

	Priority int64 `json:"priority,omitzero"` // of a put into a priority queue; the lowest is first
}

// An OpResult is the output of most ready models.
type OpResult[V comparable] struct {
	Value V `json:"value,omitzero"` // what was read or taken
	// OK says that a key was found, a swap happened, an element was added, removed or present, a
	// queue was not empty, a lock was acquired or released. Writes, and reads of registers, ignore it.
	OK bool `json:"ok,omitzero"`
}

func (o *Op[V]) kind() Kind { return o.Kind }

// String returns the operation as a call, such as "write(x, 3)".
func (o Op[V]) String() string {
	var args []string
	if o.Key != "" {
		args = append(args, o.Key)
	}
	switch o.Kind {
	case CAS:
		args = append(args, textOf(o.Old)+" => "+textOf(o.Value))
	case Write, Add, Remove, Contains, Put, Append, Acquire, Release:
		args = append(args, textOf(o.Value))
	}
	return string(o.Kind) + "(" + strings.Join(args, ", ") + ")"
}

func describeOp[V comparable](in Op[V], out *OpResult[V]) string {
	if out == nil {
		return in.String() + " -> ?"
	}
	switch in.Kind {
	case Write, Put, Delete:
		return in.String()
	case CAS, Add, Remove, Contains, Acquire, Release:
		return fmt.Sprintf("%v -> %v", in, out.OK)
	case Take:
		if !out.OK {
			return in.String() + " -> empty"
		}
	}
	return in.String() + " -> " + textOf(out.Value)
}

// textOf returns the text of a value on one line. Quotes show where an empty one is, or what else
// can't be seen. A long one loses its middle.
func textOf(v any) string {
	const ends = 60
	text := fmt.Sprint(v)
	size := len(text)
	if size > 4*ends {
		text = strings.ToValidUTF8(text[:ends]+" … "+text[size-ends:], "")
	}
	hidden := func(r rune) bool { return !unicode.IsPrint(r) }
	if strings.TrimSpace(text) != text || text == "" || strings.ContainsFunc(text, hidden) {
		text = strconv.Quote(text)
	}
	if size > 4*ends {
		text += fmt.Sprintf(" (%d bytes)", size)
	}
	return text
}
