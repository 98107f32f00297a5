package inputs

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Digest is like [Set.Fingerprint], but is the same for a new checkout in the same place, as another CI job has it. So
// it goes by the contents of the files below a root, and by the size and the modification time of any other. It has the
// values of the variables, but no trees, and leaves out the files that skips names.
func (s *Set) Digest(root string, began time.Time, skips func(name string) bool) (string, error) {
	isLeftOut := func(name string) bool {
		name = filepath.Clean(name)
		return skips(name) || slices.ContainsFunc(aboutTheProcess, func(dir string) bool { return Within(name, dir) })
	}
	v := survey{began: began, sum: sha256.New()}
	for _, name := range slices.DeleteFunc(slices.Concat(s.Opened, s.Seen), isLeftOut) {
		v.describe(name, Within(filepath.Clean(name), root))
	}
	for _, dir := range slices.DeleteFunc(slices.Clone(s.Opened), isLeftOut) {
		if info, err := os.Stat(dir); err != nil || !info.IsDir() {
			continue
		}
		entries, err := os.ReadDir(dir)
		fmt.Fprintln(v.sum, dir, err)
		for _, e := range entries {
			if !isLeftOut(filepath.Join(dir, e.Name())) {
				fmt.Fprintln(v.sum, e.Name(), e.Type())
			}
		}
	}
	for _, name := range s.Variables {
		value, isSet := os.LookupEnv(name)
		fmt.Fprintf(v.sum, "%q %q %t\n", name, value, isSet)
	}
	for _, c := range s.Commands {
		fmt.Fprintln(v.sum, c.Args)
		v.command(c)
	}
	return fmt.Sprintf("%x", v.sum.Sum(nil)), v.err
}

func (v *survey) describe(name string, byContents bool) {
	info, err := os.Stat(name)
	if err != nil {
		fmt.Fprintln(v.sum, err)
		return
	}
	fmt.Fprintln(v.sum, name, info.Mode())
	if !info.Mode().IsRegular() {
		return
	}
	if byContents {
		fmt.Fprintln(v.sum, info.Size(), copyFile(v.sum, name))
	} else {
		fmt.Fprintln(v.sum, info.Size(), info.ModTime().UnixNano())
	}
	v.check(name, info)
}

func copyFile(w io.Writer, name string) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(w, f)
	return err
}
