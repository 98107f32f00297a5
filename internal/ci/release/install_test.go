package main

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var install = flag.Bool("install", false, "install the last commit as users do, which takes some minutes")

// TestInstall does without a clone what the README says. Each way begins with an empty module cache.
func TestInstall(t *testing.T) {
	if !*install {
		t.Skip("it compiles all dependencies again; run it with -install")
	}
	// The test shares Terrella's cache, so as not to build the toolchain again. That cache keeps sources and tools by
	// their version, so each run needs a version and a commit that it has never seen.
	version := fmt.Sprintf("v1.999.%d", time.Now().Unix())
	// Go's build cache knows packages by their directories. With one directory, both ways compile libraries only once.
	modules := t.TempDir()

	t.Run("archives of a release", func(t *testing.T) {
		r, archives := scratchClone(t), t.TempDir()
		must(0, rehearseRelease(t, r, version).writeArchives(archives, version))(t)
		// Many teams have private modules, and the go command then searches for nested modules in another way.
		u := newUser(t, modules, "GOPROXY="+startProxy(t, archives), "GONOPROXY=private.example")
		u.tryAll(r, version)
		// The release has noted the right hash of the main module.
		u.in(r.path("nats"), "GOWORK=off").run(0, "", "go", "list", "-deps", "./...")
	})
	t.Run("git, between releases", func(t *testing.T) {
		r := scratchClone(t)
		must(r.git("commit", "--allow-empty", "--message=Prepare "+version))(t)
		newUser(t, modules, "GOPROXY="+startProxy(t, t.TempDir()), "GONOPROXY="+mainModule, "GIT_CONFIG_COUNT=1",
			"GIT_CONFIG_KEY_0=url.file://"+filepath.ToSlash(string(r))+".insteadOf",
			"GIT_CONFIG_VALUE_0=https://"+mainModule).tryAll(r, "main")
	})
}

// A user has Go, and nothing of Terrella.
type user struct {
	t        *testing.T
	dir, bin string
	env      []string
}

func newUser(t *testing.T, modules string, env ...string) user {
	bin := t.TempDir()
	u := user{t, t.TempDir(), bin, append(env,
		"GOBIN="+bin, "GOMODCACHE="+modules, "GOFLAGS=-modcacherw", "GOSUMDB=off",
		"PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))}
	t.Cleanup(func() { u.run(0, "", "go", "clean", "-modcache") })
	return u
}

func (u user) in(dir string, env ...string) user {
	u.dir, u.env = dir, append(u.env[:len(u.env):len(u.env)], env...)
	return u
}

func (u user) within(t *testing.T) user {
	u.t = t
	return u
}

func (u user) tryAll(r repository, version string) {
	u.run(0, "", "go", "install", mainModule+"/cmd/terrella@"+version)
	// The stack comes first, while no other command has put one of Terrella's tools into the cache.
	u.t.Run("stack", func(t *testing.T) { u.within(t).tryStack(r, version) })
	u.t.Run("commands", func(t *testing.T) { u.within(t).tryCommands(version) })
}

// tryStack runs a copy of the shop, whose compose file has PostgreSQL, Kafka and S3. The run has no network, and only
// the modules that terrella pull has fetched.
func (u user) tryStack(r repository, version string) {
	shop := u.in(u.t.TempDir())
	must(0, os.CopyFS(shop.dir, os.DirFS(r.path("examples", "stack"))))(u.t)
	shop.run(0, "", "go", "mod", "edit", "-dropreplace="+mainModule, "-droprequire="+mainModule)
	shop.run(0, "", "go", "get", mainModule+"/sim@"+version)
	shop.run(0, "", "go", "mod", "tidy")
	for _, line := range []string{ // the shop's test starts from the last commit
		"init", "add --all", "-c user.name=Test -c user.email=test@example.com commit --no-gpg-sign --message=Shop",
	} {
		must(repository(shop.dir).git(strings.Fields(line)...))(u.t)
	}
	shop.run(0, "", "go", "clean", "-modcache")

	offline := shop.in(shop.dir, "GOPROXY=off", "GONOPROXY=none")
	offline.run(3, "cannot download", "terrella", "pull", "--modules")
	shop.run(0, "without a network", "terrella", "pull", "--modules")
	must(0, repository(shop.dir).checkClean())(u.t)

	// A trace needs the decoder of protocols, as the report of a failure does.
	trace := filepath.Join(u.t.TempDir(), "trace.jsonl")
	offline.run(0, "ok  \texample.com/shop/e2e", "go", "test", "-vet=off", "-timeout=60m", "./e2e",
		"-sim.seed=1", "-sim.trace="+trace)
	recorded := must(os.ReadFile(trace))(u.t)
	if bytes.Contains(recorded, []byte(`"undecoded":`)) || !bytes.Contains(recorded, []byte("INSERT INTO shipments")) {
		u.t.Error("the trace does not show the statement by which an order from Kafka reaches PostgreSQL")
	}
}

func (u user) tryCommands(version string) {
	u.run(0, "", "terrella", "mcp")
	u.run(0, "", "go", "mod", "download", mainModule+"/nats@"+version) // go install needs this if GONOPROXY is set
	for _, command := range []string{"nats/terrella-nats", "mcp/terrella-mcp"} {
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
