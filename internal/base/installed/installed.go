// Package installed finds the database servers that this machine has.
package installed

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// Postgres returns the directory that has the programs of PostgreSQL. It looks on the PATH, then for the
// newest version that Debian or Red Hat have installed, then in environments of conda.
func Postgres() (dir string, err error) {
	versions := glob("/usr/lib/postgresql/*/bin", "/usr/pgsql-*/bin")
	slices.SortStableFunc(versions, func(a, b string) int { return cmp.Compare(version(b), version(a)) })
	for _, dir := range slices.Concat(onPath(), versions, inConda()) {
		server, err := filepath.EvalSymlinks(filepath.Join(dir, "postgres"))
		if dir = filepath.Dir(server); err == nil && isProgram(server) && isProgram(filepath.Join(dir, "initdb")) {
			return dir, nil
		}
	}
	return "", missing("PostgreSQL", "postgresql", "postgresql")
}

// PostgresExtension returns an error unless the PostgreSQL in a directory has an extension. The error names
// its packages; that of conda-forge may be "".
func PostgresExtension(bin, name, debian, conda string) error {
	prefix := filepath.Dir(bin)
	for _, share := range []string{
		filepath.Join(prefix, "share"), filepath.Join(prefix, "share", "postgresql"),
		filepath.Join(prefix, "share", "pgsql"), strings.Replace(prefix, "/lib/", "/share/", 1),
	} {
		if _, err := os.Stat(filepath.Join(share, "extension", name+".control")); err == nil {
			return nil
		}
	}
	if advice := forContainer(debian); advice != "" {
		return absence(fmt.Sprintf("the PostgreSQL in %s lacks the extension %s. %s", bin, name, advice))
	}
	text := fmt.Sprintf("the PostgreSQL in %s lacks the extension %s. With the packages of apt.postgresql.org, run\n"+
		"    sudo apt-get install %s", bin, name, debian)
	if conda != "" {
		text += "\nWith those of conda-forge, run\n    micromamba install -n postgresql -c conda-forge " + conda
	}
	return absence(text)
}

// MariaDB returns the path of mariadbd, and the directory of its other programs. It looks on the PATH, then
// in the system's directories, then in environments of conda.
func MariaDB() (server, bin string, err error) {
	for _, dir := range slices.Concat(onPath(), []string{"/usr/local/mysql/bin", "/usr/sbin", "/usr/libexec"}, inConda()) {
		server, err := filepath.EvalSymlinks(filepath.Join(dir, "mariadbd"))
		bin := filepath.Join(filepath.Dir(filepath.Dir(server)), "bin")
		if err == nil && isProgram(server) && isProgram(filepath.Join(bin, "mariadb")) {
			return server, bin, nil
		}
	}
	return "", "", missing("MariaDB", "mariadb-server", "")
}

// Redis returns the path of redis-server, or else of valkey-server. It looks on the PATH, then in the
// system's directories, then in environments of conda.
func Redis() (server string, err error) {
	for _, name := range []string{"redis-server", "valkey-server"} {
		for _, dir := range slices.Concat(onPath(), []string{"/usr/local/bin", "/usr/bin"}, inConda()) {
			if server := filepath.Join(dir, name); isProgram(server) {
				return server, nil
			}
		}
	}
	return "", missing("Redis", "redis-server", "redis-server")
}

// PgBouncer returns the path of that pooler.
func PgBouncer() (server string, err error) {
	for _, dir := range slices.Concat(onPath(), []string{"/usr/local/bin", "/usr/sbin", "/usr/bin"}, inConda()) {
		if server := filepath.Join(dir, "pgbouncer"); isProgram(server) {
			return server, nil
		}
	}
	return "", missing("PgBouncer", "pgbouncer", "")
}

// Nginx returns the path of nginx. It looks on the PATH, then in the system's directories.
func Nginx() (server string, err error) {
	for _, dir := range append(onPath(), "/usr/local/sbin", "/usr/sbin") {
		if server := filepath.Join(dir, "nginx"); isProgram(server) {
			return server, nil
		}
	}
	return "", missing("nginx", "nginx-light", "")
}

// ErrMissing is what the errors of this package are to [errors.Is].
var ErrMissing = errors.New("not installed")

// An absence says what is missing, and how to install it.
type absence string

func (a absence) Error() string { return string(a) }
func (absence) Unwrap() error   { return ErrMissing }

// NoRealPrograms returns the error of a system whose worlds run only Go programs, given the reason for that.
func NoRealPrograms(why error) error {
	text := fmt.Sprintf("this system can't run real programs in a world: %v", why)
	lacksSeccomp := errors.Is(why, errors.ErrUnsupported)
	if runtime.GOOS == "linux" && !lacksSeccomp { // any other reason says what to change
		return absence(text)
	}
	return absence(text + ".\n" + ToLinux())
}

// ToLinux says how to get from this system to one that runs all worlds.
func ToLinux() string {
	switch runtime.GOOS {
	case "darwin":
		return "To have tests move into a Linux container by themselves, run this once: terrella container setup\n" +
			"A test still stays on macOS in a debugger, if you start its binary, or with TERRELLA_CONTAINER=off"
	case "windows":
		return "Run the test in WSL"
	}
	return "Run the test on Linux for this machine's own processor, amd64 or arm64. An emulator of another one, " +
		"such as Rosetta or qemu-user, is not enough, because it lacks seccomp"
}

// NoProgram returns the error for a program that a node is to run, and that can't be found.
func NoProgram(name string) error {
	return absence(fmt.Sprintf("the program %q is not installed on this machine, and not on the node's disk", name))
}

// missing says how to install a server. Conda is "" if no package of conda-forge serves.
func missing(name, debian, conda string) error {
	if advice := forContainer(debian); advice != "" {
		return absence(name + " is not installed. " + advice)
	}
	if conda == "" {
		return absence(fmt.Sprintf("%s is not installed. On Debian or Ubuntu, run\n    sudo apt-get install %s\n"+
			"Elsewhere, or without root, put the directory of its server on the PATH", name, debian))
	}
	return absence(fmt.Sprintf("%s is not installed. On Debian or Ubuntu, run\n    sudo apt-get install %s\n"+
		"Elsewhere, or without root, run\n    micromamba create -n %s -c conda-forge %[3]s", name, debian, conda))
}

// usesContainer says that servers come from the image of package launcher, whose jobs have this variable.
var usesContainer = runtime.GOOS == "darwin" || os.Getenv("TERRELLA_JOB") != ""

// forContainer says how to add packages of Debian to the Linux container. It returns "" if tests don't use that.
func forContainer(debian string) string {
	if !usesContainer {
		return ""
	}
	return "To add it to the Linux container for the tests, run\n    terrella container setup --package " +
		strings.Join(strings.Fields(debian), ",")
}

func onPath() []string {
	return slices.DeleteFunc(filepath.SplitList(os.Getenv("PATH")), func(dir string) bool { return !filepath.IsAbs(dir) })
}

// inConda returns the directories of programs in the active environment, and in all named ones.
func inConda() (dirs []string) {
	if active := os.Getenv("CONDA_PREFIX"); filepath.IsAbs(active) {
		dirs = append(dirs, filepath.Join(active, "bin"))
	}
	roots := []string{os.Getenv("MAMBA_ROOT_PREFIX"), "/opt/conda"}
	if home, err := os.UserHomeDir(); err == nil {
		for _, name := range []string{"micromamba", ".local/share/mamba", "miniforge3", "miniconda3", ".conda"} {
			roots = append(roots, filepath.Join(home, name))
		}
	}
	for _, root := range roots {
		environments, _ := os.ReadDir(filepath.Join(root, "envs")) // most roots don't exist
		for _, e := range environments {
			if filepath.IsAbs(root) {
				dirs = append(dirs, filepath.Join(root, "envs", e.Name(), "bin"))
			}
		}
	}
	return dirs
}

func glob(patterns ...string) (names []string) {
	for _, p := range patterns {
		found, _ := filepath.Glob(p) // the patterns are ours
		names = append(names, found...)
	}
	return names
}

var number = regexp.MustCompile(`[0-9]+`)

func version(dir string) int {
	n, _ := strconv.Atoi(number.FindString(dir)) // none is the oldest
	return n
}

func isProgram(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0
}

// SQLite returns the path of the program sqlite3.
func SQLite() (client string, err error) {
	for _, dir := range slices.Concat(onPath(), inConda()) {
		if client := filepath.Join(dir, "sqlite3"); isProgram(client) {
			return client, nil
		}
	}
	return "", missing("SQLite", "sqlite3", "sqlite")
}
