package sim_test

import (
	"strings"
	"testing"

	"github.com/terrella-go/terrella/sim"
)

func TestExpectIsChecked(t *testing.T) {
	// The keys also show that Configs can be compared.
	for config, want := range map[sim.Config]string{
		{Expect: "lost"}:                 "Config.Planted is not set",
		{Planted: true, Expect: "(lost"}: "Config.Expect is `(lost`; want a regular expression",
	} {
		if err := sim.ConfigError(config); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Expect %q: %v; want %q", config.Expect, err, want)
		}
	}
}
