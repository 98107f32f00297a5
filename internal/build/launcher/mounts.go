package launcher

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A mount is a directory that the container has at the same path as this machine.
type mount struct {
	dir      string
	writable bool
}

// volume returns the mount as a value of the engine's flag --volume.
func (m mount) volume() string {
	if m.writable {
		return m.dir + ":" + m.dir
	}
	return m.dir + ":" + m.dir + ":ro"
}

// mounts returns what the container sees of a workplace. The home directory is read-only, unless the user has allowed
// more. It is there for the settings of git and Go, and for repositories that a compose file refers to.
func (w *workplace) mounts(allowed []string) (mounts []mount) {
	home, _ := os.UserHomeDir() // there may be none
	wanted := directories(slices.Concat(w.outputs, w.shared))
	writable := outermost(slices.Concat(slices.DeleteFunc(slices.Clone(wanted), holdsHome), directories(allowed)))
	for _, dir := range outermost(directories(slices.Concat([]string{home}, w.inputs, w.outputs))) {
		if !within(dir, writable...) {
			mounts = append(mounts, mount{dir, false})
		}
	}
	for _, dir := range writable {
		mounts = append(mounts, mount{dir, true})
	}
	slices.SortFunc(mounts, func(a, b mount) int { return cmp.Compare(a.dir, b.dir) })
	return mounts
}

func isWritable(dir string, mounts []mount) bool {
	return slices.ContainsFunc(mounts, func(m mount) bool { return m.writable && within(dir, m.dir) })
}

// within reports whether a path is one of some directories, or lies below one.
func within(path string, dirs ...string) bool {
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(path+"/", dir+"/") })
}

// holdsHome reports whether a directory is the home directory, or lies above it. It compares files and not names,
// because of symbolic links, and because macOS ignores case.
func holdsHome(dir string) bool {
	info, err := os.Stat(dir)
	if err != nil {
		return false
	}
	home, _ := os.UserHomeDir() // there may be none
	for _, above := range directories([]string{home}) {
		for ; above != filepath.Dir(above); above = filepath.Dir(above) {
			if other, err := os.Stat(above); err == nil && os.SameFile(info, other) {
				return true
			}
		}
	}
	return false
}

// systemDirs would hide the container's own programs and files, so they are never shared as a whole.
var systemDirs = strings.Fields(`/ /bin /cache /dev /etc /lib /proc /run /sbin /sys /usr /usr/bin /usr/lib
	/usr/local /usr/local/go /var /var/lib /var/run /var/tmp`)

// directories returns the directories of the paths that exist, in order. A path through a symbolic link counts with
// its target too.
func directories(paths []string) (dirs []string) {
	for _, path := range paths {
		info, err := os.Stat(path)
		if err != nil || !filepath.IsAbs(path) || !info.IsDir() && !info.Mode().IsRegular() {
			continue
		}
		target, _ := filepath.EvalSymlinks(path) // it exists
		for _, name := range []string{filepath.Clean(path), target} {
			if !info.IsDir() {
				name = filepath.Dir(name)
			}
			if slices.Contains(systemDirs, name) {
				break
			}
			dirs = append(dirs, name)
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// outermost returns the directories that do not lie in another, in order.
func outermost(all []string) (dirs []string) {
	for _, dir := range slices.Sorted(slices.Values(all)) {
		if !within(dir, dirs...) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// pathsIn returns the arguments, and the values of flags among them, as paths that begin in a directory. A path that
// does not exist may be yet to be written, so the nearest directory above it takes its place.
func pathsIn(dir string, args []string) (paths []string) {
	for _, arg := range args {
		if _, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(arg, "-") {
			arg = value
		}
		if !filepath.IsAbs(arg) {
			arg = filepath.Join(dir, arg)
		}
		// Temporary files and home directories may lie in /var.
		holdsIt := func(dir string) bool { return dir != "/var" && dir != "/var/lib" && within(arg, dir) }
		if slices.ContainsFunc(systemDirs, holdsIt) {
			continue // it names a file of the container
		}
		for !exists(arg) && arg != filepath.Dir(arg) {
			arg = filepath.Dir(arg)
		}
		paths = append(paths, arg)
	}
	return paths
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
