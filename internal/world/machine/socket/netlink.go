//go:build linux

package socket

import (
	"encoding/binary"
	"fmt"
	"io/fs"
	"syscall"

	"github.com/terrella-go/terrella/internal/world/machine/memory"
	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A Netlink socket tells programs about the interfaces and routes of their machine. See netlink(7).
type Netlink struct {
	vfs.Waiter          // count, which lets programs wait for an answer
	count      vfs.File // of the answers
	answers    [][]byte
	stack      *Stack
	Pid        int    // of the process that has made it
	user       uint32 // of that process
	options    map[[2]int]int32
}

func (n *Stack) newNetlink(pid int, user uint32) *Netlink {
	count := vfs.NewCounter(0, true)
	return &Netlink{Waiter: count.(vfs.Waiter), count: count, stack: n, Pid: pid, user: user}
}

func (n *Netlink) TryRead(b []byte) (int, error) {
	answer, err := n.Take(false)
	return copy(b, answer), err
}

// TryWrite answers the requests in a datagram. As Linux does, it ignores the rest after one that is cut off.
func (n *Netlink) TryWrite(b []byte) (int, error) {
	for rest := b; ; {
		var h syscall.NlMsghdr
		_, err := binary.Decode(rest, binary.NativeEndian, &h)
		if err != nil || h.Len < syscall.NLMSG_HDRLEN || int(h.Len) > len(rest) {
			return len(b), nil
		}
		n.answer(h, rest[:h.Len])
		rest = rest[min(aligned(int(h.Len)), len(rest)):]
	}
}

func (n *Netlink) Release() {}

func (n *Netlink) Fstat(to *syscall.Stat_t) error {
	vfs.DescribeSpecial(to, "socket", fs.ModeSocket|0o777)
	return nil
}

// Take returns the next answer. It stays for who only peeks.
func (n *Netlink) Take(peek bool) ([]byte, error) {
	if len(n.answers) == 0 {
		return nil, syscall.EAGAIN
	}
	answer := n.answers[0]
	if !peek {
		n.answers = n.answers[1:]
		_, _ = n.count.TryRead(make([]byte, 8)) // it is not 0
	}
	return answer, nil
}

func (n *Netlink) send(answer []byte) {
	n.answers = append(n.answers, answer)
	_, _ = n.count.TryWrite(binary.NativeEndian.AppendUint64(nil, 1)) // it is never full
}

// Subscribe is called when a program joins a group. It then waits in vain, even if the node gets a new address.
func (n *Netlink) Subscribe() { n.stack.Machine.Refuse("getting notices of changes through netlink") }

const solNetlink, addMembership = 270, 1

// Setsockopt stores an option. None changes the answers.
func (n *Netlink) Setsockopt(level, name int, value []byte) error {
	switch {
	case level != syscall.SOL_SOCKET && level != solNetlink:
		return syscall.ENOPROTOOPT
	case len(value) < 4:
		return syscall.EINVAL
	case level == solNetlink && name == addMembership:
		n.Subscribe()
	}
	if n.options == nil {
		n.options = make(map[[2]int]int32)
	}
	n.options[[2]int{level, name}] = int32(binary.NativeEndian.Uint32(value))
	return nil
}

// Getsockopt returns an option.
func (n *Netlink) Getsockopt(level, name int) int32 {
	const usualBuffer = 212992
	value := n.options[[2]int{level, name}]
	switch {
	case level != syscall.SOL_SOCKET:
	case name == syscall.SO_TYPE:
		return syscall.SOCK_RAW
	case name == syscall.SO_DOMAIN:
		return syscall.AF_NETLINK
	case (name == syscall.SO_SNDBUF || name == syscall.SO_RCVBUF) && value == 0:
		return usualBuffer
	case name == syscall.SO_SNDBUF || name == syscall.SO_RCVBUF:
		return 2 * value
	}
	return value
}

// answer queues what a request gets. The types of requests come in fours: new, delete, get and set.
func (n *Netlink) answer(h syscall.NlMsghdr, request []byte) {
	const get = 2
	body, dump := request[syscall.NLMSG_HDRLEN:], h.Flags&syscall.NLM_F_DUMP != 0
	var found [][]byte
	var errno syscall.Errno
	switch {
	case h.Type < syscall.RTM_BASE || len(body) == 0:
	case h.Type%4 != get: // Docker grants no CAP_NET_ADMIN either, and iproute2 tries an empty change first
		if errno = syscall.EPERM; h.Type != syscall.RTM_NEWLINK || len(body) > syscall.SizeofIfInfomsg ||
			string(body) != string(make([]byte, len(body))) {
			n.stack.Machine.Refuse("changing the network's settings")
		}
	default:
		if found, errno = n.stack.find(h.Type, body, dump, n.user); errno == syscall.EOPNOTSUPP {
			n.stack.Machine.Refuse(fmt.Sprintf("a netlink request of type %d", h.Type))
		}
	}
	var out []byte
	add := func(kind, flags uint16, body []byte) {
		head := syscall.NlMsghdr{
			Len: uint32(syscall.NLMSG_HDRLEN + len(body)), Type: kind, Flags: flags, Seq: h.Seq, Pid: uint32(n.Pid),
		}
		out = padded(append(append(out, memory.BytesOf(&head)...), body...))
	}
	if errno == 0 && h.Type%4 == get && dump {
		for _, one := range found {
			add(h.Type-get, syscall.NLM_F_MULTI, one)
		}
		add(syscall.NLMSG_DONE, syscall.NLM_F_MULTI, make([]byte, 4))
		n.send(out)
		return
	}
	if len(found) > 0 {
		add(h.Type-get, 0, found[0])
		n.send(out)
	}
	if out = nil; errno != 0 || h.Flags&syscall.NLM_F_ACK != 0 {
		add(syscall.NLMSG_ERROR, 0, append(word(-uint32(errno)), request...))
		n.send(out)
	}
}

func aligned(size int) int     { return (size + 3) &^ 3 }
func padded(b []byte) []byte   { return append(b, make([]byte, -len(b)&3)...) }
func word(n uint32) []byte     { return binary.NativeEndian.AppendUint32(nil, n) }
func ended(text string) []byte { return append([]byte(text), 0) }

func attribute(out []byte, kind uint16, value []byte) []byte {
	out = binary.NativeEndian.AppendUint16(out, uint16(4+len(value)))
	out = binary.NativeEndian.AppendUint16(out, kind)
	return padded(append(out, value...))
}

// attributeIn returns the value of an attribute in a message whose fixed part has some size, nil if it has none.
func attributeIn(message []byte, fixed int, kind uint16) []byte {
	for rest := message[min(fixed, len(message)):]; len(rest) >= 4; {
		size := int(binary.NativeEndian.Uint16(rest))
		if size < 4 || size > len(rest) {
			break
		}
		if binary.NativeEndian.Uint16(rest[2:]) == kind {
			return rest[4:size]
		}
		rest = rest[min(aligned(size), len(rest)):]
	}
	return nil
}
