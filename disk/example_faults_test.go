package disk_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"testing/fstest"
	"time"

	"github.com/terrella-go/terrella/disk"
)

// A file has a sector of a's and one of b's. A program replaces the a's by N's, syncs the file and
// reads it. The columns are the fault, the first error, what the program reads, and what it can
// read after a power failure. The last four faults return no error: the program needs checksums.
func ExampleEffect() {
	const sector = 64
	letters := func(data []byte) string { return string(slices.Compact(bytes.Clone(data))) }
	for _, fault := range []disk.Fault{
		{Effect: disk.Full},
		{Effect: disk.ShortWrite},
		{Effect: disk.ReadOnly},
		{Effect: disk.Vanish},
		{Effect: disk.LatentError},
		{Effect: disk.Stall, Delay: time.Millisecond},
		{Effect: disk.BitRot},
		{Effect: disk.LostSync},
		{Effect: disk.PhantomWrite},
		{Effect: disk.MisdirectedWrite},
	} {
		d := disk.New(disk.Options{Seed: 1, SectorSize: sector})
		old := append(bytes.Repeat([]byte("a"), sector), bytes.Repeat([]byte("b"), sector)...)
		disk.WriteFile(d, "data", old, 0o644)
		disk.SyncDir(d, "data")
		disk.SyncDir(d, ".")
		f, _ := d.OpenFile("data", os.O_RDWR, 0)

		end, _ := d.Inject(fault)
		_, err := f.WriteAt(bytes.Repeat([]byte("N"), sector), 0)
		if err == nil {
			err = f.Sync()
		}
		data := make([]byte, 2*sector)
		n, readErr := f.ReadAt(data, 0)
		if err == nil {
			err = readErr
		}
		end()
		left, _ := disk.ReadFile(d.Crash(), "data")
		fmt.Printf("%-17v %-36v %-5q %q\n", fault.Effect, err, letters(data[:n]), letters(left))
	}
	// Output:
	// full              write data: no space left on device  "ab"  "ab"
	// short-write       write data: no space left on device  "Nab" "ab"
	// read-only         write data: read-only file system    "ab"  "ab"
	// vanish            write data: input/output error       ""    "ab"
	// latent-error      read data: input/output error        ""    ""
	// stall             <nil>                                "Nb"  "Nb"
	// bit-rot           <nil>                                "NnNb" "NnNb"
	// lost-sync         <nil>                                "Nb"  "ab"
	// phantom-write     <nil>                                "Nb"  "ab"
	// misdirected-write <nil>                                "Nb"  "aN"
}

// A program should report every error of its disk. So let each kind of operation fail in turn. This
// program ignores the error of ReadDir: it takes the archive for empty, and overwrites a log.
func ExampleOp() {
	rotate := func(fsys disk.FS, log disk.File) error {
		if err := fsys.MkdirAll("archive", 0o755); err != nil {
			return err
		}
		archived, _ := fsys.ReadDir("archive")
		name := fmt.Sprintf("archive/%d", len(archived))
		for _, step := range []func() error{
			log.TryLock,
			func() error { _, err := fsys.Stat("log"); return err },
			func() error { return fsys.Truncate("log", 6) },
			func() error { return fsys.Rename("log", name) },
			func() error { return fsys.Chmod(name, 0o444) },
			func() error { return fsys.Remove("latest") },
			func() error { return fsys.Link(name, "latest") },
			func() error { return disk.SyncDir(fsys, "archive") },
			func() error { return disk.WriteFile(fsys, "log", []byte("third"), 0o644) },
		} {
			if err := step(); err != nil {
				return err
			}
		}
		return nil
	}
	for _, op := range []disk.Op{
		disk.OpMkdir, disk.OpReadDir, disk.OpLock, disk.OpStat, disk.OpTruncate, disk.OpRename,
		disk.OpChmod, disk.OpRemove, disk.OpLink, disk.OpOpen, disk.OpSync, disk.OpWrite,
	} {
		d := disk.New(disk.Options{})
		d.Mkdir("archive", 0o755)
		disk.WriteFile(d, "archive/0", []byte("first"), 0o444)
		d.Link("archive/0", "latest")
		log, _ := disk.Create(d, "log")
		log.Write([]byte("second\x00\x00")) // with room for more

		d.Inject(disk.Fault{Effect: disk.Fail, Ops: op})
		if rotate(d, log) == nil {
			first, _ := disk.ReadFile(d, "archive/0")
			fmt.Printf("%v failed without an error; the first log is now %q\n", op, first)
		}
	}
	// Output:
	// readdir failed without an error; the first log is now "second"
}

// One read in ten fails, on average.
func ExampleRatio() {
	d := disk.New(disk.Options{Seed: 1})
	f, _ := disk.Create(d, "data")
	f.Write([]byte("hello"))
	d.Inject(disk.Fault{Effect: disk.Fail, Ops: disk.OpRead, Chance: disk.Ratio{Num: 1, Den: 10}})
	failed := 0
	for range 1000 {
		if _, err := f.ReadAt(make([]byte, 5), 0); err != nil {
			failed++
		}
	}
	fmt.Println(failed, "of 1000 failed")
	// Output:
	// 85 of 1000 failed
}

// A disk can hold files from the start. They are durable, and so is what links lead to.
func ExampleDisk_Symlink() {
	d := disk.New(disk.Options{Files: fstest.MapFS{"releases/2/config": {Data: []byte("port = 80"), Mode: 0o644}}})
	fmt.Println(d.Symlink("releases/2", "current"))
	fmt.Println(d.Readlink("current"))
	info, _ := d.Lstat("current")
	fmt.Println(info.Mode())
	d.Chtimes("current/config", time.Time{}, time.Unix(0, 0))
	info, _ = d.Stat("current/config")
	fmt.Println(info.ModTime().UTC())
	// Output:
	// <nil>
	// releases/2 <nil>
	// Lrwxrwxrwx
	// 1970-01-01 00:00:00 +0000 UTC
}
