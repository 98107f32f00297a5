//go:build unix

package inputs

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/terrella-go/terrella/internal/world/kernel/patched"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func write(t *testing.T, name, text string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(name), 0o777))
	must(t, os.WriteFile(name, []byte(text), 0o666))
}

// sample makes some files in the current directory, and returns a set with most of them.
func sample(t *testing.T) Set {
	dir := t.TempDir()
	t.Chdir(dir)
	for _, name := range []string{
		"repo/db/init.sql", "repo/.env", "repo/.git/index", "repo/cache/entry",
		"linked/file", "lib/lib.go", "lib/below/other.go", "bin/server", "compose.yaml",
	} {
		write(t, name, "one")
	}
	must(t, os.Symlink("../linked", "repo/link"))
	must(t, os.Symlink("..", "repo/db/loop"))
	return Set{
		Trees:    []string{dir + "/repo"},
		Opened:   []string{dir + "/lib", dir + "/missing"},
		Seen:     []string{dir + "/bin", dir + "/bin/server"},
		Commands: []Command{CommandOf(dir, []string{"cat", "compose.yaml"}, []byte("one"))},
	}
}

func TestFingerprint(t *testing.T) {
	for _, tt := range []struct {
		edit   string
		counts bool
	}{
		{"true", false},
		{"cp -p repo/.env was && printf two >repo/.env && touch -r was repo/.env", true},
		{"rm repo/db/init.sql", true},
		{"touch repo/db/more.sql", true},
		{"chmod +x repo/db/init.sql", true},
		{"echo >linked/file", true},
		{"rm repo/link && ln -s ../lib repo/link", true},
		{"echo >lib/lib.go", true},
		{"touch lib/new.go", true},
		{"touch missing", true},
		{"echo >bin/server", true},
		{"echo >compose.yaml", true},
		{"echo | tee repo/.git/index repo/cache/entry lib/below/other.go bin/other", false},
	} {
		t.Run(tt.edit, func(t *testing.T) {
			s := sample(t)
			except := Except{Dirs: []string{s.Trees[0] + "/cache"}}
			began := Begin()
			before, err := s.Fingerprint(began, except)
			must(t, err)
			must(t, exec.Command("sh", "-c", tt.edit).Run())
			if after, err := s.Fingerprint(time.Time{}, except); (err != nil || after != before) != tt.counts {
				t.Errorf("the edit counts: %t (%v); want %t", !tt.counts, err, tt.counts)
			}
			if _, err := s.Fingerprint(began, except); (err != nil) != tt.counts {
				t.Errorf("as an edit during the run it has the error %v; want one: %t", err, tt.counts)
			}
		})
	}
}

func TestOutputsCountOnceTheyAreEdited(t *testing.T) {
	s := sample(t)
	before, err := s.Fingerprint(time.Time{}, Except{})
	must(t, err)
	write(t, "repo/out/run.html", "a report")
	info, err := os.Stat("repo/out/run.html")
	must(t, err)
	except := Except{Outputs: []string{Stamp(info)}}
	if now, err := s.Fingerprint(time.Time{}, except); err != nil || now != before {
		t.Errorf("an output changes the fingerprint (%v)", err)
	}
	write(t, "repo/out/run.html", "a template")
	if now, _ := s.Fingerprint(time.Time{}, except); now == before {
		t.Error("an edit of an output does not count")
	}
}

func TestOwnInputs(t *testing.T) {
	if patched.Version() == "" {
		t.Skip("only Terrella's toolchain notes inputs")
	}
	dir := t.TempDir()
	t.Chdir(dir)
	os.Open("opened")
	os.Stat("/seen")
	os.Getenv("ASKED")
	NoteFile("/noted")
	NoteOutput(exec.Command("true"), nil)
	s, err := Own()
	must(t, err)
	for name, list := range map[string][]string{
		dir + "/opened": s.Opened, "/seen": s.Seen, "/noted": s.Seen, "ASKED": s.Variables,
	} {
		if !slices.Contains(list, name) {
			t.Errorf("%s is not among %q", name, list)
		}
	}
	if len(s.Commands) != 1 || !s.Commands[0].same() {
		t.Errorf("the commands are %+v", s.Commands)
	}
}

func TestDigest(t *testing.T) {
	for edit, counts := range map[string]bool{
		"cp repo/.env copy && mv copy repo/.env":                               false,
		"echo | tee repo/cache/entry repo/skipped lib/lib.go":                  false,
		"cp -p repo/.env was && printf two >repo/.env; touch -r was repo/.env": true,
		"touch repo/new":                   true,
		"touch missing":                    true,
		"touch -t 200001010000 bin/server": false,
		"echo >>bin/server":                true,
		"echo >compose.yaml":               true,
	} {
		t.Run(edit, func(t *testing.T) {
			s := sample(t)
			root := s.Trees[0]
			s.Opened = append(s.Opened, root, root+"/.env", root+"/skipped")
			skips := func(name string) bool { return filepath.Base(name) == "skipped" }
			before, err := s.Digest(root, Begin(), skips)
			must(t, err)
			must(t, exec.Command("sh", "-c", edit).Run())
			if after, err := s.Digest(root, time.Time{}, skips); (err != nil || after != before) != counts {
				t.Errorf("the edit counts: %t (%v); want %t", !counts, err, counts)
			}
		})
	}
}

func TestDigestRefusesAnEditDuringTheRun(t *testing.T) {
	s, began := sample(t), Begin()
	write(t, "bin/server", "two")
	if _, err := s.Digest(s.Trees[0], began, func(string) bool { return false }); err == nil {
		t.Error("it has a digest, although nobody knows which state the run has seen")
	}
}
