package corpus

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// largeWorlds is how many worlds a bug from elsewhere gets. It may well run a database.
const largeWorlds = 200

// In returns the bugs in a directory. Each is a subdirectory with a file named "bug", which has lines such as these:
//
//	culprit='pool.go:391-393 conn.go:88'
//	symptom='no recovery'    # a pattern for the failure's property and message
//	test=TestWorld           # this is the default
//
// If the subdirectory is a module, it has to use this checkout, and "package" may name the directory of its test.
// Otherwise its test files get a module with "module" at the version "buggy", and with each MODULE@VERSION of "also".
// The version "fixed", if there is one, has the fix.
func In(dir string) (bugs []*Bug, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		home := filepath.Join(dir, e.Name())
		text, err := os.ReadFile(filepath.Join(home, "bug"))
		if !e.IsDir() || os.IsNotExist(err) {
			continue
		} else if err != nil {
			return nil, err
		}
		b, err := readBug(home, string(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", filepath.Join(home, "bug"), err)
		}
		bugs = append(bugs, b)
	}
	if bugs == nil {
		return nil, fmt.Errorf(`no subdirectory of %s has a file named "bug"`, dir)
	}
	return bugs, nil
}

func readBug(home, text string) (*Bug, error) {
	set, err := parseSettings(text)
	if err != nil {
		return nil, err
	}
	m := &module{name: filepath.Base(home)}
	b := &Bug{Name: m.name, Test: "^" + cmp.Or(set["test"], "TestWorld") + "$", Worlds: largeWorlds, module: m}
	if err := b.describe(set["culprit"], set["symptom"]); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(home, "go.mod")); err == nil {
		m.ready = filepath.Join(home, set["package"])
		return b, nil
	}
	if set["module"] == "" || set["buggy"] == "" {
		return nil, fmt.Errorf(`%s is no module, so it needs "module" and "buggy"`, b.Name)
	}
	for required := range strings.FieldsSeq(set["module"] + "@" + set["buggy"] + " " + set["also"]) {
		m.Requires = append(m.Requires, strings.Replace(required, "@", " ", 1))
	}
	entries, err := os.ReadDir(home)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), "_test.go") {
			err = cmp.Or(err, m.Add(filepath.Join(home, e.Name())))
		}
	}
	if set["fixed"] != "" {
		b.fixed = b.withVersion(set["fixed"])
	}
	return b, err
}

// parseSettings reads lines of NAME=VALUE as a shell would. A value with spaces stands in single quotes.
func parseSettings(text string) (map[string]string, error) {
	set := make(map[string]string)
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		name, rest, ok := strings.Cut(line, "=")
		if quoted, isQuoted := strings.CutPrefix(rest, "'"); isQuoted {
			set[name], rest, ok = strings.Cut(quoted, "'")
		} else {
			set[name], rest, _ = strings.Cut(rest, " ")
		}
		if rest = strings.TrimSpace(rest); !ok || rest != "" && rest[0] != '#' {
			return nil, fmt.Errorf("%q is not NAME=VALUE or NAME='VALUE'", line)
		}
	}
	return set, nil
}
