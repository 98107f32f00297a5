//go:build ignore && linux

package os

import _ "unsafe" // for linkname

//go:linkname syscall_simPipe2 syscall.simPipe2
func syscall_simPipe2(p []int, flags int) error
