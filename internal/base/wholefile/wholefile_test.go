package wholefile

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestWrite(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "new", "x.json")
	for _, text := range []string{"first", "second, longer", ""} {
		if err := Write(name, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(name); err != nil || string(got) != text {
			t.Errorf("read %q, %v; want %q", got, err, text)
		}
	}
	if left, err := os.ReadDir(filepath.Dir(name)); err != nil || len(left) != 1 {
		t.Errorf("%d files are left, %v; want one", len(left), err)
	}
}

// What can't be written leaves the old file, and nothing beside it.
func TestWriteFails(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "x.json")
	if err := os.Mkdir(name, 0o777); err != nil { // no file can take a folder's name
		t.Fatal(err)
	}
	if err := Write(name, []byte("data")); err == nil {
		t.Error("a file took the place of a folder")
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 {
		t.Errorf("%d entries are left, %v; want one", len(left), err)
	}
	if err := os.WriteFile(filepath.Join(dir, "file"), nil, 0o666); err != nil {
		t.Fatal(err)
	}
	err := Write(filepath.Join(dir, "file", "x.json"), nil)
	var path *fs.PathError
	if !errors.As(err, &path) {
		t.Errorf("below a file: %v; want an error of package os", err)
	}
}

// A device is written to and a link stays one, as with every other tool.
func TestWriteToWhatIsThere(t *testing.T) {
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for name, to := range map[string]string{"null": os.DevNull, "link": "real", "dangling": "new/file"} {
		if err := os.Symlink(to, at(name)); err != nil {
			t.Skip("no symbolic links here:", err)
		}
	}
	if err := os.WriteFile(at("real"), []byte("before"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"null", "link", "dangling"} {
		if err := Write(at(name), []byte("text")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if info, err := os.Lstat(at(name)); err != nil || info.Mode().Type() != fs.ModeSymlink {
			t.Errorf("%s is no link any more: %v, %v", name, info, err)
		}
	}
	for _, name := range []string{"real", "new/file"} {
		if text, err := os.ReadFile(at(name)); err != nil || string(text) != "text" {
			t.Errorf("%s holds %q, %v", name, text, err)
		}
	}
	if info, err := os.Stat(at("real")); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("the file's permissions are %v, %v; want those that it had", info.Mode(), err)
	}
}

// In a folder that others have filled, links lead neither out nor to another file.
func TestWriteInStaysInside(t *testing.T) {
	dir, victim := t.TempDir(), t.TempDir()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	if err := os.WriteFile(filepath.Join(victim, "x"), []byte("mine"), 0o666); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(victim, filepath.Join(dir, "out")); err != nil {
		t.Skip("no symbolic links here:", err)
	}
	if err := os.Symlink(filepath.Join(victim, "x"), filepath.Join(dir, "x")); err != nil {
		t.Fatal(err)
	}
	write := func(to io.Writer) error {
		_, err := io.WriteString(to, "theirs")
		return err
	}
	for _, name := range []string{"out/x", "../x", "out/new/x"} {
		if err := WriteIn(root, name, write); err == nil {
			t.Errorf("%s was written", name)
		}
	}
	if err := WriteIn(root, "x", write); err != nil {
		t.Error(err)
	}
	if text, err := os.ReadFile(filepath.Join(victim, "x")); err != nil || string(text) != "mine" {
		t.Errorf("the victim holds %q, %v", text, err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "x")); err != nil || string(text) != "theirs" {
		t.Errorf("the file holds %q, %v", text, err)
	}
}
