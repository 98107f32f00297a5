package main

import (
	"slices"
	"testing"
)

func TestPrivateVariablesAreNotPromised(t *testing.T) {
	public := []string{"$NATS_URL", "$TERRELLA_CACHE_SIZE", "$TERRELLA_OLD", "go test -sim.old", "terrella pull"}
	private := []string{"$TERRELLA_JOB", "$TERRELLA_NOTICES", "$TERRELLA_TOLD", "$TERRELLA_GUESSES", "$TERRELLA_CACHE"}
	got := must(withoutPrivate(string(here(t)), slices.Concat(private, public)))(t)
	if !slices.Equal(got, public) {
		t.Errorf("a release would promise %q, want %q", got, public)
	}
}
