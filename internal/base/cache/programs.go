package cache

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
)

// Reuse puts a program of the cache where the go command is about to build it again. If nothing has
// changed, the go command links nothing then. It looks only at the beginning of the file to tell, so
// a program is not reused if it was damaged since Keep kept it.
func Reuse(kept, built string) {
	if sum, err := FileChecksum(kept); err != nil || !keptWith(kept, sum) {
		_ = os.Remove(kept + ".sum")
		return
	}
	_ = linkOrCopy(kept, built)
}

// Keep keeps a program that was built, for Reuse. Its folder is made if need be. Processes that run
// what was there go on with that.
func Keep(built, kept string) error {
	sum, err := FileChecksum(built)
	if err != nil || keptWith(kept, sum) {
		return err
	}
	dir := filepath.Dir(kept)
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	temp, err := os.MkdirTemp(dir, "new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(temp)
	if err := linkOrCopy(built, filepath.Join(temp, "program")); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(temp, "program"), kept); err != nil {
		return err
	}
	defer Trim()
	return os.WriteFile(kept+".sum", []byte(sum), 0o666)
}

// keptWith reports whether a program had this checksum when it was kept.
func keptWith(kept, sum string) bool {
	was, err := os.ReadFile(kept + ".sum")
	return err == nil && string(was) == sum
}

// Sum returns a hash of a file, nothing if it can't be read.
func Sum(name string) string {
	f, err := os.Open(name)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// linkOrCopy gives a file a second name, or makes a copy where links are not possible.
func linkOrCopy(from, to string) error {
	_ = os.Remove(to) // to write through a link would change the file that it was linked from
	if os.Link(from, to) == nil {
		return nil
	}
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o777)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Close())
}
