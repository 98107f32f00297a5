//go:build ignore

package runtime

import (
	"internal/abi"
	"internal/goarch"
	"internal/runtime/maps"
	"internal/stringslite"
	"unsafe"
)

// simFingerprint returns a number that changes when the value at an address does, or what it points to.
// It looks at a bounded part of a large value, and only at the length of a large map or a channel. Zeros
// count for nothing, so an empty map is like none. It is in the runtime because it reads the memory of
// other processes, which the race detector must not see.
func simFingerprint(t *_type, at uintptr) uint64 {
	f := simPrint{left: simPrintValues}
	f.add(t, at, 1, simPrintDepth)
	return f.sum
}

const (
	simPrintValues = 256  // how many values a fingerprint takes in
	simPrintBytes  = 4096 // of each string, and of each array of numbers
	simPrintKeys   = 64   // how large a map may be whose entries it takes in
	simPrintDepth  = 4    // how many pointers it follows in a row
)

type simPrint struct {
	sum  uint64
	left int
}

func (f *simPrint) note(key, value uint64) {
	if value != 0 {
		f.sum += simMix(key + simMix(value))
	}
}

// add takes in a value. The key stands for the way that has led to it.
func (f *simPrint) add(t *_type, at uintptr, key uint64, depth int) {
	if f.left--; f.left < 0 || t.Size_ == 0 {
		return
	}
	word := func(i uintptr) uintptr { return *(*uintptr)(unsafe.Pointer(at + i*goarch.PtrSize)) }
	switch t.Kind() {
	case abi.Pointer:
		f.follow(t.Elem(), word(0), 1, key, depth)
	case abi.Slice:
		f.note(key, uint64(word(1)))
		f.follow(t.Elem(), word(0), word(1), key, depth)
	case abi.String:
		f.note(key, uint64(word(1)))
		f.follow(abi.TypeOf(byte(0)), word(0), word(1), key, 1)
	case abi.Map, abi.Chan: // both begin with their length
		f.follow(abi.TypeOf(0), word(0), 1, key, 1)
		if t.Kind() == abi.Map && depth >= simPrintDepth-1 {
			f.addEntries(t, (*maps.Map)(unsafe.Pointer(word(0))), key)
		}
	case abi.Func: // it begins with its code
		f.follow(abi.TypeOf(0), word(0), 1, key, 1)
	case abi.Interface:
		f.addInterface(t, at, key, depth)
	case abi.Array:
		f.addElements(t.Elem(), at, uintptr(t.Len()), key, depth)
	case abi.Struct:
		f.addStruct(t, at, key, depth)
	case abi.UnsafePointer:
	default:
		f.addElements(t, at, 1, key, depth)
	}
}

// follow takes in n values that a pointer leads to, unless they are in mapped memory, which may be gone.
func (f *simPrint) follow(t *_type, at, n uintptr, key uint64, depth int) {
	md, span := &firstmoduledata, spanOfHeap(at)
	if depth > 0 && (span != nil && at+n*t.Size_ <= span.limit || md.text <= at && at+n*t.Size_ <= md.end) {
		f.addElements(t, at, n, simMix(key), depth-1)
	}
}

func (f *simPrint) addElements(t *_type, at, n uintptr, key uint64, depth int) {
	if t.Kind() <= abi.Complex128 {
		for i, b := range unsafe.Slice((*byte)(unsafe.Pointer(at)), min(n*t.Size_, simPrintBytes)) {
			f.note(key+uint64(i), uint64(b))
		}
		return
	}
	for i := uintptr(0); i < n && f.left > 0; i++ {
		f.add(t, at+i*t.Size_, simMix(key+uint64(i)), depth)
	}
}

// addEntries takes in the entries of a small map, in a way that does not depend on their order.
func (f *simPrint) addEntries(t *_type, m *maps.Map, key uint64) {
	if !m.SimSettled() || m.Used() > simPrintKeys {
		return
	}
	it := maps.SimUnordered(t, m)
	for it.Next(); it.Key() != nil; it.Next() {
		whole := *f
		*f = simPrint{left: simPrintValues / 16}
		f.add(t.Key(), uintptr(it.Key()), 1, 1)
		f.add(t.Elem(), uintptr(it.Elem()), 2, 1)
		entry := f.sum
		*f = whole
		f.note(key, entry)
	}
}

func (f *simPrint) addInterface(t *_type, at uintptr, key uint64, depth int) {
	dynamic := (*eface)(unsafe.Pointer(at))._type
	if dynamic == nil {
		return
	}
	if t.NumMethod() > 0 {
		dynamic = (*iface)(unsafe.Pointer(at)).tab.Type
	}
	f.note(key, uint64(dynamic.Hash))
	if data := at + goarch.PtrSize; dynamic.IsDirectIface() {
		f.add(dynamic, data, simMix(key), depth)
	} else {
		f.follow(dynamic, *(*uintptr)(unsafe.Pointer(data)), 1, key, depth)
	}
}

func (f *simPrint) addStruct(t *_type, at uintptr, key uint64, depth int) {
	fields := t.StructType().Fields
	switch name := toRType(t).string(); {
	case stringslite.HasPrefix(name, "atomic.Pointer["): // its first field, an empty array, has the type
		f.follow(fields[0].Typ.Elem().Elem(), *(*uintptr)(unsafe.Pointer(at)), 1, key, depth)
		return
	case stringslite.HasPrefix(name, "sync.HashTrieMap["): // a sync.Map sets up the rest when it is first read
		for len(fields) > 1 && fields[0].Name.Name() != "root" {
			fields = fields[1:]
		}
		fields = fields[:1]
	case name == "sync.Mutex", name == "sync.RWMutex", name == "sync.Once", name == "sync.Pool", name == "sync.Cond":
		return // to use one is not to change what a test could check
	}
	for i, field := range fields {
		f.add(field.Typ, at+field.Offset, simMix(key+uint64(i)), depth)
	}
}
