package findings

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/outside"
	"github.com/terrella-go/terrella/internal/base/wholefile"
)

// Collect copies the failure files, traces and pages of all findings in the set into one folder,
// with a subfolder for each bucket, and has the findings name the copies. They come from the folders
// that were given, and from nowhere else. Files of the same name are replaced. If a file can't be
// copied, Collect goes on with the others and returns an error.
func (s *Set) Collect(dir string, given *outside.Folders) error {
	if s.Len() == 0 {
		return nil
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	var trouble []error
	for _, b := range s.Buckets() {
		used := make(map[string]bool)
		for _, f := range b.Smallest {
			first := cmp.Or(f.File, f.Trace, f.Picture)
			if first == "" {
				continue
			}
			base := filepath.Join(b.Key.ID, strings.TrimSuffix(filepath.Base(first), filepath.Ext(first)))
			for stem, n := base, 2; used[base]; n++ {
				base = fmt.Sprintf("%s-%d", stem, n)
			}
			used[base] = true
			for _, name := range []*string{&f.File, &f.Trace, &f.Picture} {
				if *name == "" {
					continue
				}
				to := base + filepath.Ext(*name)
				if err := copyFile(root, to, given, *name); err != nil {
					trouble = append(trouble, err)
					continue
				}
				*name = filepath.Join(dir, to)
			}
		}
	}
	return errors.Join(trouble...)
}

func copyFile(root *os.Root, to string, given *outside.Folders, from string) error {
	in, err := given.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	return wholefile.WriteIn(root, to, func(out io.Writer) error {
		_, err := io.Copy(out, in)
		return err
	})
}
