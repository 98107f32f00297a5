package link

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"testing/fstest"
)

// publish adds version 1.0.0 of a module with one main package to the directory of a module proxy.
func publish(t *testing.T, proxy, module, mainFile string) {
	goMod := "module " + module + "\n\ngo 1.21\n"
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range map[string]string{"go.mod": goMod, mainFile: "package main\n\nfunc main() {}\n"} {
		file, err := w.Create(module + "@v1.0.0/" + name)
		if err == nil {
			_, err = file.Write([]byte(text))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	closeErr := w.Close()
	copyErr := os.CopyFS(filepath.Join(proxy, module, "@v"), fstest.MapFS{
		"v1.0.0.zip": {Data: archive.Bytes()}, "v1.0.0.mod": {Data: []byte(goMod)},
		"v1.0.0.info": {Data: []byte(`{"Version": "v1.0.0"}`)}, "list": {Data: []byte("v1.0.0\n")},
	})
	if err := errors.Join(closeErr, copyErr); err != nil {
		t.Fatal(err)
	}
}

func TestNestedProgramsAreFetchedForLater(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("XDG_CACHE_HOME moves Terrella's cache only on Linux")
	}
	proxy := t.TempDir()
	publish(t, proxy, terrella, "cmd/terrella/main.go")
	publish(t, proxy, terrella+"/sim/compose/reader", "main.go")
	publish(t, proxy, terrella+"/sim/services/servers", "kafka/main.go")
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GONOPROXY", "private.example")
	t.Setenv("GOSUMDB", "off")
	b := Build{Dir: t.TempDir(), Go: func(dir string, args ...string) *exec.Cmd {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		return cmd
	}}
	defer b.run(b.Dir, nil, "clean", "-modcache") // its files are read-only

	// The second round has only Go's module cache, since Terrella's own cache may drop its entries.
	for _, url := range []string{"file://" + proxy, "off"} {
		t.Setenv("GOPROXY", url)
		t.Setenv("XDG_CACHE_HOME", t.TempDir())
		for _, dir := range []string{"/cmd/terrella", "/sim/compose/reader", "/sim/services/servers/kafka"} {
			if err := b.Fetch(Program{Path: terrella + dir + "@v1.0.0"}); err != nil {
				t.Errorf("with GOPROXY=%s: %v", url, err)
			}
		}
	}
}
