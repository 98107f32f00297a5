//go:build linux

package syscalls

import "github.com/terrella-go/terrella/internal/world/machine/memory"

// must ends the handler if the caller's memory can't be reached. The call fails with that error.
func (c *Call) must(err error) {
	if err != nil {
		c.fault = err
		panic(err)
	}
}

func (c *Call) int(i int) int { return int(int32(c.Args[i])) }

func (c *Call) addr(i int) memory.Addr {
	if c.Stack[i] != nil {
		return memory.Addr{Base: c.Stack[i]}
	}
	return memory.Addr{Offset: c.Args[i]}
}

// bytes returns the bytes that argument i points to.
func (c *Call) bytes(i int, size uintptr) []byte { return c.bytesAt(c.addr(i), size) }

func (c *Call) bytesAt(at memory.Addr, size uintptr) []byte {
	b, err := c.Memory.Read(at, int(size))
	c.must(err)
	return b
}

// buffer returns room for bytes that put will store.
func (c *Call) buffer(i int, size uintptr) []byte {
	b, err := c.Memory.Buffer(c.addr(i), int(size))
	c.must(err)
	return b
}

// put stores bytes where argument i points to, and returns how many.
func (c *Call) put(i int, b []byte) uintptr {
	c.must(c.Memory.Write(c.addr(i), b))
	return uintptr(len(b))
}

// fill has read produce up to size bytes where argument i points to.
func (c *Call) fill(i int, size uintptr, read func([]byte) (int, error)) (uintptr, error) {
	b := c.buffer(i, size)
	n, err := read(b)
	return c.put(i, b[:max(n, 0)]), err
}

// text returns the string that argument i points to, and "" for none.
func (c *Call) text(i int) string {
	if c.Args[i] == 0 {
		return ""
	}
	text, err := c.Memory.Text(c.addr(i))
	c.must(err)
	return text
}

// load returns the T that argument i points to.
func load[T any](c *Call, i int) T { return loadAt[T](c, c.addr(i)) }

func loadAt[T any](c *Call, at memory.Addr) T {
	v, err := memory.Load[T](c.Memory, at)
	c.must(err)
	return v
}

// optional returns a copy of the T that argument i points to, and nil for none.
func optional[T any](c *Call, i int) *T {
	if c.Args[i] == 0 {
		return nil
	}
	v := load[T](c, i)
	return &v
}

// store writes a T where argument i points to.
func store[T any](c *Call, i int, v T) { c.must(memory.Store(c.Memory, c.addr(i), v)) }

// storeOptional is store for an argument that may be absent.
func storeOptional[T any](c *Call, i int, v *T) {
	if c.Args[i] != 0 {
		store(c, i, *v)
	}
}

// vector returns the pieces of memory of readv, writev and their successors.
func (c *Call) vector() memory.Vector { return memory.Vector{At: c.addr(1), Len: int(c.Args[2])} }

// room returns as many bytes as a vector holds.
func (c *Call) room(v memory.Vector) []byte {
	size, err := v.Size(c.Memory)
	c.must(err)
	return make([]byte, size)
}

func (c *Call) join(v memory.Vector) []byte {
	data, err := v.Join(c.Memory)
	c.must(err)
	return data
}
