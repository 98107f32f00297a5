package campaign

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
)

// Build builds the package's test binary into a folder. It is also kept in the user's cache, so that
// the go command has nothing to link the next time.
func (p *Package) Build(goBuild func(args ...string) ([]byte, error), flags []string, dir string) error {
	sum := sha256.Sum256([]byte(p.Dir + "\n" + p.Path + "\n" + strings.Join(flags, "\n") + p.Variant))
	key, name := hex.EncodeToString(sum[:8]), filepath.Base(p.Path)+".test"
	p.Binary, p.Race = filepath.Join(dir, key, name), slices.Contains(flags, "-race")
	if err := os.MkdirAll(filepath.Dir(p.Binary), 0o777); err != nil {
		return fmt.Errorf("no place for test binaries: %w", err)
	}
	kept := ""
	if !p.Once {
		if entry, err := cache.Use("tests", "fuzz-"+key); err == nil { // without a cache, it is linked each time
			defer entry.Release() // the workers run a copy
			kept = filepath.Join(entry.Dir, name)
			cache.Reuse(kept, p.Binary)
		}
	}
	args := append([]string{"test", "-c", "-vet=off", "-o", p.Binary}, flags...)
	if out, err := goBuild(append(args, p.Path)...); err != nil {
		return fmt.Errorf("cannot build the tests of %s: %w\n%s", p.Path, err, bytes.TrimSpace(out))
	}
	if kept != "" {
		_ = cache.Keep(p.Binary, kept)
	}
	return nil
}
