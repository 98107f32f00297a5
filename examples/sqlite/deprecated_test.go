//lint:file-ignore SA1019 This is the test of a deprecated adapter.

package sqlite

import (
	"testing"

	"github.com/ncruces/go-sqlite3"
	"github.com/ncruces/go-sqlite3/vfs"
	"github.com/terrella-go/terrella/disk"
)

func TestAdapterKeepsASyncedWrite(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	defer vfs.Unregister("adapter")
	start := func(d *disk.Disk) *sqlite3.Conn {
		vfs.Register("adapter", VFS{Disk: d})
		db, err := sqlite3.Open("file:/test.db?vfs=adapter")
		must(err)
		t.Cleanup(func() { db.Close() })
		return db
	}
	d := disk.New(disk.Options{})
	must(start(d).Exec("PRAGMA synchronous=EXTRA; CREATE TABLE t (n INTEGER); INSERT INTO t VALUES (7)"))
	rows, _, err := start(d.Crash()).Prepare("SELECT n FROM t")
	must(err)
	defer rows.Close()
	if !rows.Step() || rows.ColumnInt(0) != 7 {
		t.Errorf("after a crash the row is gone: %v", rows.Err())
	}
}
