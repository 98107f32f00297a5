package launcher

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/project"
	"github.com/terrella-go/terrella/internal/base/shell"
	"github.com/terrella-go/terrella/internal/build/toolchain"
)

// A workplace is what the container needs to know of the directory in which a job runs.
type workplace struct {
	release string
	env     []string // the settings of the go command, some of which are in a file that Linux does not read
	module  string   // its root directory, or ""
	private bool     // some modules come from their repositories, and not from a proxy

	inputs  []string // paths that the job has to read
	outputs []string // paths that the job has to read, and may write
	shared  []string // paths that the job may write, and can do without
}

// settings are the variables of the go command that mean the same in the container.
var settings = strings.Fields(`GOMODCACHE GOPATH GOFLAGS GOEXPERIMENT GOPROXY GOPRIVATE GONOPROXY GONOSUMDB GOSUMDB
	GOINSECURE`)

// readWorkplace asks the go command about a directory. Args are the job's arguments, which may name further paths.
func readWorkplace(dir string, args []string) (*workplace, error) {
	var env map[string]string
	question := append([]string{"env", "-json", "GOVERSION", "GOMOD", "GOWORK", "GOTMPDIR"}, settings...)
	if err := askGo(dir, &env, question...); err != nil {
		return nil, err
	}
	w := &workplace{release: toolchain.Release(env["GOVERSION"]), module: project.ModuleRoot(dir)}
	w.private = env["GONOPROXY"] != ""
	for _, name := range settings {
		w.env = append(w.env, name+"="+env[name])
	}
	args = slices.Concat(args, strings.Fields(env["GOFLAGS"]), namedByVariables())
	w.outputs = append(pathsIn(dir, args), dir)
	w.shared = slices.Concat(repository(dir), downloadDirs(env), []string{os.TempDir(), env["GOTMPDIR"]})
	for verb, file := range map[string]string{"mod": env["GOMOD"], "work": env["GOWORK"]} {
		if !filepath.IsAbs(file) || file == os.DevNull {
			continue
		}
		own, replacements, err := localModules(dir, verb, file)
		if err != nil {
			return nil, err
		}
		w.outputs, w.inputs = append(w.outputs, own...), append(w.inputs, replacements...)
	}
	return w, nil
}

// namedByVariables returns the values of the variables that stand for flags, and so may name files to write.
func namedByVariables() (values []string) {
	for _, v := range os.Environ() {
		name, value, _ := strings.Cut(v, "=")
		if name == shell.DirVariable { // the test only prints paths from there
			continue
		}
		if strings.HasPrefix(name, "TERRELLA_") || name == "GOCOVERDIR" || name == "GITHUB_STEP_SUMMARY" {
			values = append(values, strings.Split(value, "\n")...)
		}
	}
	return values
}

// repository returns the root of the repository that a directory lies in. A worktree or a submodule has git's own files
// in another directory, which is then returned too.
func repository(dir string) []string {
	root := project.RepositoryRoot(dir)
	if info, err := os.Stat(filepath.Join(root, ".git")); err != nil || info.IsDir() {
		return []string{root}
	}
	out, _ := exec.Command("git", "-C", root, "rev-parse", "--path-format=absolute", "--git-common-dir").Output()
	return []string{root, strings.TrimSpace(string(out))} // only commands that run git need the second
}

// downloadDirs makes and returns the directories to which the go command writes when it downloads a module.
func downloadDirs(env map[string]string) []string {
	dirs := []string{env["GOMODCACHE"]}
	if paths := filepath.SplitList(env["GOPATH"]); len(paths) > 0 {
		dirs = append(dirs, filepath.Join(paths[0], "pkg", "sumdb"))
	}
	for _, dir := range dirs {
		_ = os.MkdirAll(dir, 0o777) // the go command will say so if it needs the directory
	}
	return dirs
}

// fetchPrivate downloads what the module needs on Linux, if some of that may need the user's SSH agent or keychain.
func (w *workplace) fetchPrivate() {
	if !w.private || w.module == "" {
		return
	}
	cmd := exec.Command("go", "list", "-e", "-deps", "-test", "./...")
	cmd.Dir = w.module
	cmd.Env = append(cmd.Environ(), "GOOS=linux")
	_ = cmd.Run() // the job will name what is missing, if it needs that
}

func askGo(dir string, into any, args ...string) error {
	cmd := exec.Command("go", args...)
	cmd.Dir = dir
	out, err := cmd.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		return fmt.Errorf("go %s: %s", args[0], bytes.TrimSpace(exit.Stderr))
	} else if err != nil {
		return err
	}
	return json.Unmarshal(out, into)
}

// localModules returns the directory of a go.mod or a go.work with the modules that it uses, and the directories that
// replace other modules.
func localModules(dir, verb, file string) (own, replacements []string, _ error) {
	var f struct {
		Use     []struct{ DiskPath string }
		Replace []struct {
			New struct{ Path, Version string }
		}
	}
	if err := askGo(dir, &f, verb, "edit", "-json", file); err != nil {
		return nil, nil, err
	}
	absolute := func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(filepath.Dir(file), path)
	}
	own = []string{filepath.Dir(file)}
	for _, u := range f.Use {
		own = append(own, absolute(u.DiskPath))
	}
	for _, r := range f.Replace {
		if r.New.Version == "" {
			replacements = append(replacements, absolute(r.New.Path))
		}
	}
	return own, replacements, nil
}
