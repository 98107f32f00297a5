//go:build linux

package hostfs

import (
	"os"
	"path/filepath"
	"strings"
)

// SystemPath has the directories in which systems keep programs.
const SystemPath = "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin"

// Find returns the absolute path of a program of the real machine, and "" if there is none. It looks for
// a name without a slash on the PATH, and then in the system's directories. A script comes after all
// other programs of its name, because version managers put scripts on the PATH that need their home.
func Find(program string) (found string) {
	quietly(func() {
		if strings.Contains(program, "/") {
			if abs, err := filepath.Abs(program); err == nil && isProgram(abs) {
				found = abs
			}
			return
		}
		for _, dir := range filepath.SplitList(os.Getenv("PATH") + ":" + SystemPath) {
			at := filepath.Join(dir, program)
			switch {
			case !filepath.IsAbs(at) || !isProgram(at):
			case !isScript(at):
				found = at
				return
			case found == "":
				found = at
			}
		}
	})
	return found
}

func isScript(real string) bool {
	var head [2]byte
	_, _ = (&File{Real: real}).Pread(head[:], 0) // what can't be read is none
	return string(head[:]) == "#!"
}

// Exists reports whether the real machine has a regular file at a path.
func Exists(path string) (ok bool) {
	quietly(func() {
		info, err := os.Stat(path)
		ok = err == nil && info.Mode().IsRegular()
	})
	return ok
}
