//lint:file-ignore SA1019 These are the tests of deprecated names.

package disk_test

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"testing"
	"testing/fstest"
	"time"

	"github.com/terrella-go/terrella/disk"
)

func wantWriteError(t *testing.T, d *disk.Disk, name string, want error) {
	t.Helper()
	if err := disk.WriteFile(d, name, []byte(name), 0o644); !errors.Is(err, want) {
		t.Errorf("writing %s: %v; want %v", name, err, want)
	}
}

func TestFaultsAreWithdrawn(t *testing.T) {
	d := disk.New(disk.Options{Faults: []disk.Fault{{Path: "a"}}, Files: fstest.MapFS{"a": {}}})
	if err := d.InjectNamed("quota", disk.Fault{Path: "b", Err: syscall.EDQUOT}); err != nil {
		t.Fatal(err)
	}
	d = d.Crash()
	wantWriteError(t, d, "b", syscall.EDQUOT)
	d.Withdraw("quota")
	wantWriteError(t, d, "b", nil)
	wantWriteError(t, d, "a", syscall.EIO)
	d.ClearFaults()
	wantWriteError(t, d, "a", nil)
	wantWriteError(t, disk.New(disk.Options{Faults: []disk.Fault{{Skip: -1}}}), "a", fs.ErrInvalid)
}

func TestDisksStayReadOnlyOrGone(t *testing.T) {
	for _, c := range []struct {
		effect     disk.Effect
		err        error
		begin, end func(*disk.Disk)
	}{
		{disk.ReadOnly, syscall.EROFS, func(d *disk.Disk) { d.Remount(true) }, func(d *disk.Disk) { d.Remount(false) }},
		{disk.Vanish, syscall.EIO, (*disk.Disk).Detach, (*disk.Disk).Attach},
	} {
		d := disk.New(disk.Options{})
		c.begin(d)
		d.ClearFaults()
		d = d.Crash()
		wantWriteError(t, d, "by hand", c.err)
		c.end(d)
		wantWriteError(t, d, "by hand", nil)

		for _, clears := range []bool{false, true} {
			d = disk.New(disk.Options{Faults: []disk.Fault{{Effect: c.effect, Times: 1}}})
			wantWriteError(t, d, "struck", c.err)
			if clears {
				d.ClearFaults()
			}
			wantWriteError(t, d, "later", c.err)
			c.end(d)
			wantWriteError(t, d, "ended", nil)
		}
	}
}

func TestSwap(t *testing.T) {
	a, b := disk.New(disk.Options{}), disk.New(disk.Options{})
	f, err := a.OpenFile("of-a", os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	wantWriteError(t, b, "of-b", nil)
	hashA, hashB := a.Hash(), b.Hash()
	disk.Swap(a, a)
	disk.Swap(a, b)
	if a.Hash() != hashB || b.Hash() != hashA {
		t.Error("the disks do not hold each other's files")
	}
	if _, err := f.Write([]byte("x")); !errors.Is(err, disk.ErrCrashed) {
		t.Errorf("writing to a file that was open: %v", err)
	}
}

// A file is synced with its directory. A crash can lose it only if the disk skips one of the syncs.
func TestWeaknessOption(t *testing.T) {
	for _, weak := range []disk.Weakness{{}, {Sync: true}, {SyncDir: true}} {
		used := 0
		weak.Used = func() { used++ }
		d := disk.New(disk.Options{Weakness: &weak})
		wantWriteError(t, d, "a", nil)
		for _, name := range []string{"a", "."} {
			f, err := d.OpenFile(name, os.O_RDONLY, 0)
			if err != nil {
				t.Fatal(err)
			}
			if err := errors.Join(f.Sync(), f.Close()); err != nil {
				t.Fatal(err)
			}
		}
		states, _ := d.CountCrashStates(2)
		if broken := weak.Sync || weak.SyncDir; (states > 1) != broken || (used > 0) != broken {
			t.Errorf("%+v: %d states after a crash, %d promises broken", weak, states, used)
		}
	}
}

func TestFaultsAsText(t *testing.T) {
	for text, want := range map[string]disk.Fault{
		"fail":                          {},
		"stall ops=read|write delay=2s": {Effect: disk.Stall, Ops: disk.OpRead | disk.OpWrite, Delay: 2 * time.Second},
		"fail ops=sync path=wal/* skip=3 times=1 chance=1/10 err=EIO": {
			Ops: disk.OpSync, Path: "wal/*", Skip: 3, Times: 1, Chance: disk.Ratio{Num: 1, Den: 10}, Err: syscall.EIO},
		`full name=n path="a\x20b"`: {Effect: disk.Full, Name: "n", Path: "a b"},
	} {
		for _, form := range []string{text, "\ufeff\t" + text + "\r\n"} {
			if got, err := disk.ParseFault(form); err != nil || got != want || got.String() != text {
				t.Errorf("%q is read as %v, %v", form, got, err)
			}
		}
	}
	for _, text := range []string{"", "burn", "fail ops=fly", "fail skip=-1", "fail colour=red", "bit-rot ops=write"} {
		if _, err := disk.ParseFault(text); !errors.Is(err, fs.ErrInvalid) {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// A text is refused, or means the same when it is printed and read again.
func FuzzParseFault(f *testing.F) {
	f.Add(`short-write name="a\tb" ops=write path=wal/* skip=3 times=1 chance=1/10 err=ENOSPC`)
	f.Add("STALL DELAY=2S")
	f.Fuzz(func(t *testing.T, text string) {
		fault, err := disk.ParseFault(text)
		if err != nil {
			return
		}
		if again, err := disk.ParseFault(fault.String()); err != nil || again != fault {
			t.Errorf("%q prints as %q, which is read as %q, %v", text, fault, again, err)
		}
	})
}
