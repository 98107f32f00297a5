package disk_test

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"
	"testing/fstest"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
)

// viewOf returns a view of a shared disk that begins with some files, given as names and contents.
func viewOf(t *testing.T, shared *disk.Disk, files map[string]string, mounts ...hooks.Mount) *disk.Disk {
	t.Helper()
	own := make(fstest.MapFS)
	for name, text := range files {
		own[name] = &fstest.MapFile{Data: []byte(text)}
	}
	d := disk.New(disk.Options{Files: own})
	if err := hooks.OfDisk(d).Join(shared, mounts); err != nil {
		t.Fatal(err)
	}
	return d
}

// shows compares files of a view with their contents, which are "" for one that must be missing.
func shows(t *testing.T, d *disk.Disk, files map[string]string) {
	t.Helper()
	for name, want := range files {
		if got, err := disk.ReadFile(d, name); string(got) != want || want == "" && !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s holds %q (%v); want %q", name, got, err, want)
		}
	}
}

func TestOnlyAnEmptyVolumeGetsTheFilesOfAView(t *testing.T) {
	shared := disk.New(disk.Options{})
	empty := viewOf(t, shared, nil, hooks.Mount{Path: "/in", Volume: 1})
	viewOf(t, shared, map[string]string{"data/a": "first", "data/own/key": "private", "b": "private"},
		hooks.Mount{Path: "/data", Volume: 1}, hooks.Mount{Path: "/data/own"})
	late := viewOf(t, shared, map[string]string{"v/a": "late", "v/c": "late"}, hooks.Mount{Path: "/v", Volume: 1})
	shows(t, empty, map[string]string{"in/a": "first", "in/own/key": "", "b": "", "in/c": ""})
	viewOf(t, shared, map[string]string{"v/a": "merged", "v/d": "merged"},
		hooks.Mount{Path: "/v", Volume: 1, Merges: true})
	shows(t, late, map[string]string{"v/a": "first", "v/c": "", "v/d": "merged"})
}

func TestSymbolicLinksLeadIntoTheViewThatFollowsThem(t *testing.T) {
	shared := disk.New(disk.Options{})
	a := viewOf(t, shared, map[string]string{"name": "a"}, hooks.Mount{Path: "/data", Volume: 1})
	b := viewOf(t, shared, map[string]string{"name": "b", "mnt/name": "above"}, hooks.Mount{Path: "/mnt/in", Volume: 1})
	if err := errors.Join(a.Symlink("/name", "data/absolute"), a.Symlink("../name", "data/relative")); err != nil {
		t.Fatal(err)
	}
	shows(t, a, map[string]string{"data/absolute": "a", "data/relative": "a"})
	shows(t, b, map[string]string{"mnt/in/absolute": "b", "mnt/in/relative": "above"})
}

func TestCrashOfAViewGivesBackOnlyItsOwnRoom(t *testing.T) {
	const size = 4096
	shared := disk.New(disk.Options{Capacity: 2 * size})
	views := []*disk.Disk{viewOf(t, shared, nil), viewOf(t, shared, nil)}
	var files []disk.File
	for _, d := range views {
		f, err := d.OpenFile("removed", os.O_RDWR|os.O_CREATE, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := f.Write(make([]byte, size)); err != nil {
			t.Fatal(err)
		}
		if err := d.Remove("removed"); err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	if _, err := files[1].Write([]byte("more")); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a write to the full disk returns %v", err)
	}
	views[0].CrashProcess()
	if space, _ := views[1].Space(); space.Free != size {
		t.Errorf("%d bytes are free; want %d", space.Free, size)
	}
	if _, err := files[0].Write([]byte("more")); !errors.Is(err, disk.ErrCrashed) {
		t.Errorf("a write of the crashed process returns %v", err)
	}
	if _, err := files[1].Write([]byte("more")); err != nil {
		t.Error(err)
	}
}

func TestPowerFailureKeepsWhatAMountBuildsOn(t *testing.T) {
	for seed := range uint64(20) {
		shared := disk.New(disk.Options{Seed: seed})
		whole := viewOf(t, shared, nil, hooks.Mount{Path: "/data", Volume: 1})
		if err := whole.Mkdir("data/part", 0o755); err != nil {
			t.Fatal(err)
		}
		part := viewOf(t, shared, nil, hooks.Mount{Path: "/in", Volume: 1, Subpath: "part"})
		whole, part = whole.CrashProcess(), part.CrashProcess()
		shared.Crash()
		if err := disk.WriteFile(part, "in/a", []byte("text"), 0o600); err != nil {
			t.Fatal(err)
		}
		shows(t, whole, map[string]string{"data/part/a": "text"})
	}
}

func TestVolumeIsNotMountedInItself(t *testing.T) {
	mounts := []hooks.Mount{{Path: "/data", Volume: 1}, {Path: "/data/again", Volume: 1}}
	if err := hooks.OfDisk(disk.New(disk.Options{})).Join(disk.New(disk.Options{}), mounts); err == nil {
		t.Error("the mounts succeed, so a walk of the tree would never end")
	}
}
