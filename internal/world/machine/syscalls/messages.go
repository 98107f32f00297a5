//go:build linux

package syscalls

import (
	"bytes"
	"syscall"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/socket"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

func sendTo(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	var name []byte
	if c.Args[4] != 0 {
		name = c.bytes(4, c.Args[5])
	}
	return s.SendMessage(p.Process, o, name, nil, c.bytes(1, c.Args[2]), c.int(3))
}

func receiveFrom(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	b := c.buffer(1, c.Args[2])
	got, err := s.Receive(o, b, c.int(3))
	if err != nil {
		return 0, err
	}
	socket.Discard(got.From.Rights)
	c.put(1, b[:got.Stored])
	if c.Args[4] != 0 && got.NamesSender() {
		c.putAddress(4, 5, s.Format(got.From))
	} else if c.Args[4] != 0 {
		storeOptional(c, 5, new(uint32))
	}
	return uintptr(got.Result), nil
}

// A messageHeader is struct msghdr. Its pointers have to be read one by one.
type messageHeader struct {
	_           uint64
	nameSize    uint32
	_           [3]uint32
	pieces      uint64
	_           uint64
	controlSize uint64
	flags       int32
}

// Where a messageHeader has its pointers, and struct mmsghdr its size.
const (
	nameOffset, piecesOffset, controlOffset = 0, 16, 32
	sizeOffset, manyHeaderSize              = 56, 64
)

// A message is where the parts of a message lie in the caller's memory.
type message struct {
	messageHeader
	name, control memory.Addr
	data          memory.Vector
}

func (c *Call) message(at memory.Addr) message {
	pointer := func(offset int) memory.Addr {
		to, err := c.Memory.Pointer(at.Add(offset))
		c.must(err)
		return to
	}
	h := loadAt[messageHeader](c, at)
	return message{h, pointer(nameOffset), pointer(controlOffset), memory.Vector{At: pointer(piecesOffset), Len: int(h.pieces)}}
}

func sendMessage(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	return p.sendAt(c, s, o, c.addr(1), c.int(2))
}

func (p *Task) sendAt(c *Call, s *socket.Socket, o *vfs.Open, at memory.Addr, flags int) (uintptr, error) {
	m := c.message(at)
	var name []byte
	if !m.name.Null() {
		name = c.bytesAt(m.name, uintptr(m.nameSize))
	}
	control := bytes.Clone(c.bytesAt(m.control, uintptr(m.controlSize))) // its parts go to the heap
	return s.SendMessage(p.Process, o, name, control, c.join(m.data), flags)
}

func receiveMessage(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	return p.receiveAt(c, s, o, c.addr(1), c.int(2))
}

func (p *Task) receiveAt(c *Call, s *socket.Socket, o *vfs.Open, at memory.Addr, flags int) (uintptr, error) {
	m := c.message(at)
	data := c.room(m.data)
	got, err := s.Receive(o, data, flags)
	if err != nil {
		return 0, err
	}
	c.must(m.data.Spread(c.Memory, data[:got.Stored]))
	control, cut := s.Control(p.Process, got.From, int(m.controlSize), flags&syscall.MSG_CMSG_CLOEXEC != 0)
	var sender []byte
	if got.NamesSender() {
		sender = s.Format(got.From)
	}
	flags = flags&syscall.MSG_CMSG_CLOEXEC | syscall.MSG_TRUNC*vfs.Bit(got.Cut) | syscall.MSG_CTRUNC*vfs.Bit(cut)
	c.endMessage(at, m, sender, control[:min(len(control), int(m.controlSize))], flags)
	return uintptr(got.Result), nil
}

// endMessage stores all but the data of a message that was received.
func (c *Call) endMessage(at memory.Addr, m message, sender, control []byte, flags int) {
	c.must(c.Memory.Write(m.control, control))
	if sender == nil {
		m.nameSize = 0
	} else if !m.name.Null() {
		c.must(c.Memory.Write(m.name, sender[:min(len(sender), int(m.nameSize))]))
		m.nameSize = uint32(len(sender))
	}
	c.must(memory.Store(c.Memory, at.Add(int(unsafe.Offsetof(m.nameSize))), m.nameSize))
	c.must(memory.Store(c.Memory, at.Add(int(unsafe.Offsetof(m.controlSize))), uint64(len(control))))
	c.must(memory.Store(c.Memory, at.Add(int(unsafe.Offsetof(m.flags))), int32(flags)))
}

// sendMessages answers sendmmsg.
func sendMessages(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	return c.eachMessage(func(at memory.Addr, _ int) (uintptr, error) { return p.sendAt(c, s, o, at, c.int(3)) })
}

// receiveMessages answers recvmmsg.
func receiveMessages(p *Task, c *Call, s *socket.Socket, o *vfs.Open) (uintptr, error) {
	const waitForOne = 0x10000 // MSG_WAITFORONE
	until, err := deadlineOf(optional[syscall.Timespec](c, 4))
	if err != nil {
		return 0, err
	}
	return c.eachMessage(func(at memory.Addr, i int) (uintptr, error) {
		if i > 0 && !until.IsZero() && !time.Now().Before(until) { // Linux looks only between messages
			return 0, syscall.EAGAIN
		}
		flags := c.int(3)
		if i > 0 && flags&waitForOne != 0 {
			flags |= syscall.MSG_DONTWAIT
		}
		return p.receiveAt(c, s, o, at, flags)
	})
}

// eachMessage calls f for the messages of a call until one fails. It returns how many did not, and
// the error only if it was the first that failed.
func (c *Call) eachMessage(f func(at memory.Addr, i int) (uintptr, error)) (uintptr, error) {
	const most = 1024 // UIO_MAXIOV
	count := min(int(uint32(c.Args[2])), most)
	for i := range count {
		n, err := f(c.addr(1).Add(i*manyHeaderSize), i)
		if err != nil {
			if i > 0 {
				err = nil
			}
			return uintptr(i), err
		}
		c.must(memory.Store(c.Memory, c.addr(1).Add(i*manyHeaderSize+sizeOffset), uint32(n)))
	}
	return uintptr(count), nil
}
