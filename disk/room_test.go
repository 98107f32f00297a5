package disk_test

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/disk"
)

const blockBytes = 4096

// TestRoomIsCounted compares a small disk with a set of the blocks that its one file has.
func TestRoomIsCounted(t *testing.T) {
	const capacity = 8
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		d := disk.New(disk.Options{Seed: seed, Capacity: capacity * blockBytes, Personality: disk.Personality(seed % 4)})
		w := &world{t, d}
		f := w.open("a", os.O_RDWR|os.O_CREATE).(systemFile)
		w.sync(".")
		has, data := map[int64]bool{}, []byte{}
		grow := func(end int64) { data = append(data, make([]byte, max(0, end-int64(len(data))))...) }
		for step := range 30 {
			off := r.Int64N(24) * blockBytes / 2
			end := off + 1 + r.Int64N(8)*blockBytes/2 + r.Int64N(2)*2047
			after := maps.Clone(has)
			for b := off / blockBytes; b*blockBytes < end; b++ {
				after[b] = true
			}
			switch r.IntN(4) {
			case 0:
				if len(after) <= capacity {
					b := bytes.Repeat([]byte{byte(1 + step)}, int(end-off))
					_, err := f.WriteAt(b, off)
					w.check(err)
					grow(end)
					has = after
					copy(data[off:], b)
				}
			case 1:
				grows := r.IntN(2) == 0
				err := f.Allocate(off, end, false, true, grows)
				if full := len(after) > capacity; full != errors.Is(err, syscall.ENOSPC) {
					t.Fatalf("seed %d: reserving up to %d blocks: %v", seed, len(after), err)
				} else if !full {
					if has = after; grows {
						grow(end)
					}
				}
			case 2:
				w.check(f.Allocate(off, end, true, false, false))
				maps.DeleteFunc(has, func(b int64, _ bool) bool { return b*blockBytes >= off && (b+1)*blockBytes <= end })
				clear(data[min(off, int64(len(data))):min(end, int64(len(data)))])
			case 3:
				w.check(f.Truncate(end))
				if end <= int64(len(data)) {
					maps.DeleteFunc(has, func(b int64, _ bool) bool { return b*blockBytes >= end })
				}
				grow(end)
				data = data[:end]
			}
			space, _ := d.Space()
			got, _ := disk.ReadFile(d, "a")
			if want := int64(capacity-len(has)) * blockBytes; space.Free != want || !bytes.Equal(got, data) {
				t.Fatalf("seed %d, step %d: %d bytes are free, want %d; contents are right: %v", seed, step, space.Free,
					want, bytes.Equal(got, data))
			}
		}
		if seed%2 == 0 {
			w.check(f.Sync())
		}
		d = d.Crash()
		if got, _ := disk.ReadFile(d, "a"); seed%2 == 0 && !bytes.Equal(got, data) {
			t.Fatalf("seed %d: a crash changed what was synced", seed)
		}
		w.check(d.Remove("a"))
		if space, _ := d.Space(); space.Free != space.Total {
			t.Fatalf("seed %d: an empty disk has %d of %d bytes free", seed, space.Free, space.Total)
		}
	}
}

func TestFullStrikesWhatNeedsRoom(t *testing.T) {
	for _, p := range []disk.Personality{disk.Strict, disk.Ext4Ordered, disk.XFS} {
		w, d := faulty(t, 1, disk.Options{Personality: p})
		f := w.open("a", os.O_RDWR).(systemFile)
		w.check(f.Allocate(blockBytes, 2*blockBytes, false, true, false))
		w.mkdir("d")
		end := w.inject(d, disk.Fault{Effect: disk.Full})
		write := func(off int64) error { _, err := f.WriteAt([]byte("xy"), off); return err }
		for what, c := range map[string]struct {
			err  error
			full bool
		}{
			"overwriting":             {write(0), p == disk.Strict},
			"writing reserved room":   {write(blockBytes), false},
			"writing beyond it":       {write(2*blockBytes - 1), true},
			"reserving more":          {f.Allocate(0, 3*blockBytes, false, true, false), true},
			"reserving the same":      {f.Allocate(0, 2*blockBytes, false, true, false), false},
			"making a directory":      {d.Mkdir("e", 0o755), true},
			"a directory that exists": {d.MkdirAll("d", 0o755), false},
		} {
			if errors.Is(c.err, syscall.ENOSPC) != c.full || !c.full && c.err != nil {
				t.Errorf("%v: %s: %v", p, what, c.err)
			}
		}
		if space, _ := d.Space(); space.Free != 0 {
			t.Errorf("%v: a full disk has %d bytes free", p, space.Free)
		}
		end()
		w.check(write(2 * blockBytes))
	}
}

func TestOrderOfAnOpenDirectory(t *testing.T) {
	list := func(d *disk.Disk) (names []string) {
		w := &world{t, d}
		entries, err := w.open(".", os.O_RDONLY).ReadDir(-1)
		w.check(err)
		for _, e := range entries {
			names = append(names, e.Name())
		}
		return names
	}
	orders := map[string]bool{}
	for seed := range uint64(200) {
		d := disk.New(disk.Options{Seed: seed})
		w := &world{t, d}
		for _, name := range []string{"1", "2", "3"} {
			w.durable(name, "")
		}
		first := list(d)
		orders[fmt.Sprint(first)] = true
		w.durable("0", "")
		d = d.Crash()
		if then := slices.DeleteFunc(list(d), func(s string) bool { return s == "0" }); !slices.Equal(first, then) {
			t.Fatalf("seed %d: the order %v has become %v", seed, first, then)
		}
		if sorted, _ := d.ReadDir("."); sorted[0].Name()+sorted[1].Name()+sorted[2].Name() != "012" {
			t.Fatalf("seed %d: ReadDir returns %v", seed, sorted)
		}
	}
	if len(orders) != 6 {
		t.Errorf("three names come in %d of 6 orders", len(orders))
	}
}

func TestDropCachesKeepsWhatWaitsForASync(t *testing.T) {
	w, d := faulty(t, 1, disk.Options{}, disk.Fault{Effect: disk.PhantomWrite, Times: 1})
	w.write("a", blocks("X"), 0)
	w.sync("a")
	w.write("a", blocks("Y"), 0)
	d.DropCaches()
	if got := contents(t, d); got != "Ybcdefgh" {
		t.Errorf("the file holds %s", got)
	}
}
