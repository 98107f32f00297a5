package main

import (
	"errors"
	"fmt"
	"io"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// databaseServers are those that tests run in worlds or compare fakes with, and the names of their packages.
// Debian has no MinIO, and conda-forge no PgBouncer. MinIO has a fixed version, because the comparison with the fake
// of S3 lists the known differences of that release.
var databaseServers = []struct {
	name, debian, conda string
	find                func() (string, error)
}{
	{"PostgreSQL", "postgresql", "postgresql", installed.Postgres},
	{"Redis", "redis-server", "redis-server", installed.Redis},
	{"SQLite", "sqlite3", "sqlite", installed.SQLite},
	{"PgBouncer", "pgbouncer", "", installed.PgBouncer},
	{"MinIO", "", "minio-server=2025.01.20.14.49.07", installed.MinIO},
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
			err = errors.Join(err, condaInstall(w, s.conda))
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
