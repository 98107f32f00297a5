//lint:file-ignore SA1019 This is the test of a deprecated adapter.

package pebble

import (
	"testing"

	"github.com/cockroachdb/pebble"
	"github.com/terrella-go/terrella/disk"
)

func TestAdapterKeepsASyncedWrite(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	d := disk.New(disk.Options{})
	db, err := pebble.Open("db", &pebble.Options{FS: FS{Disk: d}})
	must(err)
	must(db.Set([]byte("key"), []byte("value"), pebble.Sync))
	must(disk.SyncDir(d, "."))
	must(db.Close()) // Pebble ends the process if its disk goes away
	db, err = pebble.Open("db", &pebble.Options{FS: FS{Disk: d.Crash()}})
	must(err)
	defer db.Close()
	got, closer, err := db.Get([]byte("key"))
	must(err)
	defer closer.Close()
	if string(got) != "value" {
		t.Errorf("after a crash the value is %q", got)
	}
}
