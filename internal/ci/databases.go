package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// databaseServers are those that tests run in worlds or compare fakes with, and the names of their packages.
// Debian has no MinIO, and conda-forge no PgBouncer.
var databaseServers = []struct {
	name, debian, conda string
	find                func() (string, error)
}{
	{"PostgreSQL", "postgresql", "postgresql", installed.Postgres},
	{"Redis", "redis-server", "redis-server", installed.Redis},
	{"SQLite", "sqlite3", "sqlite", installed.SQLite},
	{"PgBouncer", "pgbouncer", "", installed.PgBouncer},
	{"MinIO", "", "minio-server", installed.MinIO},
}

// needDatabases installs the servers that are missing: Debian's if it may, or else those of conda-forge.
func needDatabases(w io.Writer) error {
	for _, s := range databaseServers {
		if _, missing := s.find(); missing == nil {
			continue
		}
		var err error
		if s.debian != "" {
			err = aptInstall(w, s.debian)
		}
		if err != nil && s.conda == "" {
			continue // skippedServers says so
		} else if err != nil || s.debian == "" {
			err = errors.Join(err, command(w, ".", nil,
				"micromamba", "create", "-y", "-q", "-n", s.conda, "--override-channels", "-c", "conda-forge", s.conda))
		}
		if _, missing := s.find(); missing != nil {
			return errors.Join(err, missing)
		}
	}
	return nil
}

// skippedServers says which tests skip themselves on this machine.
func skippedServers() (text string) {
	for _, s := range databaseServers {
		if _, missing := s.find(); missing != nil {
			text += fmt.Sprintf("ci: left out: all tests of %s, which is not installed. Add -%s to install it.\n",
				s.name, databases.flag)
		}
	}
	return text
}

// apt is held while apt-get runs, since a second one would fail.
var apt struct {
	sync.Mutex
	updated bool
}

// aptInstall installs packages of Debian.
func aptInstall(w io.Writer, packages ...string) error {
	if _, err := exec.LookPath("apt-get"); err != nil || os.Geteuid() != 0 {
		return fmt.Errorf("to install %v, root has to run apt-get", packages)
	}
	apt.Lock()
	defer apt.Unlock()
	if !apt.updated {
		if err := command(w, ".", nil, "apt-get", "-q", "update"); err != nil {
			return fmt.Errorf("apt-get update: %w", err)
		}
		apt.updated = true
	}
	args := append([]string{"-q", "install", "-y", "--no-install-recommends"}, packages...)
	if err := command(w, ".", []string{"DEBIAN_FRONTEND=noninteractive"}, "apt-get", args...); err != nil {
		return fmt.Errorf("apt-get install %v: %w", packages, err)
	}
	return nil
}
