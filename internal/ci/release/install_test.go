package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

var install = flag.Bool("install", false, "install the last commit as users do, which takes some minutes")

// TestInstall does without a clone what the README says. Each way has a module cache of its own.
func TestInstall(t *testing.T) {
	if !*install {
		t.Skip("it compiles all dependencies again; run it with -install")
	}
	clone := func(t *testing.T) repository {
		r := repository(t.TempDir())
		must(here(t).git("clone", "--quiet", "--no-tags", ".", string(r)))(t)
		must(r.git("config", "user.name", "Test"))(t)
		must(r.git("config", "user.email", "test@example.com"))(t)
		return r
	}
	goEnv := func(name string) string { return must(run(".", nil, "go", "env", name))(t) }
	others := "file://" + filepath.ToSlash(goEnv("GOMODCACHE")) + "/cache/download," + goEnv("GOPROXY")

	t.Run("archives of a release", func(t *testing.T) {
		r, proxy := clone(t), t.TempDir()
		must(0, r.release(io.Discard, "v1.999.0"))(t)
		must(0, r.writeArchives(proxy, "v1.999.0"))(t)
		u := newUser(t, "GOPROXY=file://"+filepath.ToSlash(proxy)+","+others)
		u.tryAll("v1.999.0")
		// The release has noted the right hash of the main module.
		u.in(r.path("nats"), "GOWORK=off").run(0, "", "go", "list", "-deps", "./...")
	})
	t.Run("git, between releases", func(t *testing.T) {
		newUser(t, "GOPROXY="+others, "GONOPROXY="+mainModule, "GIT_CONFIG_COUNT=1",
			"GIT_CONFIG_KEY_0=url.file://"+filepath.ToSlash(string(clone(t)))+".insteadOf",
			"GIT_CONFIG_VALUE_0=https://"+mainModule).tryAll("latest")
	})
}

// A user has Go, and nothing of Terrella.
type user struct {
	t        *testing.T
	dir, bin string
	env      []string
}

func newUser(t *testing.T, env ...string) user {
	bin := t.TempDir()
	return user{t, t.TempDir(), bin, append(env,
		"GOBIN="+bin, "GOMODCACHE="+t.TempDir(), "GOFLAGS=-modcacherw", "GOSUMDB=off",
		"PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))}
}

func (u user) in(dir string, env ...string) user {
	u.dir, u.env = dir, append(u.env[:len(u.env):len(u.env)], env...)
	return u
}

func (u user) tryAll(version string) {
	for _, command := range []string{"cmd/terrella", "nats/terrella-nats", "mcp/terrella-mcp"} {
		u.run(0, "", "go", "install", mainModule+"/"+command+"@"+version)
	}
	u.run(0, "the failure is the same run", "terrella", "demo")
	u.run(1, "the run is the same as when it was found", "terrella", "replay", "terrella-demo/failure.json")
	u.run(0, "go.mod requires Terrella now", "terrella", "init", "first")
	first := u.in(filepath.Join(u.dir, "first"))
	first.run(0, "ok  \texample.com/first", "go", "test")
	first.run(0, "ok  \texample.com/first", "terrella", "test")
	first.run(0, "no failures", "terrella", "fuzz", "--runs=20", "--nats=embedded", "--campaign=first")
	u.run(0, "", "terrella-mcp")
	u.run(0, "", "terrella", "mcp")

	tool := u.in(u.t.TempDir())
	tool.run(0, "", "go", "mod", "init", "example.com/second")
	tool.run(0, "", "go", "get", "-tool", mainModule+"/cmd/terrella@"+version)
	tool.run(0, "is written", "go", "tool", "terrella", "init", "store")
	tool.run(0, "ok  \texample.com/second/store", "go", "test", "./...")
	tool.run(0, "the failure is the same run", "go", "tool", "terrella", "demo")
	tool.run(0, "", "go", "tool", "terrella", "mcp")
}

// run runs a command without input. It must end with a code, and say something.
func (u user) run(code int, want, name string, args ...string) {
	u.t.Helper()
	line := strings.Join(append([]string{name}, args...), " ")
	if name != "go" {
		name = filepath.Join(u.bin, name)
	}
	cmd := exec.Command(name, args...)
	cmd.Dir = u.dir
	cmd.Env = append(cmd.Environ(), u.env...)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code || !strings.Contains(string(out), want) {
		u.t.Fatalf("%s: %v; want exit code %d and %q\n%s", line, err, code, want, out)
	}
	fmt.Printf("%s: exit code %d %s\n", line, code, want)
}
