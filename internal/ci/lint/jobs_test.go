package lint

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"go.yaml.in/yaml/v3"
)

// A registry stands for GitLab's registry of generic packages.
type registry struct {
	url string

	mu      sync.Mutex
	files   map[string][]byte
	refuses string // a method
}

func newRegistry(t *testing.T) *registry {
	r := &registry{files: make(map[string][]byte)}
	s := httptest.NewServer(r)
	t.Cleanup(s.Close)
	r.url = s.URL
	return r
}

func (r *registry) variables() []string {
	return []string{
		"CI_API_V4_URL=" + r.url, "CI_PROJECT_ID=7", "CI_COMMIT_REF_SLUG=main", "CI_JOB_TOKEN=token", "no_proxy=*",
	}
}

func (r *registry) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	data, found := r.files[q.URL.Path]
	switch {
	case q.Header.Get("JOB-TOKEN") != "token" || q.Method == r.refuses:
		w.WriteHeader(http.StatusForbidden)
	case q.Method == http.MethodPut:
		r.files[q.URL.Path], _ = io.ReadAll(q.Body)
		w.WriteHeader(http.StatusCreated)
	case found:
		w.Write(data)
	default:
		w.WriteHeader(http.StatusNotFound)
	}
}

// scriptOf returns the script of a workflow file that runs a verb.
func scriptOf(t *testing.T, name, verb string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(checkout, "examples", "ci", name))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		if f.name != name {
			continue
		}
		_, scripts := f.check(data)
		for _, s := range scripts {
			if strings.Contains(s, "terrella "+verb) {
				return s
			}
		}
	}
	t.Fatalf("%s does not run %s", name, verb)
	return ""
}

// withTool returns a module whose tool terrella has a function main with this body.
func withTool(t *testing.T, body string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":  "module example.com/terrella\n\ngo 1.25\n\ntool example.com/terrella\n",
		"main.go": "package main\n\nimport \"os\"\n\nfunc main() { " + body + " }\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The go command exits with 1 if it can't build a tool. A job takes neither that for a failed property,
// nor a campaign that has left nothing.
func TestJobFailsIfNothingRan(t *testing.T) {
	for _, body := range []string{"os.Missing()", `if os.Args[1] == "fuzz" { os.Exit(1) }`} {
		dir := withTool(t, body)
		for _, f := range files {
			text := strings.ReplaceAll(scriptOf(t, f.name, "fuzz"), `"/found`, `"found`)
			if code := script(t, dir, text); code != 3 {
				t.Errorf("%s, with %s: exit code %d, want 3", f.name, body, code)
			}
		}
	}
}

// A record that can't be fetched or stored fails the job, and the stored one stays.
func TestRecordIsNotLostSilently(t *testing.T) {
	const path = "/projects/7/packages/generic/terrella/main/findings.json"
	for _, method := range []string{http.MethodGet, http.MethodPut} {
		r := newRegistry(t)
		r.files[path], r.refuses = []byte("the record"), method
		code := script(t, withTool(t, "os.Missing()"), scriptOf(t, "gitlab.yml", "triage"), r.variables()...)
		r.mu.Lock()
		if code != 3 || string(r.files[path]) != "the record" {
			t.Errorf("%s is refused: exit code %d, and the registry has %q", method, code, r.files[path])
		}
		r.mu.Unlock()
	}
}

// Each job on GitHub restores Terrella's cache, under a key that no other workflow has.
func TestGitHubCachesBuilds(t *testing.T) {
	data, err := os.ReadFile(filepath.Join(checkout, "examples", "ci", "github.yml"))
	if err != nil {
		t.Fatal(err)
	}
	var workflow struct {
		Jobs map[string]struct {
			Steps []struct {
				Uses string
				With struct{ Path, Key string }
			}
		}
	}
	if err := yaml.Unmarshal(data, &workflow); err != nil {
		t.Fatal(err)
	}
	keys, saved := make(map[string]int), false
	for _, job := range workflow.Jobs {
		for _, s := range job.Steps {
			if strings.Contains(s.With.Path, "~/.cache/terrella") &&
				strings.Contains(s.With.Path, "~/.cache/go-build") && strings.HasPrefix(s.With.Key, "terrella-") {
				keys[s.With.Key+s.With.Path]++
				saved = saved || strings.HasPrefix(s.Uses, "actions/cache@")
			}
		}
	}
	for _, jobs := range keys {
		if jobs != len(workflow.Jobs) {
			t.Errorf("%d of %d jobs share a cache", jobs, len(workflow.Jobs))
		}
	}
	if !saved {
		t.Error("no job saves the builds")
	}
}

// The job for pull requests reaches a test in a module of its own, and tells it which revision to compare with.
func TestPullRequestReachesOwnModule(t *testing.T) {
	root := t.TempDir()
	module := filepath.Join(root, "end to end")
	report := `os.WriteFile(os.Getenv("TERRELLA_OVERVIEW"), []byte(os.Getenv("TERRELLA_SINCE")), 0o666); os.Exit(1)`
	if err := os.CopyFS(module, os.DirFS(withTool(t, report))); err != nil {
		t.Fatal(err)
	}
	code := script(t, root, scriptOf(t, "github.yml", "test"), "MODULE=end to end")
	revision, err := os.ReadFile(filepath.Join(module, "terrella-overview"))
	if code != 1 || string(revision) != "HEAD^1" {
		t.Errorf("exit code %d, and the revision %q (%v); want the test's code 1, and HEAD^1", code, revision, err)
	}
}
