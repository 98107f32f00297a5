package inputs

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Digest is like [Set.Fingerprint], but is the same for a new checkout in the same place, as another CI job has it. So
// it goes by the contents of files, apart from the large ones outside of a root, whose size and modification time
// count. It has the values of the variables and what the commands print now, but no trees, and no file that skips
// names.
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
	if slices.Contains(s.Variables, AllVariables) {
		isOwn := func(v string) bool { return strings.HasPrefix(v, "TERRELLA_") || strings.HasPrefix(v, "TMPDIR=") }
		fmt.Fprintf(v.sum, "%q\n", slices.Sorted(slices.Values(slices.DeleteFunc(os.Environ(), isOwn))))
	}
	for _, c := range s.Commands {
		output, err := c.run()
		fmt.Fprintf(v.sum, "%q %q %v\n", c.Args, output, err)
		if v.err == nil && CommandOf(c.Dir, c.Args, output).Output != c.Output {
			v.err = fmt.Errorf("the output of %q has changed", c.Args)
		}
	}
	return fmt.Sprintf("%x", v.sum.Sum(nil)), v.err
}

func (v *survey) describe(name string, isInRoot bool) {
	const large = 1 << 20
	info, err := os.Stat(name)
	if err != nil {
		fmt.Fprintln(v.sum, err)
		return
	}
	fmt.Fprintln(v.sum, name, info.Mode())
	if !info.Mode().IsRegular() {
		return
	}
	if isInRoot || info.Size() < large {
		fmt.Fprintln(v.sum, info.Size(), copyFile(v.sum, name))
	} else {
		fmt.Fprintln(v.sum, info.Size(), info.ModTime().UnixNano())
	}
	v.check(name, info)
}

// HasChanged reports whether a regular file has changed since some time.
func HasChanged(name string, since time.Time) bool {
	v := survey{began: since}
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() {
		v.check(name, info)
	}
	return v.err != nil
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
