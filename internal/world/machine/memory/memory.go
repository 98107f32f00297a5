// Package memory is how the handlers of system calls reach the memory of their caller. The caller may
// be a goroutine of this process, or a thread of another.
package memory

import (
	"syscall"
	"unsafe"
)

// An Addr is an address in the caller's memory.
//
// The stack of a goroutine moves when it grows, and Go corrects only pointers then. So an address that
// may lie in a stack has a Base. For the same reason no Addr may be stored on the heap.
type Addr struct {
	Base   unsafe.Pointer
	Offset uintptr // the whole address, if there is no Base
}

// Add returns the address n bytes further on.
func (a Addr) Add(n int) Addr { return Addr{a.Base, a.Offset + uintptr(n)} }

// Null reports whether the address is 0.
func (a Addr) Null() bool { return a == Addr{} }

// Memory is the memory of a caller. A method fails with EFAULT where the caller has none.
//
// The slices of Read and Buffer are either copies or the memory itself. They are valid during the
// system call, and must not be stored on the heap. What is changed in them has to be given to Write.
type Memory interface {
	// Read returns the bytes at an address.
	Read(at Addr, size int) ([]byte, error)
	// Buffer returns room for the bytes that will be written to an address. Its contents are undefined.
	Buffer(at Addr, size int) ([]byte, error)
	// Write stores bytes at an address.
	Write(at Addr, b []byte) error
	// Text returns the string at an address, without the zero at its end.
	Text(at Addr) (string, error)
	// Pointer returns the address that is stored at an address.
	Pointer(at Addr) (Addr, error)
	// Manage has Linux make a call in the caller that concerns only its memory, such as mprotect.
	Manage(trap uintptr, args [6]uintptr) (uintptr, error)
}

// Load returns the structure at an address. T must hold no pointers.
func Load[T any](m Memory, at Addr) (v T, err error) {
	b, err := m.Read(at, int(unsafe.Sizeof(v)))
	if err != nil {
		return v, err
	}
	return Slice[T](b)[0], nil
}

// Store writes a structure to an address. T must hold no pointers.
func Store[T any](m Memory, at Addr, v T) error {
	b, err := m.Buffer(at, int(unsafe.Sizeof(v)))
	if err != nil {
		return err
	}
	Slice[T](b)[0] = v
	return m.Write(at, b)
}

// Slice returns the structures that some bytes hold, without a copy.
func Slice[T any](b []byte) []T {
	var v T
	return unsafe.Slice((*T)(unsafe.Pointer(unsafe.SliceData(b))), len(b)/int(unsafe.Sizeof(v)))
}

// BytesOf returns a copy of the bytes of a structure.
func BytesOf[T any](v *T) []byte {
	return append([]byte(nil), unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v))...)
}

// Set stores a number in a field whose type differs between architectures.
func Set[T ~int8 | ~uint8 | ~int16 | ~uint16 | ~int32 | ~uint32 | ~int64 | ~uint64](to *T, n int64) {
	*to = T(n)
}

// A Vector is what readv, writev, sendmsg and recvmsg get: an array of struct iovec.
type Vector struct {
	At  Addr
	Len int
}

// piece returns the memory that element i describes.
func (v Vector) piece(m Memory, i int) (at Addr, size int, err error) {
	const word = 8
	n, err := Load[int64](m, v.At.Add((2*i+1)*word))
	switch {
	case err != nil:
		return at, 0, err
	case n < 0:
		return at, 0, syscall.EINVAL
	}
	at, err = m.Pointer(v.At.Add(2 * i * word))
	return at, int(n), err
}

// Size returns how many bytes all pieces hold.
func (v Vector) Size(m Memory) (total int, err error) {
	for i := range v.Len {
		_, size, err := v.piece(m, i)
		if err != nil {
			return 0, err
		}
		if total += size; total < 0 {
			return 0, syscall.EINVAL
		}
	}
	return total, nil
}

// Join returns a copy of the bytes of all pieces.
func (v Vector) Join(m Memory) ([]byte, error) {
	total, err := v.Size(m)
	if err != nil {
		return nil, err
	}
	all := make([]byte, 0, total)
	for i := range v.Len {
		at, size, err := v.piece(m, i)
		if err != nil {
			return nil, err
		}
		b, err := m.Read(at, size)
		if err != nil {
			return nil, err
		}
		all = append(all, b...)
	}
	return all, nil
}

// Spread writes data to the pieces, as far as it goes.
func (v Vector) Spread(m Memory, data []byte) error {
	for i := 0; i < v.Len && len(data) > 0; i++ {
		at, size, err := v.piece(m, i)
		if err != nil {
			return err
		}
		size = min(size, len(data))
		if err := m.Write(at, data[:size]); err != nil {
			return err
		}
		data = data[size:]
	}
	return nil
}
