//go:build linux

package sim_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim"
)

// withPage runs f on a node with a durable file of two pages of zeros, while a plan is in force.
func withPage(w *sim.World, flags int, plan sim.Plan, f func(file *os.File)) *sim.Node {
	done := make(chan struct{})
	n := w.Node("a", func(_ context.Context, n *sim.Node) error {
		defer close(done)
		err := os.WriteFile("file", make([]byte, 2*os.Getpagesize()), 0o644)
		if err := errors.Join(err, disk.SyncDir(n.Disk(), "file"), disk.SyncDir(n.Disk(), ".")); err != nil {
			return err
		}
		file, err := os.OpenFile("file", os.O_RDWR|flags, 0)
		if err == nil {
			time.Sleep(2 * time.Second)
			f(file)
		}
		return err
	})
	w.Inject(plan)
	<-done
	return n
}

func mapped(w *sim.World, file *os.File) []byte {
	const access = syscall.PROT_READ | syscall.PROT_WRITE
	m, err := syscall.Mmap(int(file.Fd()), 0, 2*os.Getpagesize(), access, syscall.MAP_SHARED)
	if err != nil {
		w.Fatal(err)
	}
	return m
}

func syncMapped(m []byte) syscall.Errno {
	_, _, errno := syscall.Syscall(syscall.SYS_MSYNC, uintptr(unsafe.Pointer(&m[0])), uintptr(len(m)), syscall.MS_SYNC)
	return errno
}

var oneExactWorld = sim.Config{Runs: 1, ExactTime: true}

func TestFaultsOfSyncsReachWritesThatSync(t *testing.T) {
	for _, flag := range []int{syscall.O_SYNC, syscall.O_DSYNC} {
		oneExactWorld.Test(t, func(w *sim.World) {
			withPage(w, flag, sim.Plan{"fsync-error a times=1 at 1s"}, func(file *os.File) {
				_, first := file.WriteString("x")
				_, second := file.WriteString("y")
				at, _ := file.Seek(0, 1)
				if !errors.Is(first, syscall.EIO) || second != nil || at != 1 {
					w.Errorf("flag %#x: writes return %v and %v, and end at offset %d", flag, first, second, at)
				}
			})
		})
	}
}

func TestSyncFileRangeFailsAndKeepsNothing(t *testing.T) {
	lost := 0
	sim.Config{Runs: 40}.Test(t, func(w *sim.World) {
		n := withPage(w, 0, sim.Plan{"fsync-error a times=1 at 1s"}, func(file *os.File) {
			for _, want := range []error{syscall.EIO, nil} {
				file.WriteAt([]byte("x"), 0)
				if err := syscall.SyncFileRange(int(file.Fd()), 0, 0, 7); err != want {
					w.Errorf("sync_file_range returns %v, want %v", err, want)
				}
			}
		})
		if n.Crash(); content(n.Disk())[0] != 'x' {
			lost++
		}
	})
	if lost == 0 {
		t.Error("no world has lost the write")
	}
}

// A direct write has reached the drive, so it is as durable as that drive's cache.
func TestDirectWritesReachTheDrive(t *testing.T) {
	for _, c := range []struct {
		model             string
		flags             int
		syncsOther, keeps bool
	}{
		{"fs=xfs drive=protected-cache", syscall.O_DIRECT, false, true},
		{"fs=xfs drive=volatile-cache", syscall.O_DIRECT, true, true},
		{"fs=xfs drive=volatile-cache", syscall.O_DIRECT, false, false},
		{"fs=xfs drive=protected-cache", 0, true, false},
		{"fs=strict drive=protected-cache", syscall.O_DIRECT, true, false},
	} {
		lost := 0
		sim.Config{Runs: 40}.Test(t, func(w *sim.World) {
			page := strings.Repeat("x", os.Getpagesize())
			n := withPage(w, c.flags, sim.Plan{"disk-model a " + c.model}, func(file *os.File) {
				_, err := file.WriteString(page)
				if c.syncsOther {
					other, _ := os.Create("other")
					err = errors.Join(err, other.Sync())
				}
				if err != nil {
					w.Error(err)
				}
			})
			if n.Crash(); !strings.HasPrefix(string(content(n.Disk())), page) {
				lost++
			}
		})
		if c.keeps != (lost == 0) {
			t.Errorf("%+v: %d worlds have lost the write", c, lost)
		}
	}
}

// Mapped memory is the page cache: no fault keeps a store from it.
func TestStoresOutlastFaults(t *testing.T) {
	for _, kind := range []string{"disk-full", "short-write", "read-only", "disk-gone", "slow-disk"} {
		oneExactWorld.Test(t, func(w *sim.World) {
			line := kind + " a " + amountsOfKinds[kind] + " at 3s for 2s"
			n := withPage(w, 0, sim.Plan{line}, func(file *os.File) {
				m := mapped(w, file)
				time.Sleep(2 * time.Second)
				m[0] = 'x'
				syncMapped(m)
				time.Sleep(2 * time.Second)
				if syncMapped(m); syncMapped(m) != 0 {
					w.Errorf("%s: msync still fails after the fault", kind)
				}
			})
			if n.Crash(); content(n.Disk())[0] != 'x' {
				w.Errorf("%s: the store is lost", kind)
			}
		})
	}
}

func TestMsyncKeepsOnlyItsRange(t *testing.T) {
	lost, page := 0, os.Getpagesize()
	sim.Config{Runs: 40}.Test(t, func(w *sim.World) {
		n := withPage(w, 0, nil, func(file *os.File) {
			m := mapped(w, file)
			m[0], m[page] = 'x', 'y'
			if errno := syncMapped(m[page:]); errno != 0 {
				w.Fatal(errno)
			}
		})
		n.Crash()
		if got := content(n.Disk()); got[page] != 'y' {
			w.Errorf("what was synced is lost")
		} else if got[0] != 'x' {
			lost++
		}
	})
	if lost == 0 {
		t.Error("no world has lost the page that was not synced")
	}
}

func TestUnmappedFileGivesItsRoomBack(t *testing.T) {
	oneExactWorld.Test(t, func(w *sim.World) {
		withPage(w, 0, nil, func(file *os.File) {
			var before, after syscall.Statfs_t
			m := mapped(w, file)
			err := errors.Join(file.Close(), os.Remove("file"), syscall.Statfs(".", &before), syscall.Munmap(m),
				syscall.Statfs(".", &after))
			if err != nil || after.Bfree <= before.Bfree {
				w.Errorf("free blocks: %d, then %d; %v", before.Bfree, after.Bfree, err)
			}
		})
	})
}

func TestDirectIO(t *testing.T) {
	oneExactWorld.Test(t, func(w *sim.World) {
		withPage(w, syscall.O_DIRECT, sim.Plan{"phantom-write a at 1s"}, func(file *os.File) {
			sector := make([]byte, 512)
			sector[0] = 'x'
			_, short := file.WriteAt(sector[:100], 0)
			_, askew := file.ReadAt(sector, 100)
			if !errors.Is(short, syscall.EINVAL) || !errors.Is(askew, syscall.EINVAL) {
				w.Errorf("transfers that are not aligned: %v and %v", short, askew)
			}
			file.WriteAt(sector, 0)
			file.Sync()
			if _, err := file.ReadAt(sector, 0); err != nil || sector[0] != 0 {
				w.Errorf("a direct read shows %q, which never reached the medium; %v", sector[0], err)
			}
		})
	})
}

func TestClocksAndIDOfABoot(t *testing.T) {
	type reading struct {
		monotonic, boot time.Duration
		id              string
	}
	read := func() (r reading) {
		for id, to := range map[uintptr]*time.Duration{1: &r.monotonic, 7: &r.boot} {
			var ts syscall.Timespec
			syscall.Syscall(syscall.SYS_CLOCK_GETTIME, id, uintptr(unsafe.Pointer(&ts)), 0)
			*to = time.Duration(ts.Nano())
		}
		id, _ := os.ReadFile("/proc/sys/kernel/random/boot_id")
		r.id = string(id)
		return r
	}
	oneExactWorld.Test(t, func(w *sim.World) {
		var seen []reading
		w.Node("a", func(context.Context, *sim.Node) error { seen = append(seen, read()); return nil })
		w.Inject(sim.Plan{"jump a -1h at 1s", "suspend a at 2s for 4s", "kill a at 9s for 1s", "crash a at 20s for 1s"})
		time.Sleep(30 * time.Second)
		first, killed, crashed := seen[0], seen[1], seen[2]
		if want := (reading{first.monotonic + 6*time.Second, first.boot + 10*time.Second, first.id}); killed != want {
			w.Errorf("after a kill: %v, want %v", killed, want)
		}
		if crashed.id == first.id || crashed.monotonic != first.monotonic || crashed.boot != first.boot {
			w.Errorf("after a power failure: %v; at first: %v", crashed, first)
		}
	})
}

// Operations of a node's Disk are scheduling points, even if they take no time.
func TestRaceBetweenStatAndCreateIsFound(t *testing.T) {
	config := sim.Config{Planted: true, Expect: "^mkdir data: file exists$", Runs: 200, ExactTime: true}
	config.Test(t, func(w *sim.World) {
		w.SetDisks(disk.Options{})
		d, errs := w.Node("a", idle).Disk(), make(chan error, 2)
		for range 2 {
			go func() {
				_, err := d.Stat("data")
				if err != nil {
					err = d.Mkdir("data", 0o755)
				}
				errs <- err
			}()
		}
		if err := errors.Join(<-errs, <-errs); err != nil {
			w.Error(err)
		}
	})
}
