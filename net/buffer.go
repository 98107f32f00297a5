package simnet

import "math/bits"

// A ring is a queue of bytes. It grows as needed. When it is empty, it frees all memory but a
// little, which the next short message needs again.
type ring struct {
	buf   []byte // its length is a power of two
	first int
	n     int
}

func (r *ring) add(data []byte) {
	r.reserve(len(data))
	a, b := r.space(len(data))
	copy(b, data[copy(a, data):])
	r.n += len(data)
}

// addFrom appends n bytes of another ring, those after skip.
func (r *ring) addFrom(src *ring, skip, n int) {
	r.reserve(n)
	to, more := r.space(n)
	from, rest := src.span(skip, n)
	for len(to) > 0 {
		k := copy(to, from)
		if to = to[k:]; len(to) == 0 {
			to, more = more, nil
		}
		if from = from[k:]; len(from) == 0 {
			from, rest = rest, nil
		}
	}
	r.n += n
}

// take moves bytes from the front to data and returns how many.
func (r *ring) take(data []byte) int {
	n := r.peek(data)
	r.drop(n)
	return n
}

// peek is take, but the bytes stay.
func (r *ring) peek(data []byte) int {
	n := min(len(data), r.n)
	a, b := r.span(0, n)
	copy(data[copy(data, a):n], b)
	return n
}

// drop removes n bytes from the front.
func (r *ring) drop(n int) {
	r.first = (r.first + n) & (len(r.buf) - 1)
	r.n -= n
	if r.n == 0 && len(r.buf) > keptRing {
		*r = ring{}
	}
}

// flip inverts one bit, counted from the front.
func (r *ring) flip(bit int) {
	r.buf[(r.first+bit/8)&(len(r.buf)-1)] ^= 1 << (bit % 8)
}

// leastRing is how many bytes a ring that is not empty has room for.
const leastRing = 256

// keptRing is how many bytes an empty ring may keep.
const keptRing = 1024

func (r *ring) reserve(more int) {
	if r.n+more <= len(r.buf) {
		return
	}
	size := max(r.n+more, 2*len(r.buf), leastRing)
	buf := make([]byte, 1<<bits.Len(uint(size-1)))
	a, b := r.span(0, r.n)
	copy(buf[copy(buf, a):], b)
	r.buf, r.first = buf, 0
}

// space returns the free bytes after the content, n of them, in two pieces.
func (r *ring) space(n int) (a, b []byte) { return r.pieces(r.first+r.n, n) }

// span returns n bytes of the content after skip, in two pieces.
func (r *ring) span(skip, n int) (a, b []byte) { return r.pieces(r.first+skip, n) }

func (r *ring) pieces(at, n int) (a, b []byte) {
	if n == 0 {
		return nil, nil
	}
	at &= len(r.buf) - 1
	if at+n <= len(r.buf) {
		return r.buf[at : at+n], nil
	}
	return r.buf[at:], r.buf[:at+n-len(r.buf)]
}
