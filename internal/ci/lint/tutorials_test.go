package lint

import (
	"strings"
	"testing"
)

// Each tutorial ends with a workflow that GitHub would accept. The tests of cmd/terrella/e2e run its commands.
func TestWorkflowsOfTutorials(t *testing.T) {
	pages := readPages(t)
	for _, name := range []string{"docs/cluster.md", "docs/tutorial.md"} {
		workflows := 0
		for _, m := range fenced.FindAllStringSubmatch(pages[name], -1) {
			if !strings.HasPrefix(m[1], "yaml .github/workflows/") {
				continue
			}
			workflows++
			if problems, _ := GitHub("terrella.yml", []byte(m[2])); problems != nil {
				t.Errorf("the workflow of %s has these problems: %q", name, problems)
			}
		}
		if workflows != 1 {
			t.Errorf("%s has %d workflows; want one", name, workflows)
		}
	}
}
