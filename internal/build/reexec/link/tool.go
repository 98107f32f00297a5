package link

import (
	"io/fs"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// Tool returns an ordinary binary of a program, for the real machine. It is built once for each state of
// its module, wherever that lies, and stays in the cache.
func (b Build) Tool(program string) (string, error) {
	s, err := b.find(program)
	if err != nil {
		return "", err
	}
	state := []string{s.id, strings.TrimPrefix(s.pattern, s.root)}
	if !cache.Holds(s.root) {
		err = filepath.WalkDir(s.root, func(name string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case d.Name() == "testdata" && d.IsDir():
				return fs.SkipDir
			case !d.IsDir() && !strings.HasSuffix(name, "_test.go"):
				state = append(state, strings.TrimPrefix(name, s.root), cache.Sum(name))
			}
			return err
		})
		if err != nil {
			return "", err
		}
	}
	// The command names a tool with its version, and a test without it. Both share one entry of the cache.
	name := filepath.Base(s.pattern) + map[string]string{"windows": ".exe"}[runtime.GOOS]
	dir, err := cached("tool-"+hashOf(state), func(dir string) error {
		_, err := b.run(s.root, apart(s.root), "build", "-ldflags=-s -w", "-o="+filepath.Join(dir, name), "--", s.pattern)
		return err
	})
	return filepath.Join(dir, name), err
}
