package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// releaseTests are the commands that have to pass before a commit is tagged.
var releaseTests = []string{
	".ci/run -long",
	"go test -C internal/ci/release -count=1 -timeout=90m -run=TestInstall -v -install",
}

// runTests runs releaseTests, unless tested names a commit for which they have already passed.
func (r repository) runTests(tested string) error {
	if tested != "" {
		return r.checkHead(tested)
	}
	for _, line := range releaseTests {
		fmt.Println("release:", line)
		args := strings.Fields(line)
		cmd := exec.Command(args[0], args[1:]...)
		cmd.Dir, cmd.Stdout, cmd.Stderr = string(r), os.Stdout, os.Stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("%s: %w", line, err)
		}
	}
	return nil
}

// testHead calls test, which may take hours, and makes sure that the clone has not changed in that time.
func (r repository) testHead(test func() error) error {
	head, err := r.git("rev-parse", "HEAD")
	if err != nil {
		return err
	}
	if err := test(); err != nil {
		return err
	}
	return errors.Join(r.checkHead(head), r.checkClean())
}

// checkHead returns an error unless the tested commit is the last one. It takes only a hash, because a branch may have
// moved since it was tested.
func (r repository) checkHead(tested string) error {
	const shortest = 7
	if len(tested) < shortest || strings.Trim(tested, "0123456789abcdef") != "" {
		return fmt.Errorf("%q is not the hash of a commit: want at least %d hexadecimal digits", tested, shortest)
	}
	head, err := r.git("rev-parse", "HEAD")
	if err == nil && !strings.HasPrefix(head, tested) {
		err = fmt.Errorf("the tests ran on %.12s, but the last commit is %.12s; test that one", tested, head)
	}
	return err
}
