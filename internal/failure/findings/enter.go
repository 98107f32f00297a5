package findings

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// lockWait is how long to wait for another process that has locked a record. It only reads and
// writes a file meanwhile.
const lockWait = time.Minute

// Forget removes buckets from the record in a file.
func Forget(name string, ids []string) error {
	unlock, err := wholefile.Lock(name, lockWait)
	if err != nil {
		return err
	}
	defer unlock()
	r, err := ReadRecord(name)
	if err != nil {
		return err
	}
	for _, id := range ids {
		at := slices.IndexFunc(r.Entries, func(e *Entry) bool { return e.ID == id })
		if at < 0 {
			return fmt.Errorf("%s has no bucket %s", name, id)
		}
		r.Entries = slices.Delete(r.Entries, at, at+1)
	}
	return r.Write(name)
}

// Enter adds a run to the record in a file, and returns the record. Several processes may do so at
// a time. If both a record and an error are returned, only the file could not be written.
func Enter(name string, run Run) (*Record, error) {
	unlock, locked := wholefile.Lock(name, lockWait)
	if locked == nil {
		defer unlock()
	}
	r, err := ReadRecord(name)
	if err == nil {
		err = r.Update(run)
	}
	if err != nil {
		return nil, errors.Join(err, locked)
	}
	if locked != nil {
		return r, locked
	}
	return r, r.Write(name)
}
