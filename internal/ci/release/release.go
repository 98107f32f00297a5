package main

import (
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

// release checks the promises of the latest release and calls test. Only then does it describe this release, and commit
// and tag it, because module proxies keep a tag for ever. The commit changes nested modules only. So the main module
// has the same hash before and after it.
func (r repository) release(to io.Writer, version string, test func() error) error {
	if err := r.checkVersion(version); err != nil {
		return err
	}
	if err := r.checkClean(); err != nil {
		return err
	}
	now, err := readTree(string(r))
	if err != nil {
		return err
	}
	if broken, err := r.breaks(now); err != nil || broken != nil {
		return errors.Join(err, fmt.Errorf("this tree breaks the latest release:\n%s", strings.Join(broken, "\n")))
	}
	if err := r.testHead(test); err != nil {
		return fmt.Errorf("nothing is tagged: %w", err)
	}
	if err := errors.Join(r.describe(now, version), r.require(version)); err != nil {
		return err
	}
	steps := [][]string{{"add", "--all"}, {"commit", "--message=Release " + version}}
	for _, dir := range published {
		steps = append(steps, []string{"tag", "--annotate", "--message=Terrella " + version, tag(dir, version)})
	}
	for _, args := range steps {
		if _, err := r.git(args...); err != nil {
			return err
		}
	}
	fmt.Fprintf(to, "%s is committed and tagged. To publish it:\n  %s\n",
		version, strings.Join(pushes(version), " &&\n  "))
	return nil
}

// pushes returns the commands that publish a release. The main module's tag has a push of its own, because GitHub
// starts no workflow for tags if more than three arrive at once. It comes last, so that whoever installs the new
// version also finds its nested modules.
func pushes(version string) []string {
	nested := "git push --atomic origin HEAD"
	for _, dir := range published[1:] {
		nested += " " + tag(dir, version)
	}
	return []string{nested, "git push origin " + version}
}

// tag returns the tag by which the go command finds a version of the module in a directory.
func tag(dir, version string) string { return path.Join(dir, version) }

func (r repository) checkVersion(version string) error {
	if semver.Canonical(version) != version || module.IsPseudoVersion(version) || module.Check(mainModule, version) != nil {
		return fmt.Errorf("%q is no version of %s: want one such as v0.3.0 or v1.2.3-rc.1", version, mainModule)
	}
	tags, err := r.git("tag", "--list", "v*")
	for tag := range strings.FieldsSeq(tags) {
		if semver.Compare(tag, version) >= 0 {
			return fmt.Errorf("%s is released already: want a higher version", tag)
		}
	}
	return err
}

func (r repository) checkClean() error {
	changes, err := r.git("status", "--porcelain")
	if err == nil && changes != "" {
		err = fmt.Errorf("commit these changes first:\n%s", changes)
	}
	return err
}
