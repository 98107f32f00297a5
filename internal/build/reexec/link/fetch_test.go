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

// withRelease returns the build of a user who has private modules, and whose proxy has a release of Terrella.
func withRelease(t *testing.T) Build {
	if runtime.GOOS != "linux" {
		t.Skip("XDG_CACHE_HOME moves Terrella's cache only on Linux")
	}
	proxy := t.TempDir()
	publish(t, proxy, terrella, "cmd/terrella/main.go")
	publish(t, proxy, terrella+"/sim/compose/reader", "main.go")
	publish(t, proxy, terrella+"/sim/services/servers", "kafka/main.go")
	t.Setenv("GOPROXY", "file://"+proxy)
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GONOPROXY", "private.example")
	t.Setenv("GOSUMDB", "off")
	b := Build{Dir: t.TempDir(), Go: func(dir string, args ...string) *exec.Cmd {
		cmd := exec.Command("go", args...)
		cmd.Dir = dir
		return cmd
	}}
	t.Cleanup(func() { b.run(b.Dir, nil, "clean", "-modcache") }) // its files are read-only
	return b
}

func TestNestedProgramsAreFetchedForLater(t *testing.T) {
	b := withRelease(t)
	// The second round has only Go's module cache, since Terrella's own cache may drop its entries.
	for _, url := range []string{os.Getenv("GOPROXY"), "off"} {
		t.Setenv("GOPROXY", url)
		t.Setenv("XDG_CACHE_HOME", t.TempDir())
		for _, dir := range []string{"/cmd/terrella", "/sim/compose/reader", "/sim/services/servers/kafka"} {
			if err := b.Fetch(Program{Path: terrella + dir + "@v1.0.0"}); err != nil {
				t.Errorf("with GOPROXY=%s: %v", url, err)
			}
		}
	}
}

func TestCommandAndTestShareATool(t *testing.T) {
	b := withRelease(t)
	builds, err := b.run(b.Dir, nil, "env", "GOCACHE")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("GOCACHE", string(bytes.TrimSpace(builds))) // it would otherwise move with Terrella's cache
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	UseSource("", "v1.0.0")
	defer func() { ownSource = nil }()
	for _, program := range []string{terrella + "/sim/compose/reader@v1.0.0", terrella + "/sim/compose/reader"} {
		binary, err := b.Tool(program)
		if err != nil || !exists(binary) {
			t.Errorf("%s is not built as %s: %v", program, binary, err)
		}
	}
}
