package recipe

import (
	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
)

// Localedef is the program of the C library that compiles locales.
const Localedef = "/usr/bin/localedef"

// CompileLocale compiles the machine's definition of a locale, such as "en_US", for UTF-8. The names of the files that
// it returns are relative to the locale's directory. The cache keeps them, because compiling takes seconds.
func CompileLocale(definition string) (files []provision.File, err error) {
	if !hasWorlds() {
		return nil, nil
	}
	const dir = "tmp/locale"
	image, err := resultOf([]provision.Step{{
		Script: `exec "$@"`, Args: []string{Localedef, "-i", definition, "-f", "UTF-8", "/" + dir},
		Program: Localedef, Keep: "/" + dir, Env: []string{"LC_ALL=C", PlainPath},
	}}, "locale")
	if err != nil {
		return nil, err
	}
	d := disk.New(disk.Options{Files: image})
	var read func(below string) error
	read = func(below string) error {
		entries, err := d.ReadDir(dir + below)
		for i := 0; err == nil && i < len(entries); i++ {
			f := provision.File{Name: below + "/" + entries[i].Name()}
			if entries[i].IsDir() {
				err = read(f.Name)
			} else if f.Data, err = disk.ReadFile(d, dir+f.Name); err == nil {
				files = append(files, f)
			}
		}
		return err
	}
	err = read("")
	return files, err
}
