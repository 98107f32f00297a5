//go:build ignore && go1.28

package runtime

// simPrintTo has print write to a buffer, or to standard error again if that is nil. It returns how many bytes the
// previous buffer has got. It runs on the system stack.
func simPrintTo(buf []byte) int {
	mp := getg().m
	n := len(mp.writebuf)
	mp.writebuf, mp.writebufg = buf[0:0:len(buf)], 0
	if buf != nil {
		mp.writebufg.set(getg())
	}
	return n
}
