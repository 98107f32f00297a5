package triage

import (
	"bytes"
	"fmt"
	"os/exec"
	"slices"
	"strings"
)

type gitRepo struct{ dir string }

type gitError struct {
	args []string
	out  string // all that it printed
	err  error
}

func (e *gitError) Error() string {
	return fmt.Sprintf("git %s: %v\n%s", e.args[0], e.err, strings.TrimSpace(e.out))
}

func (e *gitError) Unwrap() error { return e.err }

func (g gitRepo) check() error {
	if _, err := exec.LookPath("git"); err != nil {
		return fmt.Errorf("this needs git, and there is no git command on the path: %w", err)
	}
	if _, err := g.output("rev-parse", "--git-dir"); err != nil {
		return fmt.Errorf("this needs the history of a git repository: %w", err)
	}
	return nil
}

func (g gitRepo) output(args ...string) (string, error) {
	// The output is read, so it has to be in one language. The user's hooks are not for a clone.
	cmd := exec.Command("git", append([]string{"-c", "core.hooksPath=/dev/null", "-c", "advice.detachedHead=false"}, args...)...)
	cmd.Dir = g.dir
	cmd.Env = append(slices.DeleteFunc(cmd.Environ(), func(v string) bool {
		// A command that runs in a hook of git's is told of another repository.
		return strings.HasPrefix(v, "GIT_DIR=") || strings.HasPrefix(v, "GIT_WORK_TREE=") || strings.HasPrefix(v, "GIT_INDEX_FILE=")
	}), "LC_ALL=C", "GIT_TERMINAL_PROMPT=0")
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil {
		return "", &gitError{args, stdout.String() + stderr.String(), err}
	}
	return strings.TrimSpace(stdout.String()), nil
}

func (g gitRepo) ok(args ...string) bool {
	_, err := g.output(args...)
	return err == nil
}
