package replay

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/terrella-go/terrella/internal/base/cache"
	"github.com/terrella-go/terrella/internal/base/inputs"
	"github.com/terrella-go/terrella/internal/base/outside"
)

// A report that this command writes into the repository must not count as an edit, or no recording would outlive
// its first use. So the cache lists the stamps of these files. One that anybody changes later has another stamp.

const (
	outputsName = "outputs"
	maxOutputs  = 256
)

// outputs returns the stamps of some files, and of those to which this command prints.
func outputs(names ...string) (stamps []string) {
	add := func(info os.FileInfo, err error) {
		if err == nil && info.Mode().IsRegular() {
			stamps = append(stamps, inputs.Stamp(info))
		}
	}
	add(os.Stdout.Stat())
	add(os.Stderr.Stat())
	for _, name := range names {
		add(os.Stat(name))
	}
	return stamps
}

// earlierOutputs returns the stamps that noteOutputs has listed.
func earlierOutputs() []string {
	entry, err := cache.Use(recordingsKind, outputsName)
	if err != nil {
		return nil
	}
	text, _ := outside.ReadFile(filepath.Join(entry.Dir, outputsName), 1<<20) // there may be none yet
	return strings.Split(string(text), "\n")
}

// noteOutputs lists the files that this command has written. Empty names are left out.
func noteOutputs(names ...string) {
	stamps := outputs(names...)
	if len(stamps) == 0 {
		return
	}
	if entry, err := cache.Use(recordingsKind, outputsName); err == nil {
		stamps = append(stamps, earlierOutputs()...)
		text := strings.Join(stamps[:min(len(stamps), maxOutputs)], "\n")
		_ = entry.Put(map[string][]byte{outputsName: []byte(text)}) // else a world runs once more
	}
}
