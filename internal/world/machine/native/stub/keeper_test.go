//go:build linux && (amd64 || arm64)

package stub

import (
	"fmt"
	"syscall"
	"testing"
)

// Without the pidfd, this test would hang on an older kernel.
func TestDeathOfTheKeeperEndsAWait(t *testing.T) {
	for _, old := range []bool{waitsForTheDead, true} {
		t.Run(fmt.Sprint("as on an older kernel: ", old), func(t *testing.T) {
			defer func(was bool) { waitsForTheDead = was }(waitsForTheDead)
			waitsForTheDead = old
			k := start(t)
			thread := spinner(t, k)
			k.Ticked = func() { syscall.Kill(k.self.tid, syscall.SIGKILL) }
			thread.order(syscall.SYS_PPOLL) // for no descriptor, and for ever
			if k.await(thread, 0); !thread.Gone() {
				t.Error("the wait has ended, but the thread does not count as dead")
			}
			if _, err := k.Spawn(); err == nil {
				t.Error("a dead keeper has started a process")
			}
		})
	}
}
