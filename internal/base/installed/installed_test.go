//go:build unix

package installed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func install(t *testing.T, dir string, programs ...string) string {
	t.Helper()
	os.MkdirAll(dir, 0o755)
	for _, name := range programs {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	dir, _ = filepath.EvalSymlinks(dir)
	return dir
}

func TestThePathComesFirst(t *testing.T) {
	root := t.TempDir()
	clients := install(t, filepath.Join(root, "clients"), "psql", "postgres") // without initdb it is no use
	whole := install(t, filepath.Join(root, "17", "bin"), "postgres", "initdb")
	links := install(t, filepath.Join(root, "links"), "redis-server")
	os.Symlink(filepath.Join(whole, "postgres"), filepath.Join(links, "postgres"))
	t.Setenv("PATH", clients+":"+links)
	if dir, err := Postgres(); dir != whole {
		t.Errorf("PostgreSQL is in %q (%v), want %s", dir, err, whole)
	}
	if server, err := Redis(); filepath.Dir(server) != links {
		t.Errorf("Redis is %q (%v), want one in %s", server, err, links)
	}
}

func TestEnvironmentsOfConda(t *testing.T) {
	root := t.TempDir()
	named := filepath.Join(root, "envs", "postgresql", "bin")
	install(t, named)
	t.Setenv("MAMBA_ROOT_PREFIX", root)
	t.Setenv("CONDA_PREFIX", "/active")
	if dirs := inConda(); len(dirs) < 2 || dirs[0] != "/active/bin" || dirs[1] != named {
		t.Errorf("the directories are %v", dirs)
	}
}

func TestMariaDBHasItsClientsBesideIt(t *testing.T) {
	root := t.TempDir()
	sbin, bin := install(t, filepath.Join(root, "sbin"), "mariadbd"), install(t, filepath.Join(root, "bin"), "mariadb")
	t.Setenv("PATH", sbin)
	if server, dir, err := MariaDB(); filepath.Dir(server) != sbin || dir != bin {
		t.Errorf("MariaDB is %q, with clients in %q (%v)", server, dir, err)
	}
}

func TestExtensionsWhereDebianHasThem(t *testing.T) {
	root := t.TempDir()
	install(t, root+"/share/postgresql/15/extension", "vector.control")
	bin := root + "/lib/postgresql/15/bin"
	if err := PostgresExtension(bin, "vector", "a", "b"); err != nil {
		t.Error(err)
	}
	if err := PostgresExtension(bin, "postgis", "a", "b"); err == nil || !strings.Contains(err.Error(), "install a\n") {
		t.Errorf("a missing extension has the error %v", err)
	}
}

func TestErrorsHaveCommands(t *testing.T) {
	text := missing("Redis", "a", "b").Error()
	if !strings.Contains(text, "sudo apt-get install a\n") ||
		!strings.HasSuffix(text, "micromamba create -n b -c conda-forge b") {
		t.Error(text)
	}
}

// TestMain lets the tests see the advice for Linux on all systems.
func TestMain(m *testing.M) {
	usesContainer = false
	m.Run()
}

func TestAdviceInTheContainer(t *testing.T) {
	usesContainer = true
	defer func() { usesContainer = false }()
	for _, err := range []error{missing("Redis", "a", "b"), PostgresExtension(t.TempDir(), "postgis", "a", "b")} {
		if text := err.Error(); !strings.HasSuffix(text, "setup --package a") || strings.Contains(text, "sudo") {
			t.Error(text)
		}
	}
}
