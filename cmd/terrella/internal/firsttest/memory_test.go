package firsttest

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/cmd/terrella/internal/console"
	"github.com/terrella-go/terrella/internal/base/wholefile"
	"github.com/terrella-go/terrella/internal/setup/explore"
)

// withMemory returns a written test whose answers.json has the given contents, and the name of that file.
func withMemory(t *testing.T, contents string) (s *stackTest, name string) {
	t.Helper()
	for _, variable := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(variable, t.TempDir())
	}
	s = new(stackTest)
	s.Dir = t.TempDir()
	s.file = filepath.Join(s.Dir, usualName)
	if err := wholefile.Write(s.file, asDraft([]byte("package e2e\n"))); err != nil {
		t.Fatal(err)
	}
	name, err := s.memoryFile()
	if err != nil {
		t.Fatal(err)
	}
	if err := wholefile.Write(name, []byte(contents)); err != nil {
		t.Fatal(err)
	}
	return s, name
}

func TestReleasedAnswersOpenWhole(t *testing.T) {
	released := string(textOf("testdata/released/da6ecf89.json"))
	want := strings.Replace(released, "{", `{"schema":1,`, 1)
	for form, contents := range map[string]string{
		"as released":            released,
		"with a version":         want,
		"with a byte order mark": "\ufeff" + released,
		"with a later field":     strings.Replace(want, "{", `{"later":true,`, 1),
	} {
		t.Run(form, func(t *testing.T) {
			s, _ := withMemory(t, contents)
			m, err := s.recall()
			if err != nil {
				t.Fatal(err)
			}
			if again, err := json.Marshal(m); string(again) != want {
				t.Fatalf("it is written again as %s, %v", again, err)
			}
			if source := m.Answers[0].Route.Source; source != explore.Answer {
				t.Errorf("the request has the source %d; want %d", source, explore.Answer)
			}
		})
	}
}

func TestFakesOfEarlierRunsStayUnlessOneIsGivenForTheirHost(t *testing.T) {
	s, _ := withMemory(t, `{"Fakes": [
		{"Func": "Fake", "Address": "pay.example", "Called": true},
		{"Func": "SMTP", "Address": "mail.example", "Called": true}]}`)
	m, err := s.recall()
	if err != nil {
		t.Fatal(err)
	}
	const sample = `services.Fake(w, "https://pay.example", services.Response("/", 200, "[]"))`
	var g given
	if err := g.readOptions([]string{sample}); err != nil {
		t.Fatal(err)
	}
	g.inherit(m)
	s.fakes = g.fakes
	if got, want := strings.Join(s.Fakes(), "\n"), sample+"\n"+`services.SMTP(w, "mail.example")`; got != want {
		t.Errorf("the fakes are\n%s\nwant\n%s", got, want)
	}
}

func TestDraftKeepsItsComposeFilesWhileTheyExist(t *testing.T) {
	dir := t.TempDir()
	base, dev := filepath.Join(dir, "base.yaml"), filepath.Join(dir, "dev.yaml")
	stored, _ := json.Marshal(memory{Schema: memorySchema, Files: []string{dev, base}})
	// The first run finds only base.yaml on the disk, and the second finds both.
	for _, want := range [][]string{{base}, {dev, base}} {
		if err := wholefile.Write(want[0], nil); err != nil {
			t.Fatal(err)
		}
		s, _ := withMemory(t, string(stored))
		s.Top, s.Files = dir, []string{base}
		if _, err := s.take(given{}); err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(s.Files, want) || s.named != (len(want) == 2) {
			t.Errorf("the files are %q, and settled: %v; want %q", s.Files, s.named, want)
		}
	}
}

func TestUnreadableAnswersStopInit(t *testing.T) {
	for _, c := range []struct{ name, contents, want string }{
		{"cut off", `{"Answers": [{"SQL": "DELETE`, "unexpected end"},
		{"last comma", "{\n\"Answers\": [],}", "line 2: invalid character"},
		{"wrong type", `{"Answers": "DELETE FROM locks"}`, "Repair the file"},
		{"empty answer", `{"Answers": [{}]}`, "answer 1 needs"},
		{"no path", `{"Answers": [{"Route": {"Method": "POST"}}]}`, "answer 1 needs"},
		{"code in a fake", `{"Fakes": [{"Func": "Fake", "Address": "a", "Options": ["os.Exit(1)"]}]}`, "fake 1: want"},
		{"newer", `{"Answers": {}, "schema": 2}`, "upgrade Terrella"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, name := withMemory(t, c.contents)
			err := s.initialize(io.Discard, given{dir: s.Dir, name: usualName}, new(initialized))
			var exit *console.ExitError
			if !errors.As(err, &exit) || exit.Code != console.ExitEnvironment {
				t.Fatalf("init returns %v; want an error of the environment", err)
			}
			for _, want := range []string{c.want, name, "delete the test"} {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("the error is %q; want %q in it", err, want)
				}
			}
			if now := string(textOf(name)); now != c.contents {
				t.Errorf("the file has become %q", now)
			}

			if err := os.Remove(s.file); err != nil {
				t.Fatal(err)
			}
			if m, err := s.recall(); m != nil || err != nil {
				t.Errorf("without the test, init recalls %+v, %v; want a new start", m, err)
			}
		})
	}
}

func TestEditWhileTheProgramsStartStays(t *testing.T) {
	s, _ := withMemory(t, "{}")
	s.lastSeen = string(textOf(s.file))
	for range 2 {
		if err := s.save([]byte("package e2e\n")); err != nil || s.edited {
			t.Fatalf("init takes its own text for an edit: %t, %v", s.edited, err)
		}
	}
	edited := string(textOf(s.file)) + "\n// Ask Ann about the port.\n"
	if err := wholefile.Write(s.file, []byte(edited)); err != nil {
		t.Fatal(err)
	}
	if err := s.save([]byte("package e2e\n")); err != nil || string(textOf(s.file)) != edited {
		t.Errorf("the error is %v, and the file has\n%s", err, textOf(s.file))
	}
}

func TestSecondInitWaitsForTheFirst(t *testing.T) {
	s, _ := withMemory(t, "{}")
	unlock, err := s.lockMemory(io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	said, to := io.Pipe()
	go func() {
		unlock, err := s.lockMemory(to)
		if err == nil {
			unlock()
		}
		to.CloseWithError(err)
	}()
	if _, err := said.Read(make([]byte, 1)); err != nil {
		t.Fatalf("the second init has not waited: %v", err)
	}
	unlock()
	if _, err := io.Copy(io.Discard, said); err != nil {
		t.Error(err)
	}
}
