package clitest

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

func TestClean(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("XDG_CACHE_HOME moves the cache on Linux only")
	}
	home := tree(t, map[string]string{
		"terrella/tests/0123/p.test":     strings.Repeat("x", 3<<20),
		"terrella/mcp-4567/terrella-mcp": "of another release",
		"go-build/README":                "not Terrella's",
	})
	clean := call{home, []string{"XDG_CACHE_HOME=" + home}, []string{"clean"}}
	clean.run(t).want(t, 0, "Removed 3 MiB from "+filepath.Join(home, "terrella"), "!Running")
	for name, stays := range map[string]bool{
		"terrella/tests/0123": false, "terrella/mcp-4567/terrella-mcp": false, "go-build/README": true,
	} {
		if _, err := os.Stat(filepath.Join(home, name)); (err == nil) != stays {
			t.Errorf("%s: %v", name, err)
		}
	}
	clean.run(t).want(t, 0, "Removed 0 MiB")
}
