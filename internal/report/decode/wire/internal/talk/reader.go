package talk

import "bytes"

// A Reader takes the fields of a binary message apart. Once a field is missing it is Bad and returns only zeros, so
// that a parser may read all fields and check once.
type Reader struct {
	Rest []byte
	Bad  bool
}

// Fail says that the message is malformed.
func (r *Reader) Fail() { r.Rest, r.Bad = nil, true }

// Bytes reads n bytes.
func (r *Reader) Bytes(n uint64) []byte {
	if n > uint64(len(r.Rest)) {
		r.Fail()
		return nil
	}
	data := r.Rest[:n]
	r.Rest = r.Rest[n:]
	return data
}

// Little reads a number of so many bytes, of which the lowest comes first.
func (r *Reader) Little(size uint64) (n uint64) {
	for i, b := range r.Bytes(size) {
		n |= uint64(b) << (8 * i)
	}
	return n
}

// Big reads a number of so many bytes, of which the highest comes first.
func (r *Reader) Big(size uint64) (n uint64) {
	for _, b := range r.Bytes(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// Terminated reads a text that ends with a zero byte.
func (r *Reader) Terminated() string {
	text, rest, ok := bytes.Cut(r.Rest, []byte{0})
	if !ok {
		r.Fail()
		return ""
	}
	r.Rest = rest
	return string(text)
}
