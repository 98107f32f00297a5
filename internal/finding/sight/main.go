// Command sight measures how often the report of a failure has the culprit in sight. Run it from the module's root:
//
//	go run ./internal/finding/sight                     # the bugs that one may tune on
//	go run ./internal/finding/sight -only=puddle -print
//	go run ./internal/finding/sight -more=DIR           # adds the bugs in a directory; see corpus.In
//	go run ./internal/finding/sight -aside              # the third that is set aside
//
// The first run finds each bug, minimizes its failure and records that, which takes long. Later runs only write the
// reports again from those recordings, so a change to the reports can be scored in seconds.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/terrella-go/terrella/internal/ci/measure"
	"github.com/terrella-go/terrella/internal/finding/corpus"
)

type options struct {
	store
	only         string
	more         []string
	aside, print bool
}

func main() {
	var o options
	flag.StringVar(&o.dir, "dir", "", "keep failures and recordings in this `directory`, and not in the user's cache")
	flag.StringVar(&o.only, "only", "", "score the bugs whose name matches this `pattern`")
	flag.Func("more", "add the bugs in this `directory`; the flag can be repeated", func(dir string) error {
		o.more = append(o.more, dir)
		return nil
	})
	flag.BoolVar(&o.aside, "aside", false, "score the bugs that are set aside, in place of the others")
	flag.BoolVar(&o.asFound, "found", false, "score the failures as they were found, without minimizing")
	flag.BoolVar(&o.again, "record", false, "record the failures again, as is needed after a change to the recorder")
	flag.BoolVar(&o.print, "print", false, "print the reports")
	flag.Parse()
	measure.Main("sight", o.run)
}

func (o *options) run(ctx context.Context) error {
	bugs, err := o.bugs()
	if err != nil {
		return err
	}
	if o.dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return err
		}
		o.dir = filepath.Join(cache, "terrella-corpus")
	}
	if o.dir, err = filepath.Abs(o.dir); err != nil {
		return err
	}
	var found, seen int
	for _, b := range bugs {
		r, err := o.recording(ctx, b)
		if err != nil {
			return fmt.Errorf("%s: %w", b.Name, err)
		}
		if r == nil {
			fmt.Printf("%-22s not found in %d worlds\n", b.Name, b.Worlds)
			continue
		}
		text, err := r.report()
		if err != nil {
			return fmt.Errorf("%s: %w; add -record", b.Name, err)
		}
		verdict := "not in sight"
		if place := inSight(text, b.Near); place != "" {
			verdict, seen = "in sight: "+place, seen+1
		}
		found++
		fmt.Printf("%-22s %s\n", b.Name, verdict)
		if o.print {
			fmt.Printf("\n%s\n", text)
		}
	}
	fmt.Printf("\n%d of %d found; in sight: %d (%d %%)\n", found, len(bugs), seen, (100*seen+found/2)/max(found, 1))
	return nil
}

// bugs returns those that the flags choose.
func (o *options) bugs() ([]*corpus.Bug, error) {
	wanted, err := regexp.Compile(o.only)
	if err != nil {
		return nil, err
	}
	sources := []func() ([]*corpus.Bug, error){
		func() ([]*corpus.Bug, error) { return corpus.Released(false) }, corpus.Patched,
	}
	for _, dir := range o.more {
		sources = append(sources, func() ([]*corpus.Bug, error) { return corpus.In(dir) })
	}
	var all []*corpus.Bug
	for _, read := range sources {
		bugs, err := read()
		if err != nil {
			return nil, err
		}
		for _, b := range bugs {
			if slices.ContainsFunc(all, func(other *corpus.Bug) bool { return other.Name == b.Name }) {
				return nil, fmt.Errorf("two bugs are named %s", b.Name)
			}
			all = append(all, b)
		}
	}
	return slices.DeleteFunc(all, func(b *corpus.Bug) bool {
		return b.SetAside() != o.aside || !wanted.MatchString(b.Name)
	}), nil
}
