package corpus

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// A Choice says which bugs a command measures, and where it keeps its results.
type Choice struct {
	only, dir string
	more      []string
	aside     bool
	all       bool
	heldOut   bool
}

// DefineFlags defines those that make a choice.
func (c *Choice) DefineFlags() {
	flag.StringVar(&c.dir, "dir", "", "keep the results in this `directory`, and not in the user's cache")
	flag.StringVar(&c.only, "only", "", "score the bugs whose name matches this `pattern`")
	flag.Func("more", "add the bugs in this `directory`; the flag can be repeated", func(dir string) error {
		c.more = append(c.more, dir)
		return nil
	})
	flag.BoolVar(&c.aside, "aside", false, "score the bugs that are set aside, in place of the others")
	flag.BoolVar(&c.all, "all", false, "score both the bugs that are set aside and the others")
	flag.BoolVar(&c.heldOut, "heldout", false, "score the held-out bugs, in place of the corpus")
}

// Dir returns the absolute name of the directory for binaries and results.
func (c *Choice) Dir() (string, error) {
	if c.dir != "" {
		return filepath.Abs(c.dir)
	}
	cache, err := os.UserCacheDir()
	return filepath.Join(cache, "terrella-corpus"), err
}

// Bugs returns those that are chosen.
func (c *Choice) Bugs() ([]*Bug, error) {
	wanted, err := regexp.Compile(c.only)
	if err != nil {
		return nil, err
	}
	sources := []func() ([]*Bug, error){func() ([]*Bug, error) { return Released(false) }, Patched}
	if c.heldOut {
		sources = []func() ([]*Bug, error){HeldOut}
	}
	for _, dir := range c.more {
		sources = append(sources, func() ([]*Bug, error) { return In(dir) })
	}
	var all []*Bug
	for _, read := range sources {
		bugs, err := read()
		if err != nil {
			return nil, err
		}
		for _, b := range bugs {
			if slices.ContainsFunc(all, func(other *Bug) bool { return other.Name == b.Name }) {
				return nil, fmt.Errorf("two bugs are named %s", b.Name)
			}
			all = append(all, b)
		}
	}
	return slices.DeleteFunc(all, func(b *Bug) bool {
		inPart := c.all || c.heldOut || b.SetAside() == c.aside
		return !inPart || !wanted.MatchString(b.Name)
	}), nil
}
