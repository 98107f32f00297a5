package replay

import (
	"regexp"
	"slices"
	"testing"
)

func TestReplayFlagsAreListed(t *testing.T) {
	listed := regexp.MustCompile(`(?m)^ +--([a-z]+)`)
	for _, m := range listed.FindAllStringSubmatch(Command().Flags().FlagUsages(), -1) {
		if m[1] != "serve" && !slices.Contains(replayFlags, m[1]) {
			t.Errorf("replayFlags lacks %s", m[1])
		}
	}
}
