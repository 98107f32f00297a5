package scoreboard

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/terrella-go/terrella/test/measure"
)

// Each bug names a test that exists, and a symptom that a world without a failure does not have.
func TestRows(t *testing.T) {
	for _, s := range systems {
		names, _ := filepath.Glob(filepath.Join("testdata", s.name, "*.go"))
		var sources []byte
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil || !bytes.HasPrefix(text, []byte(measure.Ignore)) {
				t.Errorf("%s does not begin with %q: %v", name, measure.Ignore, err)
			}
			sources = append(sources, text...)
		}
		for _, b := range s.bugs {
			if !bytes.Contains(sources, []byte("func "+b.test+"(")) {
				t.Errorf("%s-%s: there is no %s", s.name, b.report, b.test)
			}
			if symptom, err := regexp.Compile(b.symptom); err != nil || symptom.MatchString("") {
				t.Errorf("%s-%s: the symptom %q fits anything, or is no pattern: %v", s.name, b.report, b.symptom, err)
			}
		}
	}
}

// The results of earlier runs decide these scores, so nothing is built.
func TestScore(t *testing.T) {
	pass := world{CPU: time.Minute}
	lost := world{CPU: time.Minute, Property: "lost write", Message: "value-1"}
	other := world{CPU: time.Minute, Property: "no recovery", Message: "lost write"}
	for name, tt := range map[string]struct {
		buggy, fixed worlds
		want         bool
	}{
		"found behind another failure": {worlds{other, lost}, worlds{pass, other}, true},
		"found by a sweep":             {worlds{{Swept: []world{other, lost}}}, worlds{pass}, true},
		"only other failures":          {worlds{other, other, pass}, nil, false},
		"found too late":               {worlds{pass, pass, pass, lost}, nil, false},
		"the fixed release fails too":  {worlds{pass, pass, lost}, worlds{pass, pass, lost}, false},
	} {
		o, s := &Score{dir: t.TempDir(), cpu: 3 * time.Minute, worlds: 1}, &system{name: "store"}
		for version, all := range map[string]worlds{"v1": tt.buggy, "v2": tt.fixed} {
			var lines bytes.Buffer
			for _, w := range all {
				json.NewEncoder(&lines).Encode(w)
			}
			kept := search{o.dir, s, version, "TestStore", 0}
			os.MkdirAll(kept.module(), 0o777)
			if err := os.WriteFile(kept.file(), lines.Bytes(), 0o666); err != nil {
				t.Fatal(err)
			}
		}
		b := bug{report: "1", buggy: "v1", fixed: "v2", test: "TestStore", symptom: "^lost write"}
		if got, err := score(t.Context(), o, s, b); got != tt.want || err != nil {
			t.Errorf("%s: got %t, %v; want %t", name, got, err, tt.want)
		}
	}
}
