// Package imagetest assembles container images for tests, and puts them into the cache without a registry.
package imagetest

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"testing"

	"github.com/terrella-go/terrella/internal/build/images"
)

// A File is an entry of a layer. It is a symbolic link if it has a Target, and otherwise what its Mode says.
type File struct {
	Name string
	// Mode may leave out the permissions. They are then those of From, or 0755 for a directory, or else 0644.
	Mode     fs.FileMode
	UID, GID uint32
	// The contents are Text, or those of the file From on this machine.
	Text, From string
	Target     string
}

// Install stores an image with one layer in the user's cache, under a name. Directories that no file describes belong
// to root. Of two files with one name, the later counts. The same image is unpacked only once.
func Install(t testing.TB, name string, config images.Config, files ...File) {
	t.Helper()
	layer := Layer(t, files...)
	if _, err := images.Add(name, Configuration(t, config, layer), bytes.NewReader(layer)); err != nil {
		t.Fatal(err)
	}
}

// Layer returns an uncompressed layer. Its files have no times, so it is the same on each call.
func Layer(t testing.TB, files ...File) []byte {
	t.Helper()
	var layer bytes.Buffer
	w := tar.NewWriter(&layer)
	for _, f := range files {
		if err := f.write(w); err != nil {
			t.Fatalf("cannot put %s into an image: %v", f.Name, err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return layer.Bytes()
}

func (f File) write(w *tar.Writer) error {
	h := &tar.Header{Name: f.Name, Uid: int(f.UID), Gid: int(f.GID), Mode: 0o644, Linkname: f.Target}
	var contents []byte
	switch {
	case f.Target != "":
		h.Typeflag = tar.TypeSymlink
	case f.Mode.IsDir():
		h.Typeflag, h.Mode = tar.TypeDir, 0o755
	case f.Mode&fs.ModeNamedPipe != 0:
		h.Typeflag = tar.TypeFifo
	case f.From != "":
		info, err := os.Stat(f.From)
		if err != nil {
			return err
		}
		if contents, err = os.ReadFile(f.From); err != nil {
			return err
		}
		h.Mode = int64(info.Mode().Perm())
	default:
		contents = []byte(f.Text)
	}
	if f.Mode.Perm() != 0 {
		h.Mode = int64(f.Mode.Perm())
	}
	for mode, bit := range map[fs.FileMode]int64{fs.ModeSetuid: 0o4000, fs.ModeSetgid: 0o2000, fs.ModeSticky: 0o1000} {
		if f.Mode&mode != 0 {
			h.Mode |= bit
		}
	}
	h.Size = int64(len(contents))
	if err := w.WriteHeader(h); err != nil {
		return err
	}
	_, err := w.Write(contents)
	return err
}

// Digest returns the digest of a blob.
func Digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

// Configuration returns the configuration file of an image for this machine with some uncompressed layers.
func Configuration(t testing.TB, config images.Config, layers ...[]byte) []byte {
	t.Helper()
	set := func(keys []string) map[string]struct{} {
		m := make(map[string]struct{})
		for _, key := range keys {
			m[key] = struct{}{}
		}
		return m
	}
	diffIDs := []string{}
	for _, layer := range layers {
		diffIDs = append(diffIDs, Digest(layer))
	}
	data, err := json.Marshal(map[string]any{
		"os": "linux", "architecture": runtime.GOARCH,
		"rootfs": map[string]any{"type": "layers", "diff_ids": diffIDs},
		"config": struct {
			images.Config
			ExposedPorts, Volumes map[string]struct{}
		}{config, set(config.ExposedPorts), set(config.Volumes)},
	})
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// library matches the paths in the output of ldd.
var library = regexp.MustCompile(`(?m)(/\S+) \(0x[0-9a-f]+\)$`)

// Programs returns installed programs as files in /usr/bin, and the libraries that they need at the paths that those
// have on this machine. A name may be a path. It skips the test if a program is missing.
func Programs(t testing.TB, names ...string) []File {
	t.Helper()
	ldd := lookPath(t, "ldd")
	var files []File
	seen := make(map[string]bool)
	for _, name := range names {
		program := lookPath(t, name)
		files = append(files, File{Name: "usr/bin/" + filepath.Base(name), Mode: 0o755, From: program})
		out, _ := exec.Command(ldd, program).Output() // it fails for scripts and static programs
		for _, m := range library.FindAllStringSubmatch(string(out), -1) {
			if from := m[1]; !seen[from] {
				seen[from] = true
				files = append(files, File{Name: filepath.Clean(from)[1:], Mode: 0o755, From: from})
			}
		}
	}
	return files
}

func lookPath(t testing.TB, name string) string {
	t.Helper()
	for _, dir := range []string{"", "/usr/sbin/", "/sbin/"} { // only root has these in its PATH
		if program, err := exec.LookPath(dir + name); err == nil {
			return program
		}
	}
	t.Skipf("%s is not installed", name)
	return ""
}
