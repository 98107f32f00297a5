//go:build linux

package socket

import (
	"fmt"
	"math"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/world/hooks"
)

// An optionKey names an option of sockets, or a kind of control message.
type optionKey struct{ level, name int }

// The levels.
const (
	sol = syscall.SOL_SOCKET
	ip  = syscall.IPPROTO_IP
	ip6 = syscall.IPPROTO_IPV6
	tcp = syscall.IPPROTO_TCP
	udp = syscall.IPPROTO_UDP
)

// The options that package syscall lacks on some processor.
const (
	soReusePort     = 15
	soProtocol      = 38
	soDomain        = 39
	tcpUserTimeout  = 18
	tcpFastOpen     = 23
	tcpNotSentLowAt = 25
	joinGroup       = 42 // MCAST_JOIN_GROUP
	leaveGroup      = 45
	ipBindNoPort    = 24
	ip6DontFragment = 62
)

// The indices of a machine's interfaces.
const loopbackLink, ethernetLink = 1, 2

// The settings that the network only keeps.
const (
	receiveTimeout = hooks.FirstKept + iota
	sendTimeout
	listening // of a Unix socket
	tellAddress
	tellAddress6
	tellClass
	tellClass6
	tellHops
	tellHops6
	discovery // the mode of path MTU discovery, minus the usual one
	discovery6
	inlineUrgent
	dontRoute
	priority
	fastOpen
	queueErrors
	queueErrors6
	freeBind
	latePort
)

// A plainOption is a number or a switch.
type plainOption struct {
	setting     hooks.SocketOption
	least, most int           // both 0 for a switch
	unit        time.Duration // of a span
	usual       int           // what -1 stands for, if least is -1
}

// plainOptions are the options that need no code of their own.
var plainOptions = map[optionKey]plainOption{
	{sol, syscall.SO_REUSEADDR}: {setting: hooks.ReuseAddr},
	{sol, soReusePort}:          {setting: hooks.ReusePort},
	{sol, syscall.SO_KEEPALIVE}: {setting: hooks.KeepAlive},
	{sol, syscall.SO_BROADCAST}: {setting: hooks.Broadcast},

	{tcp, syscall.TCP_NODELAY}:      {setting: hooks.NoDelay},
	{tcp, syscall.TCP_CORK}:         {setting: hooks.Cork},
	{tcp, syscall.TCP_QUICKACK}:     {setting: hooks.QuickAck},
	{tcp, syscall.TCP_KEEPIDLE}:     {setting: hooks.KeepAliveIdle, least: 1, most: 32767, unit: time.Second},
	{tcp, syscall.TCP_KEEPINTVL}:    {setting: hooks.KeepAliveInterval, least: 1, most: 32767, unit: time.Second},
	{tcp, syscall.TCP_KEEPCNT}:      {setting: hooks.KeepAliveProbes, least: 1, most: 127},
	{tcp, syscall.TCP_SYNCNT}:       {setting: hooks.SynRetries, least: 1, most: 127},
	{tcp, tcpUserTimeout}:           {setting: hooks.UserTimeout, most: math.MaxInt32, unit: time.Millisecond},
	{tcp, tcpNotSentLowAt}:          {setting: hooks.UnsentLimit, least: math.MinInt32, most: math.MaxInt32},
	{tcp, syscall.TCP_DEFER_ACCEPT}: {setting: hooks.DeferAccept, most: math.MaxInt32, unit: time.Second},
	{tcp, syscall.TCP_MAXSEG}:       {setting: hooks.MaxSegment, most: 32767},

	{ip, syscall.IP_TOS}:            {setting: hooks.Class, most: 255},
	{ip, syscall.IP_TTL}:            {setting: hooks.Hops, least: -1, most: 255, usual: 64},
	{ip, syscall.IP_MULTICAST_TTL}:  {setting: hooks.MulticastHops, least: -1, most: 255, usual: 1},
	{ip, syscall.IP_MULTICAST_LOOP}: {setting: hooks.MulticastLoop},
	{ip, syscall.IP_PKTINFO}:        {setting: tellAddress},
	{ip, syscall.IP_RECVTOS}:        {setting: tellClass},
	{ip, syscall.IP_RECVTTL}:        {setting: tellHops},

	{ip6, syscall.IPV6_V6ONLY}:         {setting: hooks.OnlyIPv6},
	{ip6, syscall.IPV6_TCLASS}:         {setting: hooks.Class6, least: -1, most: 255},
	{ip6, syscall.IPV6_UNICAST_HOPS}:   {setting: hooks.Hops6, least: -1, most: 255, usual: 64},
	{ip6, syscall.IPV6_MULTICAST_HOPS}: {setting: hooks.MulticastHops6, least: -1, most: 255, usual: 1},
	{ip6, syscall.IPV6_MULTICAST_LOOP}: {setting: hooks.MulticastLoop6},
	{ip6, ip6DontFragment}:             {setting: hooks.DontFragment6},
	{ip6, syscall.IPV6_RECVPKTINFO}:    {setting: tellAddress6},
	{ip6, syscall.IPV6_RECVTCLASS}:     {setting: tellClass6},
	{ip6, syscall.IPV6_RECVHOPLIMIT}:   {setting: tellHops6},

	// C libraries set these for each query of a name. To read the queue of errors is refused.
	{ip, syscall.IP_RECVERR}:    {setting: queueErrors},
	{ip6, syscall.IPV6_RECVERR}: {setting: queueErrors6},

	// Servers set these whether they need them or not. To bind an address of another machine is refused.
	{ip, syscall.IP_FREEBIND}: {setting: freeBind},
	{ip, ipBindNoPort}:        {setting: latePort}, // the port is chosen at once all the same

	// These change nothing that a program can see here.
	{sol, syscall.SO_OOBINLINE}: {setting: inlineUrgent},                  // nobody can send urgent data
	{sol, syscall.SO_DONTROUTE}: {setting: dontRoute},                     // there are no routers
	{sol, syscall.SO_PRIORITY}:  {setting: priority, most: 6},             // a link has one queue
	{tcp, tcpFastOpen}:          {setting: fastOpen, most: math.MaxInt32}, // no client can ask for it
}

// A refusedOption is one that is not simulated. A program can read it, and set it to what it is.
type refusedOption struct {
	name  string
	value int
}

// refusedOptions are those that programs are known to use. Others are refused by their numbers.
var refusedOptions = map[optionKey]refusedOption{
	{sol, 1}: {"SO_DEBUG", 0}, {sol, 11}: {"SO_NO_CHECK", 0}, {sol, 16}: {"SO_PASSCRED", 0},
	{sol, 18}: {"SO_RCVLOWAT", 1}, {sol, 25}: {"SO_BINDTODEVICE", 0}, {sol, 26}: {"SO_ATTACH_FILTER", unset},
	{sol, 29}: {"SO_TIMESTAMP", 0}, {sol, 34}: {"SO_PASSSEC", 0}, {sol, 35}: {"SO_TIMESTAMPNS", 0},
	{sol, 37}: {"SO_TIMESTAMPING", 0}, {sol, 40}: {"SO_RXQ_OVFL", 0}, {sol, 42}: {"SO_PEEK_OFF", -1},
	{sol, 46}: {"SO_BUSY_POLL", 0}, {sol, 47}: {"SO_MAX_PACING_RATE", -1}, {sol, 49}: {"SO_INCOMING_CPU", -1},
	{sol, 50}: {"SO_ATTACH_BPF", unset}, {sol, 51}: {"SO_ATTACH_REUSEPORT_CBPF", unset},
	{sol, 56}: {"SO_INCOMING_NAPI_ID", 0}, {sol, 60}: {"SO_ZEROCOPY", 0}, {sol, 62}: {"SO_BINDTOIFINDEX", 0},

	{tcp, 8}: {"TCP_LINGER2", unset}, {tcp, 10}: {"TCP_WINDOW_CLAMP", 0}, {tcp, 13}: {"TCP_CONGESTION", unset},
	{tcp, 14}: {"TCP_MD5SIG", unset}, {tcp, 16}: {"TCP_THIN_LINEAR_TIMEOUTS", 0}, {tcp, 19}: {"TCP_REPAIR", 0},
	{tcp, 30}: {"TCP_FASTOPEN_CONNECT", 0}, {tcp, 31}: {"TCP_ULP", unset}, {tcp, 36}: {"TCP_INQ", 0},

	{udp, 1}: {"UDP_CORK", 0}, {udp, 103}: {"UDP_SEGMENT", unset}, {udp, 104}: {"UDP_GRO", unset},

	{ip, 3}: {"IP_HDRINCL", 0}, {ip, 4}: {"IP_OPTIONS", unset},
	{ip, 14}: {"IP_MTU", unset}, {ip, 19}: {"IP_TRANSPARENT", 0},
	{ip, 20}: {"IP_RECVORIGDSTADDR", 0}, {ip, 21}: {"IP_MINTTL", 0},
	{ip, 39}: {"IP_ADD_SOURCE_MEMBERSHIP", unset}, {ip, 46}: {"MCAST_JOIN_SOURCE_GROUP", unset},
	{ip, 49}: {"IP_MULTICAST_ALL", unset}, {ip, 80}: {"SO_ORIGINAL_DST", unset},

	{ip6, 24}: {"IPV6_MTU", unset}, {ip6, 60}: {"IPV6_RECVPATHMTU", 0},
	{ip6, 74}: {"IPV6_RECVORIGDSTADDR", 0}, {ip6, 75}: {"IPV6_TRANSPARENT", 0}, {ip6, 78}: {"IPV6_FREEBIND", 0},
}

// unset is the value of a refused option that can't even be read.
const unset = math.MinInt64

// refuseOption says that an option is not simulated, unless Linux does not have it either.
func (s *Socket) refuseOption(key optionKey) error {
	const beyondLinux = 128
	if o, ok := refusedOptions[key]; ok {
		s.stack.Machine.Refuse("the socket option " + o.name)
	} else if key.name > 0 && key.name < beyondLinux {
		s.stack.Machine.Refuse(fmt.Sprintf("socket option %d of level %d", key.name, key.level))
	}
	return syscall.ENOPROTOOPT
}
