package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func names(steps []step) (all []string) {
	for _, s := range steps {
		all = append(all, s.name)
	}
	return all
}

// Whatever a run leaves out belongs to a tier that it names, and each module is tested in some tier.
func TestWhatIsLeftOutIsNamed(t *testing.T) {
	t.Chdir("../..")
	all, err := steps("")
	if err != nil {
		t.Fatal(err)
	}
	quick, said := names(choose(all, "")), leftOut()
	for _, s := range all {
		if !slices.Contains(quick, s.name) && !strings.Contains(said, "Add -"+s.tier.flag+" ") {
			t.Errorf("%s is left out in silence", s.name)
		}
	}
	for dir := range dirTiers {
		if _, err := os.Stat(dir); err != nil || slices.Contains(quick, "test "+dir) {
			t.Errorf("%s is in the quick tier, or is missing (%v)", dir, err)
		}
	}
	for _, tier := range tiers {
		tier.on = true
		defer func() { tier.on = false }()
	}
	if chosen := choose(all, ""); len(chosen) != len(all) || leftOut() != "" {
		t.Errorf("with all flags, %d of %d steps run, and it says %q", len(chosen), len(all), leftOut())
	}
}

func TestPackagesWithTheirOwnStepAreTestedOnce(t *testing.T) {
	t.Chdir("../..")
	root, err := packagesOf(".")
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(root, "./examples/register") || slices.Contains(root, "./examples/lease") {
		t.Errorf("the main module's steps test %q; want register, but not lease", root)
	}
	if own, err := packagesOf("examples/lease"); err != nil || len(own) != 1 {
		t.Errorf("the step of lease tests %q (%v); want its one package", own, err)
	}
}

func TestVerdictsComeFirst(t *testing.T) {
	t.Chdir("../..")
	all, err := steps("")
	if err != nil {
		t.Fatal(err)
	}
	landing := names(slices.DeleteFunc(all, func(s step) bool { return s.tier == long }))
	tests := landing[slices.Index(landing, "toolchain")+1:]
	for i, want := range []string{"known worlds", "test test/bugs/effects", "test cmd/terrella/e2e"} {
		if tests[i] != want || slices.Contains(tests[i+1:], want) {
			t.Errorf("the steps after the toolchain are %q; want %q once, at index %d", tests, want, i)
		}
	}
}

func TestCIRunsAllButTheLongTier(t *testing.T) {
	script, err := os.ReadFile("../../.ci/run")
	if err != nil {
		t.Fatal(err)
	}
	for _, tier := range tiers {
		if strings.Contains(string(script), " -"+tier.flag+" ") != (tier != long) {
			t.Errorf(".ci/run is wrong about -%s", tier.flag)
		}
	}
}
