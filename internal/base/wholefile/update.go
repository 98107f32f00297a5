package wholefile

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"time"
)

// updateWait is how long Update waits for the lock. Its holder only reads and writes one file.
const updateWait = time.Minute

var errChanged = errors.New("the file keeps changing while it is updated")

// Update replaces a file by what change makes of its present contents, which are nil if there is no file. The function
// read returns those contents, with the caller's limits.
//
// Other calls of Update wait meanwhile. Editors and git take no lock, so the file is read again just before it is
// replaced. If it has changed, change is called again with the new contents.
func Update(name string, read func(name string) ([]byte, error), change func(old []byte) ([]byte, error)) error {
	unlock, err := Lock(name, updateWait)
	if err != nil {
		return err
	}
	defer unlock()
	contents := func() ([]byte, error) {
		data, err := read(name)
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil
		}
		return append([]byte{}, data...), err
	}
	const maxAttempts = 100
	for range maxAttempts {
		if err := tryUpdate(name, contents, change); !errors.Is(err, errChanged) {
			return err
		}
	}
	return &fs.PathError{Op: "write", Path: name, Err: errChanged}
}

func tryUpdate(name string, contents func() ([]byte, error), change func([]byte) ([]byte, error)) error {
	old, err := contents()
	if err != nil {
		return err
	}
	data, err := change(old)
	if err != nil {
		return err
	}
	if old != nil && bytes.Equal(data, old) {
		return nil
	}
	write := func(to io.Writer) error {
		_, err := to.Write(data)
		return err
	}
	return replace(name, write, func() error {
		now, err := contents()
		if err == nil && !bytes.Equal(now, old) {
			return errChanged
		}
		return err
	})
}
