package corpus

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// A patch that no longer fits its service would otherwise show only in the next measurement.
func TestOwnBugsCanBeRead(t *testing.T) {
	t.Chdir("../../..")
	released, err := Released()
	if err != nil {
		t.Fatal(err)
	}
	patched, err := Patched()
	if err != nil {
		t.Fatal(err)
	}
	all := slices.Concat(released, patched)
	aside := len(slices.DeleteFunc(slices.Clone(all), func(b *Bug) bool { return !b.SetAside() }))
	if 4*aside < len(all) || 2*aside > len(all) {
		t.Errorf("%d of %d bugs are set aside; want about a third", aside, len(all))
	}
}

func TestOwnBugsHaveFixes(t *testing.T) {
	t.Chdir("../../..")
	for _, choice := range []Choice{{all: true}, {heldOut: true}} {
		bugs, err := choice.Bugs()
		if err != nil || len(bugs) < 10 {
			t.Fatalf("%+v has %d bugs: %v", choice, len(bugs), err)
		}
		for _, b := range bugs {
			buggy, err := b.Source()
			if err != nil {
				t.Fatal(err)
			}
			fixed := b.Fixed()
			if fixed == nil || fixed.Name == buggy.Name || reflect.DeepEqual(fixed.Module, buggy.Module) {
				t.Errorf("%s has no separate module with its fix", b.Name)
			}
		}
	}
}

func bugIn(t *testing.T, files map[string]string) (*Bug, error) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "leak"), 0o777); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, "leak", name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	bugs, err := In(dir)
	if err != nil {
		return nil, err
	}
	return bugs[0], nil
}

const leak = `module=example.com/pool
buggy=v1.0.0 # the next one has the fix
also=example.com/log@v0.1.0
# The token is not given back.
culprit='inner/pool.go:20-22 conn.go:7'
symptom='no (recovery|answer)'
`

func TestBugOfALibrary(t *testing.T) {
	b, err := bugIn(t, map[string]string{"bug": leak, "leak_test.go": "package leak\n"})
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"example.com/pool v1.0.0", "example.com/log v0.1.0"}; !slices.Equal(b.module.Requires, want) {
		t.Errorf("it requires %q; want %q", b.module.Requires, want)
	}
	if b.module.Files["leak_test.go"] == nil || b.Test != "^TestWorld$" {
		t.Errorf("it runs %s of %q", b.Test, b.module.Files)
	}
	if !b.Shows("no recovery", "after 1m") || b.Shows("deadlock", "all wait") {
		t.Error("the symptom does not tell its failure from another")
	}
	for place, want := range map[string]bool{
		"pool.go:18": true, "redis/pool.go:24": true, "conn.go:7": true,
		"pool.go:17": false, "pool.go:25": false, "spool.go:20": false, "pool.go": false,
	} {
		if b.Near(place, 2) != want {
			t.Errorf("Near(%q, 2) is not %v", place, want)
		}
	}
}

func TestBugInAModule(t *testing.T) {
	b, err := bugIn(t, map[string]string{"bug": "culprit=a.go:1\npackage=e2e\ntest=TestShop\n", "go.mod": ""})
	if err != nil || filepath.Base(b.module.ready) != "e2e" || b.Test != "^TestShop$" {
		t.Errorf("got %+v, %v", b, err)
	}
}

func TestMistakesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		leak + "culprit=a.go:1 b.go:2\n": "is not NAME=VALUE",
		leak + "symptom='open\n":         "is not NAME=VALUE",
		leak + "culprit=a.go\n":          "want FILE:LINE",
		leak + "culprit=\n":              "has no culprit",
		leak + "symptom=(\n":             "the symptom of leak",
		leak + "buggy=\n":                `needs "module" and "buggy"`,
	} {
		if _, err := bugIn(t, map[string]string{"bug": text}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v; want %q, for\n%s", err, want, text)
		}
	}
	if _, err := bugIn(t, nil); err == nil {
		t.Error("a directory without bugs is accepted")
	}
}

func FuzzSettings(f *testing.F) {
	f.Add(leak)
	f.Fuzz(func(t *testing.T, text string) {
		set, _ := parseSettings(text)
		for name, value := range set {
			if !strings.Contains(text, name+"="+value) && !strings.Contains(text, name+"='"+value+"'") {
				t.Errorf("%q does not set %q to %q", text, name, value)
			}
		}
		_ = new(Bug).describe(set["culprit"], set["symptom"]) // it must not panic
	})
}
