package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// onlyPrograms replaces the PATH by some shell scripts, and the home directory by an empty one.
func onlyPrograms(t *testing.T, scripts map[string]string) {
	bin := t.TempDir()
	for name, text := range scripts {
		if err := os.WriteFile(filepath.Join(bin, name), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin)
	t.Setenv("HOME", t.TempDir())
	t.Setenv("CONDA_PREFIX", "")
	t.Setenv("MAMBA_ROOT_PREFIX", "")
}

func TestOnlyOtherUsersThanRootNeedSudo(t *testing.T) {
	onlyPrograms(t, map[string]string{"apt-get": "", "env": `echo env "$@"`, "sudo": `echo sudo "$@"`})
	var out strings.Builder
	err := aptInstall(&out, "redis-server")
	usesSudo := strings.HasPrefix(out.String(), "sudo -n env ")
	if err != nil || usesSudo != (os.Geteuid() != 0) || !strings.HasSuffix(out.String(), " redis-server\n") {
		t.Errorf("user %d gets the error %v, and runs:\n%s", os.Geteuid(), err, &out)
	}
}

// GitHub's runners have conda, but not micromamba.
func TestServerFromCondaIsFound(t *testing.T) {
	var out strings.Builder
	onlyPrograms(t, nil)
	if err := condaInstall(&out, "minio-server"); err == nil || !strings.Contains(err.Error(), "on the PATH") {
		t.Errorf("without a client of conda-forge, the error is %v", err)
	}
	onlyPrograms(t, map[string]string{
		"conda": `while [ "${1:?}" != -p ]; do shift; done; PATH=/usr/bin:/bin install -D "$0" "$2/bin/minio"`,
	})
	if err := condaInstall(&out, "minio-server"); err != nil {
		t.Fatalf("%v\n%s", err, &out)
	}
	if _, err := installed.MinIO(); err != nil {
		t.Error(err)
	}
}
