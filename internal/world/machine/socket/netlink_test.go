//go:build linux

package socket

import (
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/internal/world/machine"
	"github.com/terrella-go/terrella/internal/world/machine/memory"
	simnet "github.com/terrella-go/terrella/net"
)

// Whatever a program sends, it gets well-formed messages.
func FuzzNetlink(f *testing.F) {
	for _, kind := range []uint16{syscall.RTM_GETLINK, syscall.RTM_GETADDR, syscall.RTM_GETROUTE, syscall.RTM_NEWADDR} {
		for _, flags := range []uint16{syscall.NLM_F_DUMP, syscall.NLM_F_ACK} {
			body := attribute(make([]byte, syscall.SizeofRtMsg), syscall.RTA_DST, []byte{10, 0, 0, 9})
			h := syscall.NlMsghdr{Len: uint32(syscall.NLMSG_HDRLEN + len(body)), Type: kind, Flags: flags}
			f.Add(append(memory.BytesOf(&h), body...))
		}
	}
	network, err := simnet.New(simnet.Config{})
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { network.Close() })
	host, err := network.AddHost("a")
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, request []byte) {
		n := (&Stack{Machine: &machine.Machine{Host: host, Print: func(string) {}}}).newNetlink(1, 0)
		if sent, err := n.TryWrite(request); sent != len(request) || err != nil {
			t.Fatal(sent, err)
		}
		for n.Ready(false) {
			answer, _ := n.Take(false) // then there are no messages
			if messages, err := syscall.ParseNetlinkMessage(answer); err != nil || len(messages) == 0 {
				t.Fatalf("the answer %x: %v", answer, err)
			}
		}
	})
}
