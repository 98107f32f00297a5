package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
)

// The go command installs a nested module's command with the version of the main module that it requires.
func TestNestedCommandsCanBeInstalled(t *testing.T) {
	r := here(t)
	for _, dir := range []string{"mcp", "nats"} {
		mod := must(r.goMod(dir))(t)
		if len(mod.Replace)+len(mod.Exclude) > 0 {
			t.Errorf("%s/go.mod replaces or excludes a module, so go install refuses it; use go.work", dir)
		}
		revision := required(mod)
		if revision == "" {
			continue
		}
		if module.IsPseudoVersion(revision) {
			revision = must(module.PseudoVersionRev(revision))(t)
		}
		const remedy = "commit the main module, then run go run -C internal/ci/release . -require"
		if _, err := r.git("merge-base", "--is-ancestor", revision, "HEAD"); err != nil {
			t.Fatalf("%s requires %s, which this clone's history does not have; %s", dir, required(mod), remedy)
		}
		if testing.Short() { // the rest compiles an earlier revision
			continue
		}
		temp := t.TempDir()
		old, work := filepath.Join(temp, "old"), filepath.Join(temp, "go.work")
		must(r.git("clone", "--quiet", "--shared", "--no-checkout", ".", old))(t)
		must(repository(old).git("checkout", "--quiet", revision))(t)
		must(run(temp, []string{"GOWORK=" + work}, "go", "work", "init", r.path(dir)))(t)
		must(run(temp, []string{"GOWORK=" + work}, "go", "work", "edit", "-replace="+mainModule+"="+old))(t)
		if _, err := run(r.path(dir), []string{"GOWORK=" + work}, "go", "build", "-o="+os.DevNull, "./..."); err != nil {
			t.Errorf("%s does not build with the version that it requires; %s\n%v", dir, remedy, err)
		}
	}
}

// A file name that Windows refuses, or too many bytes, would keep everybody from installing Terrella.
func TestModulesCanBePacked(t *testing.T) {
	for _, dir := range published {
		must(here(t).writeArchive(t.TempDir(), dir, "v0.1.0", "HEAD"))(t)
	}
}

func TestWrongVersionsAreRefused(t *testing.T) {
	r := repository(t.TempDir())
	must(r.git("init", "--quiet"))(t)
	must(r.git("-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=x"))(t)
	must(r.git("tag", "v0.2.0"))(t)
	for version, want := range map[string]string{
		"0.3.0": "is no version", "v0.3": "is no version", "v2.0.0": "is no version",
		"v0.2.0": "released already", "v0.1.9": "released already",
	} {
		if err := r.checkVersion(version); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", version, err)
		}
	}
	if err := r.checkVersion("v0.10.0-rc.1"); err != nil {
		t.Error(err)
	}
}
