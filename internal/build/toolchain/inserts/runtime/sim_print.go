//go:build ignore && !go1.28

package runtime

// simPrintTo has print write to a buffer, or to standard error again if that is nil. It returns how many bytes the
// previous buffer has got. It runs on the system stack.
func simPrintTo(buf []byte) int {
	g0 := getg()
	n := len(g0.writebuf)
	g0.writebuf = buf[0:0:len(buf)]
	return n
}
