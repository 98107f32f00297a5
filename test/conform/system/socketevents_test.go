//go:build linux

package system

import (
	"fmt"
	"slices"

	"golang.org/x/sys/unix"
)

// This file has the calls of a socketSequence that are about options and events.

// A drawnOption is an option and the values that sequences give it, valid or not.
type drawnOption struct {
	name          string
	level, number int
	values        []int
	hostDecides   bool // what it is at first
}

var drawnOptions = []drawnOption{
	{"SO_KEEPALIVE", unix.SOL_SOCKET, unix.SO_KEEPALIVE, []int{0, 1, 7}, false},
	{"SO_BROADCAST", unix.SOL_SOCKET, unix.SO_BROADCAST, []int{0, 1}, false},
	{"SO_OOBINLINE", unix.SOL_SOCKET, unix.SO_OOBINLINE, []int{0, 1}, false},
	{"SO_RCVBUF", unix.SOL_SOCKET, unix.SO_RCVBUF, []int{60_000, 100_000}, true},
	{"SO_SNDBUF", unix.SOL_SOCKET, unix.SO_SNDBUF, []int{90_000, 100_000}, true},
	{"SO_ERROR", unix.SOL_SOCKET, unix.SO_ERROR, []int{0}, false},
	{"SO_TYPE", unix.SOL_SOCKET, unix.SO_TYPE, []int{1}, false},
	{"SO_ACCEPTCONN", unix.SOL_SOCKET, unix.SO_ACCEPTCONN, []int{1}, false},
	{"SO_PROTOCOL", unix.SOL_SOCKET, unix.SO_PROTOCOL, nil, false},
	{"SO_REUSEADDR", unix.SOL_SOCKET, unix.SO_REUSEADDR, nil, false},
	{"SO_REUSEPORT", unix.SOL_SOCKET, unix.SO_REUSEPORT, nil, false},
	{"TCP_NODELAY", unix.IPPROTO_TCP, unix.TCP_NODELAY, []int{1, 2}, false},
	{"TCP_KEEPIDLE", unix.IPPROTO_TCP, unix.TCP_KEEPIDLE, []int{0, 600, 40_000}, false},
	{"TCP_KEEPINTVL", unix.IPPROTO_TCP, unix.TCP_KEEPINTVL, []int{-1, 20}, false},
	{"TCP_KEEPCNT", unix.IPPROTO_TCP, unix.TCP_KEEPCNT, []int{0, 3, 128}, false},
	{"TCP_SYNCNT", unix.IPPROTO_TCP, unix.TCP_SYNCNT, []int{0, 4}, false},
	{"TCP_USER_TIMEOUT", unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, []int{-1, 0, 600_000}, false},
	{"IP_TTL", unix.IPPROTO_IP, unix.IP_TTL, []int{-1, 0, 9, 256}, false},
	{"IP_TOS", unix.IPPROTO_IP, unix.IP_TOS, []int{0, 0x12, 0x28}, false},
	{"IP_RECVTTL", unix.IPPROTO_IP, unix.IP_RECVTTL, []int{1}, false},
	{"IP_RECVTOS", unix.IPPROTO_IP, unix.IP_RECVTOS, []int{1}, false},
	{"IP_PKTINFO", unix.IPPROTO_IP, unix.IP_PKTINFO, []int{1}, false},
	{"IPV6_V6ONLY", unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, nil, false},
	{"IPV6_UNICAST_HOPS", unix.IPPROTO_IPV6, unix.IPV6_UNICAST_HOPS, []int{-2, -1, 9}, false},
	{"IPV6_RECVPKTINFO", unix.IPPROTO_IPV6, unix.IPV6_RECVPKTINFO, []int{1}, false},
	{"IPV6_RECVHOPLIMIT", unix.IPPROTO_IPV6, unix.IPV6_RECVHOPLIMIT, []int{1}, false},
}

// compared reports whether an option of a socket is the same on all hosts.
func (s *socketSequence) compared(e *socketEnd, o drawnOption) bool {
	return s.Private || o.level == unix.SOL_SOCKET || !e.internet()
}

func (s *socketSequence) setOption(e *socketEnd) {
	switch o := drawOne(s, drawnOptions...); {
	case s.IntN(6) == 0:
		linger := unix.Linger{Onoff: drawOne[int32](s, 0, 1, 1)}
		s.note(unix.SetsockoptLinger(e.fd, unix.SOL_SOCKET, unix.SO_LINGER, &linger), "set %v SO_LINGER %v", e, linger)
	case s.IntN(12) == 0:
		limit := unix.Timeval{Sec: 2, Usec: drawOne[int64](s, 0, 1e6)}
		s.note(unix.SetsockoptTimeval(e.fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &limit), "set %v SO_RCVTIMEO %v", e, limit)
	case o.name == "IP_PKTINFO" && e.kind == unix.SOCK_DGRAM && portIn(must(unix.Getsockname(e.fd))) != 0:
		// Linux has not noted where the datagrams that wait have arrived.
	case o.values != nil && s.compared(e, o):
		value := drawOne(s, o.values...)
		if s.note(unix.SetsockoptInt(e.fd, o.level, o.number, value), "set %v %s %d", e, o.name, value) {
			value, err := unix.GetsockoptInt(e.fd, o.level, o.number)
			s.note(err, "get %v %s = %d", e, o.name, value)
		}
	}
}

// options reads all options. Those of an accepted socket show what it has inherited.
func (s *socketSequence) options(e *socketEnd) {
	var all []string
	for _, o := range drawnOptions {
		if !o.hostDecides && s.compared(e, o) {
			if value, err := unix.GetsockoptInt(e.fd, o.level, o.number); err != nil {
				all = append(all, fmt.Sprintf("E%d", err))
			} else if value != 0 {
				all = append(all, fmt.Sprint(o.name, ":", value))
			}
		}
	}
	s.note(nil, "options %v = %v %v %v", e, all, *must(unix.GetsockoptLinger(e.fd, unix.SOL_SOCKET, unix.SO_LINGER)),
		*must(unix.GetsockoptTimeval(e.fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO)))
}

func (s *socketSequence) poll() {
	var list []unix.PollFd
	for _, e := range s.ends {
		list = append(list, unix.PollFd{Fd: int32(e.fd), Events: unix.POLLIN | unix.POLLOUT | unix.POLLRDHUP})
	}
	_, err := unix.Poll(list, 0)
	for err == unix.EINTR {
		_, err = unix.Poll(list, 0)
	}
	var all []string
	for i, f := range list {
		all = append(all, fmt.Sprintf("%v:%#x", s.ends[i], f.Revents))
	}
	s.note(err, "poll = %v", all)
}

// watch changes the epoll set. EPOLLET comes without EPOLLOUT: the edges of writing depend on how the
// kernel counts its memory.
func (s *socketSequence) watch(e *socketEnd) {
	op := drawOne(s, unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_ADD, unix.EPOLL_CTL_MOD, unix.EPOLL_CTL_DEL)
	events := drawOne[uint32](s, 0, unix.EPOLLIN, unix.EPOLLOUT, unix.EPOLLIN|unix.EPOLLOUT|unix.EPOLLRDHUP,
		unix.EPOLLIN|unix.EPOLLONESHOT, unix.EPOLLIN|unix.EPOLLET, unix.EPOLLIN|unix.EPOLLRDHUP|unix.EPOLLET)
	if events&unix.EPOLLET != 0 {
		if e.tcp() && e.shut {
			return
		}
		e.edge = true
	}
	err := unix.EpollCtl(s.epoll, op, e.fd, &unix.EpollEvent{Events: events, Fd: int32(e.id)})
	s.note(err, "epoll_ctl %d %v %#x", op, e, events)
}

func (s *socketSequence) wait() {
	events := make([]unix.EpollEvent, 64)
	n, err := unix.EpollWait(s.epoll, events, 0)
	var all []string
	for _, e := range events[:max(n, 0)] {
		all = append(all, fmt.Sprintf("#%d:%#x", e.Fd, e.Events))
	}
	slices.Sort(all)
	s.note(err, "epoll_wait = %v", all)
}
