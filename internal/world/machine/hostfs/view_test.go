//go:build linux

package hostfs

import (
	"os"
	"path/filepath"
	"testing"
)

func TestViewShowsOnlyInstallations(t *testing.T) {
	root := t.TempDir()
	if NewView().shows(root[1:]) {
		t.Skip("the temporary directory is among those of the system")
	}
	for _, name := range []string{"env/bin/server", "env/lib/library", "env/notes", "loose/tool", "loose/notes"} {
		at := filepath.Join(root, name)
		if os.MkdirAll(filepath.Dir(at), 0o755) != nil || os.WriteFile(at, []byte(name), 0o755) != nil {
			t.Fatal("cannot write", at)
		}
	}
	v := NewView()
	for name, want := range map[string]string{
		"env/bin/server": root + "/env/bin/server", "loose/tool": "/usr/local/bin/tool", "missing": "", "env": "",
	} {
		if got := v.Show(filepath.Join(root, name)); got != want {
			t.Errorf("%s is shown at %q; want %q", name, got, want)
		}
	}
	for name, want := range map[string]bool{
		root + "/env/lib/library": true, "/usr/local/bin/tool": true,
		root + "/env/notes": false, root + "/loose/notes": false, "/etc/passwd": false,
	} {
		if got := v.Lookup(name[1:]) != nil; got != want {
			t.Errorf("%s is shown: %v", name, got)
		}
	}
	if list := v.List(root[1:] + "/env"); len(list) != 2 {
		t.Errorf("the installation has %d entries; want bin and lib", len(list))
	}
}
