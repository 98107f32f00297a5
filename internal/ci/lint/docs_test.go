package lint

import (
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode"
)

// readPages returns the documentation by its file names: the pages in the repository's root and below docs, and those
// of the packages to which the manual leaves its details.
func readPages(t *testing.T) map[string]string {
	t.Helper()
	pages := make(map[string]string)
	for _, dir := range []string{
		"", "docs", "docs/servers", "docs/evidence", "examples", "examples/real", "mcp", "nats", "sim/compose",
		"sim/services", "cmd/terrella/internal/firsttest", "internal/base/stored", "internal/report", "internal/serial",
		"internal/world", "internal/world/machine", "test/finding",
	} {
		names, err := filepath.Glob(filepath.Join(checkout, dir, "*.md"))
		if err != nil {
			t.Fatal(err)
		}
		for _, name := range names {
			data, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			pages[filepath.ToSlash(filepath.Join(dir, filepath.Base(name)))] = string(data)
		}
	}
	if len(pages) < 15 {
		t.Fatalf("%d pages were found", len(pages))
	}
	return pages
}

var (
	fenced = regexp.MustCompile("(?ms)^```([^\n]*)\n(.*?)^```$")
	inline = regexp.MustCompile("`([^`\n]+)`")
	link   = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	header = regexp.MustCompile(`(?m)^#+ (.*)$`)
)

// prose returns a page without its code.
func prose(page string) string { return fenced.ReplaceAllString(page, "") }

// anchors returns the names by which links lead to the headers of a page, as GitHub makes them.
func anchors(page string) map[string]bool {
	all := make(map[string]bool)
	for _, m := range header.FindAllStringSubmatch(prose(page), -1) {
		all[strings.Map(func(r rune) rune {
			switch {
			case r == ' ':
				return '-'
			case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
				return unicode.ToLower(r)
			}
			return -1
		}, m[1])] = true
	}
	return all
}

// brokenLinks returns the links of a page that lead nowhere in the repository.
func brokenLinks(name string, pages map[string]string) (broken []string) {
	for _, m := range link.FindAllStringSubmatch(prose(pages[name]), -1) {
		if strings.Contains(m[1], "://") {
			continue
		}
		file, anchor, _ := strings.Cut(m[1], "#")
		target := name
		if file != "" {
			target = filepath.ToSlash(filepath.Join(filepath.Dir(name), file))
		}
		page, known := pages[target]
		if !known {
			data, err := os.ReadFile(filepath.Join(checkout, target))
			if _, statErr := os.Stat(filepath.Join(checkout, target)); statErr != nil || err != nil && anchor != "" {
				broken = append(broken, m[1])
				continue
			}
			page = string(data)
		}
		if anchor != "" && !anchors(page)[anchor] {
			broken = append(broken, m[1])
		}
	}
	return broken
}

func TestLinks(t *testing.T) {
	pages := readPages(t)
	for name := range pages {
		for _, l := range brokenLinks(name, pages) {
			t.Errorf("%s: the link %s leads nowhere", name, l)
		}
	}
	planted := map[string]string{"docs/x.md": "# A `new` page\n[1](#a-new-page) [2](#old) [3](y.md) [4](../README.md#nothing) [5](../LICENSE)"}
	if b := strings.Join(brokenLinks("docs/x.md", planted), " "); b != "#old y.md ../README.md#nothing" {
		t.Errorf("of three broken links these were found: %s", b)
	}
}

// The README is short, and the indexes are complete.
func TestIndexes(t *testing.T) {
	pages := readPages(t)
	if n := len(strings.Fields(pages["README.md"])); n > 1300 {
		t.Errorf("README.md has %d words; want at most 1,300", n)
	}
	indexes := map[string]string{
		"docs":          "README.md",
		"docs/servers":  "docs/servers.md",
		"docs/evidence": "README.md",
	}
	for name := range pages {
		index, ok := indexes[path.Dir(name)]
		target := "(" + strings.TrimPrefix(name, path.Dir(index)+"/") + ")"
		if ok && name != index && !strings.Contains(pages[index], target) {
			t.Errorf("%s does not list %s", index, name)
		}
	}
	examples, err := os.ReadDir(filepath.Join(checkout, "examples"))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range examples {
		if e.IsDir() && e.Name() != "internal" && !strings.Contains(pages["examples/README.md"], "("+e.Name()+")") {
			t.Errorf("examples/README.md does not name %s", e.Name())
		}
	}
}

// The commands that the pages tell of exist, with their flags.
func TestCommands(t *testing.T) {
	known := make(map[string]string)
	ask := func(verb string) (string, bool) {
		about, ok := known[verb]
		if !ok {
			about, _ = help(verb)
			known[verb] = about
		}
		return about, about != ""
	}
	found := 0
	for name, page := range readPages(t) {
		var scripts []string
		for _, m := range fenced.FindAllStringSubmatch(page, -1) {
			if kind, _, _ := strings.Cut(m[1], " "); kind == "sh" {
				scripts = append(scripts, m[2])
			}
		}
		for _, m := range inline.FindAllStringSubmatch(prose(page), -1) {
			if strings.HasPrefix(m[1], "terrella ") && !strings.ContainsAny(m[1], "|…") {
				scripts = append(scripts, m[1])
			}
		}
		found += len(scripts)
		for _, s := range scripts {
			for _, p := range Script(s, ask) {
				t.Errorf("%s: %s", name, p)
			}
		}
	}
	if found < 50 {
		t.Errorf("%d commands were found", found)
	}
	if p := Script("terrella triage --nosuch\nterrella nosuch\ngo run ./cmd/terrella demo --nosuch", ask); len(p) != 3 {
		t.Errorf("of three flaws these were found: %q", p)
	}
}
