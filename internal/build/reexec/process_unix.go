//go:build unix

package reexec

import "syscall"

// replaceProcess makes this process run another binary. It returns only in failure.
func replaceProcess(binary string, args, env []string) error {
	return syscall.Exec(binary, append([]string{binary}, args[1:]...), env)
}
