// Command release prepares a release of all modules. Its tests guard what the latest release promises.
// Run it in a clone without uncommitted changes:
//
//	go run -C internal/ci/release . v1.2.3                 test, describe, commit and tag a release
//	go run -C internal/ci/release . -tested HASH v1.2.3    the same for a commit whose long tests have passed in CI
//	go run -C internal/ci/release . -archives DIR v1.2.3   write the archives of a release, for GOPROXY=file://DIR
//	go run -C internal/ci/release . -require               have nested modules require the last commit
//	go run -C internal/ci/release . -describe DIR NAME     describe the tree in DIR as the latest release, NAME
//
// It pushes nothing.
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const mainModule = "github.com/terrella-go/terrella"

// published are the directories of the modules that users can install or require.
var published = []string{
	".", "antithesis", "internal/build/images/pull", "internal/report/decode/wire", "mcp", "nats", "sim/compose/reader",
	"sim/services/servers",
}

// releasedDir holds one directory, which is named after the latest release and says what that promises.
const releasedDir = "internal/ci/release/released"

func main() {
	archives := flag.String("archives", "", "write the archives of a tagged release to this `directory`")
	require := flag.Bool("require", false, "have nested modules require the last commit of the main module")
	tree := flag.String("describe", "", "describe the tree in this `directory`")
	tested := flag.String("tested", "", "skip the long tests, since they have passed for the commit with this `hash`")
	flag.Parse()
	top, err := run(".", nil, "git", "rev-parse", "--show-toplevel")
	r := repository(top)
	switch {
	case err != nil:
	case *require && flag.NArg() == 0:
		err = r.requireHead()
	case *require || flag.NArg() != 1:
		err = errors.New("want one version, such as v1.2.3; see go doc")
	case *archives != "":
		err = r.writeArchives(*archives, flag.Arg(0))
	case *tree != "":
		var s *surface
		if s, err = readTree(*tree); err == nil {
			err = r.describe(s, flag.Arg(0))
		}
	default:
		err = r.release(os.Stdout, flag.Arg(0), func() error { return r.runTests(*tested) })
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "release:", err)
		os.Exit(1)
	}
}

// A repository is the top directory of a clone.
type repository string

func (r repository) path(names ...string) string {
	return filepath.Join(append([]string{string(r)}, names...)...)
}

func (r repository) git(args ...string) (string, error) { return run(string(r), nil, "git", args...) }

// run returns what a command prints. Its standard error is in the error.
func run(dir string, env []string, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", strings.Join(cmd.Args, " "), err, out, &stderr)
	}
	return strings.TrimSpace(string(out)), err
}
