package link

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// Tool returns an ordinary binary of a program, for the real machine. It is built once for each state of
// its module, and stays in the cache.
func (b Build) Tool(program string) (string, error) {
	s, err := b.find(program)
	if err != nil {
		return "", err
	}
	state := []string{s.id, s.pattern}
	if !cache.Holds(s.root) {
		err = filepath.WalkDir(s.root, func(name string, d fs.DirEntry, err error) error {
			if info, _ := os.Stat(name); info != nil && !d.IsDir() {
				state = append(state, fmt.Sprint(name, info.Size(), info.ModTime().UnixNano()))
			}
			return err
		})
		if err != nil {
			return "", err
		}
	}
	name := filepath.Base(program) + map[string]string{"windows": ".exe"}[runtime.GOOS]
	dir, err := cached("tool-"+hashOf(state), func(dir string) error {
		_, err := b.run(s.root, apart(s.root), "build", "-ldflags=-s -w", "-o="+filepath.Join(dir, name), "--", s.pattern)
		return err
	})
	return filepath.Join(dir, name), err
}
