package memory

import (
	"bytes"
	"encoding/binary"
	"syscall"
	"testing"
)

// foreign is the memory of another process: it only hands out copies. Its first byte has the address base.
type foreign []byte

const base = 0x1000

func (f foreign) part(at Addr, size int) ([]byte, error) {
	from := int(at.Offset) - base
	if size > 0 && (from < 0 || from+size > len(f)) {
		return nil, syscall.EFAULT
	}
	return f[max(from, 0):][:size], nil
}

func (f foreign) Read(at Addr, size int) ([]byte, error) {
	b, err := f.part(at, size)
	return bytes.Clone(b), err
}

func (f foreign) Buffer(_ Addr, size int) ([]byte, error) { return make([]byte, size), nil }

func (f foreign) Write(at Addr, b []byte) error {
	to, err := f.part(at, len(b))
	copy(to, b)
	return err
}

func (f foreign) Pointer(at Addr) (Addr, error) {
	n, err := Load[uintptr](f, at)
	return Addr{Offset: n}, err
}

func (foreign) Text(Addr) (string, error)                   { return "", syscall.ENOSYS }
func (foreign) Manage(uintptr, [6]uintptr) (uintptr, error) { return 0, syscall.ENOSYS }

func TestStructuresReachMemoryThatIsCopied(t *testing.T) {
	m, at := make(foreign, 16), Addr{Offset: base}
	if err := Store(m, at.Add(8), [2]uint32{7, 9}); err != nil || binary.NativeEndian.Uint32(m[12:]) != 9 {
		t.Errorf("the memory holds %v after %v", m, err)
	}
	if got, err := Load[[2]uint32](m, at.Add(8)); got != [2]uint32{7, 9} || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := Load[uint64](m, at.Add(9)); err != syscall.EFAULT {
		t.Errorf("a load over the end: %v", err)
	}
	if err := Store(m, Addr{}, 1); err != syscall.EFAULT {
		t.Errorf("a store to address 0: %v", err)
	}
}

// withVector returns memory with ten letters, and a vector of pieces in it. Each is an index and a size.
func withVector(t *testing.T, pieces ...[2]int64) (foreign, Vector) {
	m := append(foreign("abcdefghij"), make([]byte, 6+16*len(pieces))...)
	v := Vector{At: Addr{Offset: base + 16}, Len: len(pieces)}
	for i, p := range pieces {
		if err := Store(m, v.At.Add(16*i), [2]int64{base + p[0], p[1]}); err != nil {
			t.Fatal(err)
		}
	}
	return m, v
}

func TestVectorsKeepTheOrderOfTheirPieces(t *testing.T) {
	m, v := withVector(t, [2]int64{6, 3}, [2]int64{-base, 0}, [2]int64{0, 4})
	if got, err := v.Join(m); string(got) != "ghiabcd" || err != nil {
		t.Errorf("got %q, %v", got, err)
	}
	if err := v.Spread(m, []byte("12345")); string(m[:10]) != "45cdef123j" || err != nil {
		t.Errorf("the memory holds %q after %v", m[:10], err)
	}
}

func TestWrongVectorsAreErrors(t *testing.T) {
	for want, pieces := range map[error][][2]int64{
		syscall.EFAULT: {{0, 1}, {500, 1}},
		syscall.EINVAL: {{0, 1 << 62}, {0, 1 << 62}},
	} {
		m, v := withVector(t, pieces...)
		if _, err := v.Join(m); err != want {
			t.Errorf("%v: got %v; want %v", pieces, err, want)
		}
	}
}
