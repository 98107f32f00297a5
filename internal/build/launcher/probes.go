package launcher

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// markerPrefix begins the name of a file that is only made for the container to find. The job removes it at its start.
const markerPrefix = ".terrella-probe-"

// probes returns a file of each directory that the job needs. An engine may mount an empty directory in the place of
// one that it does not share, so the job first looks for these files. A subdirectory would prove nothing, because the
// engine makes those for its mounts.
func (w *workplace) probes(mounts []mount) (files []string, cleanUp func()) {
	var markers []string
	for _, dir := range directories(slices.Concat(w.inputs, w.outputs)) {
		if name := oldestFile(dir); name != "" {
			files = append(files, filepath.Join(dir, name))
		} else if isWritable(dir, mounts) {
			marker, err := os.CreateTemp(dir, markerPrefix)
			if err != nil {
				continue // the job can't write there either
			}
			marker.Close()
			markers = append(markers, marker.Name())
		}
	}
	return append(files, markers...), func() {
		for _, name := range markers {
			_ = os.Remove(name) // it is gone if the job has started
		}
	}
}

// oldestFile returns the name of the regular file that is least likely to vanish from a directory, or "".
func oldestFile(dir string) string {
	entries, _ := os.ReadDir(dir) // the job will say what is wrong
	var oldest fs.FileInfo
	for _, entry := range entries {
		if !entry.Type().IsRegular() || strings.HasPrefix(entry.Name(), markerPrefix) {
			continue
		}
		if info, err := entry.Info(); err == nil && (oldest == nil || info.ModTime().Before(oldest.ModTime())) {
			oldest = info
		}
	}
	if oldest == nil {
		return ""
	}
	return oldest.Name()
}
