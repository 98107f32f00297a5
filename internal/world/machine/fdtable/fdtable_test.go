//go:build linux

package fdtable

import (
	"slices"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/internal/world/machine/vfs"
)

// A counted file notes how often it was closed.
type counted struct {
	vfs.Null
	closed int
}

func (c *counted) Release() { c.closed++ }

const first = 5 * DescriptorsEach

func table(limit uint64) *Table {
	return New(first, func() uint64 { return limit }, new(vfs.Holder), [3]vfs.File{vfs.Null{}, vfs.Null{}, vfs.Null{}})
}

func open(t *testing.T, table *Table, f vfs.File) int {
	t.Helper()
	fd, err := table.Open(f, 0, "")
	if err != nil {
		t.Fatal(err)
	}
	return int(fd)
}

func TestTheLowestFreeNumberIsGiven(t *testing.T) {
	table := table(100)
	a, b := open(t, table, vfs.Null{}), open(t, table, vfs.Null{})
	if a != first+3 || b != first+4 || table.Close(a) != nil || table.Close(1) != nil {
		t.Fatalf("got %d and %d", a, b)
	}
	got := []int{open(t, table, vfs.Null{}), open(t, table, vfs.Null{}), open(t, table, vfs.Null{})}
	if want := []int{1, a, b + 1}; !slices.Equal(got, want) {
		t.Errorf("got %v; want %v", got, want)
	}
}

// The number of another process, or of the real machine, must not lead to a file of this one.
func TestOtherNumbersLeadNowhere(t *testing.T) {
	table := table(100)
	fd := open(t, table, vfs.Null{})
	for _, other := range []int{-1, 3, first, first + 2, fd + 1, fd - DescriptorsEach, fd + DescriptorsEach} {
		if _, err := table.Get(other); err != syscall.EBADF || table.Close(other) != syscall.EBADF {
			t.Errorf("%d: %v", other, err)
		}
	}
}

func TestAFileIsClosedWithItsLastDescriptor(t *testing.T) {
	table, f, replaced := table(1<<20), new(counted), new(counted)
	fd, to := open(t, table, f), open(t, table, replaced)
	o, _ := table.Get(fd)
	if _, err := table.DuplicateTo(o, to, true); err != nil || replaced.closed != 1 {
		t.Errorf("dup3: %v; the file that had the number was closed %d times", err, replaced.closed)
	}
	if _, err := table.DuplicateTo(o, 7, false); err != ErrNumber {
		t.Errorf("dup2 to a number outside of the table: %v", err)
	}
	for i, fd := range []int{fd, to} {
		if err := table.Close(fd); err != nil || f.closed != i {
			t.Errorf("close %d: %v; the file was closed %d times", i+1, err, f.closed)
		}
	}
}

func TestTheLimitCountsDescriptors(t *testing.T) {
	table := table(4)
	fd := open(t, table, vfs.Null{})
	if _, err := table.Open(vfs.Null{}, 0, ""); err != syscall.EMFILE || table.MayOpen() != syscall.EMFILE {
		t.Errorf("a fifth descriptor: %v", err)
	}
	if err := table.Close(fd); err != nil || table.MayOpen() != nil {
		t.Errorf("after close: %v, %v", err, table.MayOpen())
	}
}
