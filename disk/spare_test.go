package disk_test

import (
	"io"
	"os"
	"testing"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
)

// What is to be spared is durable as soon as the machine sends or renames something, and not before.
// The rest is lost as ever.
func TestSpared(t *testing.T) {
	survives := func(own, others, sends, renames bool) (first, second bool) {
		first, second = true, true
		for seed := range uint64(40) {
			d := disk.New(disk.Options{Seed: seed})
			present := ""
			hooks.OfDisk(d).Configure(hooks.DiskConfig{Spare: func() (bool, bool) { return own && present == "second", others }})
			for _, present = range []string{"first", "second"} {
				f, err := d.OpenFile(present, os.O_CREATE|os.O_RDWR, 0o666)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := f.Write([]byte("text")); err != nil {
					t.Fatal(err)
				}
			}
			if sends {
				hooks.OfDisk(d).Sends()
			}
			if renames {
				d.Rename("second", "second")
			}
			after := d.Crash()
			has := func(name string) bool {
				f, err := after.OpenFile(name, os.O_RDONLY, 0)
				if err != nil {
					return false
				}
				text, err := io.ReadAll(f)
				return err == nil && string(text) == "text"
			}
			first, second = first && has("first"), second && has("second")
		}
		return first, second
	}
	for _, test := range []struct {
		own, others, sends, renames bool
		first, second               bool
	}{
		{sends: true},
		{own: true},
		{own: true, renames: true, second: true},
		{own: true, sends: true, second: true},
		{own: true, others: true, sends: true, first: true, second: true},
	} {
		if first, second := survives(test.own, test.others, test.sends, test.renames); first != test.first || second != test.second {
			t.Errorf("%+v: they survive each crash: %t, %t", test, first, second)
		}
	}
}
