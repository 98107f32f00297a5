//lint:file-ignore SA1019 This is the test of a deprecated adapter.

package goleveldb

import (
	"testing"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/terrella-go/terrella/disk"
)

func TestAdapterKeepsASyncedWrite(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	start := func(d *disk.Disk) *leveldb.DB {
		s, err := Open(d, "db")
		must(err)
		db, err := leveldb.Open(s, nil)
		must(err)
		t.Cleanup(func() { db.Close() })
		return db
	}
	d := disk.New(disk.Options{})
	must(start(d).Put([]byte("key"), []byte("value"), &opt.WriteOptions{Sync: true}))
	if got, err := start(d.Crash()).Get([]byte("key"), nil); err != nil || string(got) != "value" {
		t.Errorf("after a crash the value is %q, %v", got, err)
	}
}
