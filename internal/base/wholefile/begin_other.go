//go:build !linux

package wholefile

import "os"

// begin begins a file that gets its name when it is whole.
func begin(root *os.Root, dir string) (*os.File, func(name string) error, error) {
	return named(root, dir)
}
