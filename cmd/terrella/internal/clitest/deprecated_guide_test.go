package clitest

import (
	"regexp"
	"testing"
)

func TestGuideRunsVariations(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it searches for up to 20 seconds")
	}
	const stairs = "../../../../internal/campaign/testdata/stairs"
	args := []string{"fuzz", stairs, "--run=TestScripted", "--guide", "--workers=1", "--out", t.TempDir()}
	varied := regexp.MustCompile(`[1-9][0-9]* of these worlds were variations`)
	var a answer
	for _, duration := range []string{"1s", "20s"} { // a busy machine may not get past the warm-up
		if a = (call{env: withoutCI, args: append(args, "--for", duration)}).run(t); varied.MatchString(a.stdout) {
			a.want(t, 0)
			a.namesSuccessor(t, "it still varies worlds")
			return
		}
	}
	t.Errorf("no variations were run:\n%s", a.stdout)
}

func TestGuideWithOtherFlags(t *testing.T) {
	call{args: []string{"fuzz", "--guide", "--runs=2"}}.run(t).want(t, 2, "use --for")
	call{args: []string{"fuzz", "--guide", "--race"}}.run(t).want(t, 2, "--race")
}
