package main

import (
	"errors"
	"io"
	"os"
	"strings"
	"testing"
)

// scratchClone returns a clone of the last commit, on a branch named main.
func scratchClone(t *testing.T) repository {
	r := repository(t.TempDir())
	must(here(t).git("clone", "--quiet", ".", string(r)))(t)
	for _, line := range []string{
		"remote remove origin", "checkout --quiet -B main", "config user.name Test",
		"config user.email test@example.com", "config commit.gpgSign false", "config tag.gpgSign false",
	} {
		must(r.git(strings.Fields(line)...))(t)
	}
	return r
}

func TestOnlyTheTestedCommitIsReleased(t *testing.T) {
	r := scratchClone(t)
	head := must(r.git("rev-parse", "HEAD"))(t)
	must(0, r.testHead(func() error { return r.runTests(head[:7]) }))(t)
	commit := func() error {
		_, err := r.git("commit", "--allow-empty", "--message=Later")
		return err
	}
	for _, c := range []struct {
		want string
		test func() error
	}{
		{"not the hash of a commit", func() error { return r.runTests("origin/main") }},
		{"but the last commit is", commit},
		{"but the last commit is", func() error { return r.runTests(head) }},
		{"commit these changes", func() error {
			return os.WriteFile(r.path(".ci", "run"), []byte("#!/bin/sh\nexit 7\n"), 0o777)
		}},
		{".ci/run -long: exit status 7", func() error { return r.runTests("") }},
	} {
		if err := r.testHead(c.test); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Fatalf("got %v, want an error with %q", err, c.want)
		}
	}
}

// The flag -tested relies on this.
func TestWorkflowRunsTheReleaseTests(t *testing.T) {
	workflow := string(must(os.ReadFile(here(t).path(".github", "workflows", "ci.yml")))(t))
	for _, line := range releaseTests {
		if !strings.Contains(workflow, "run: "+line+"\n") {
			t.Errorf("the workflow does not run %s", line)
		}
	}
}

// rehearseRelease makes a release in a scratch clone, and pushes it to a new bare repository by the printed commands.
func rehearseRelease(t *testing.T, r repository, version string) (remote repository) {
	failure := errors.New("a test has failed")
	before := must(r.git("show-ref"))(t)
	err := r.release(io.Discard, version, func() error { return failure })
	if !errors.Is(err, failure) || must(r.git("show-ref"))(t) != before || r.checkClean() != nil {
		t.Fatalf("a release whose tests fail must say so and change nothing; its error is %v", err)
	}
	must(0, r.release(io.Discard, version, func() error { return nil }))(t)

	remote = repository(t.TempDir())
	must(remote.git("init", "--quiet", "--bare", "--initial-branch=main"))(t)
	must(r.git("remote", "add", "origin", string(remote)))(t)
	var tags, added int
	for _, line := range pushes(version) {
		if must(remote.git("tag", "--list", version))(t) != "" {
			t.Errorf("the main module is published before %s", line)
		}
		must(r.git(strings.Fields(line)[1:]...))(t)
		added = len(strings.Fields(must(remote.git("tag"))(t))) - tags
		tags += added
	}
	if tags != len(published) || added > 3 {
		t.Errorf("%d tags were pushed, %d of them at the end; want %d, and at most 3", tags, added, len(published))
	}
	return remote
}
