package clitest

import (
	"encoding/json"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// variables returns what env --json prints.
func variables(t *testing.T, env ...string) map[string]string {
	t.Helper()
	a := call{env: env, args: []string{"env", "--json"}}.run(t)
	a.want(t, 0)
	var o struct{ Env map[string]string }
	if err := json.Unmarshal([]byte(a.stdout), &o); err != nil {
		t.Fatalf("%v in %s", err, a.stdout)
	}
	return o.Env
}

// asEnv returns variables as "NAME=value".
func asEnv(vars map[string]string) []string {
	var env []string
	for name, value := range vars {
		env = append(env, name+"="+value)
	}
	return env
}

func TestEnv(t *testing.T) {
	a := call{args: []string{"env"}}.run(t)
	a.want(t, 0, "\nexport GOTOOLCHAIN="+host.release+"-terrella\n", "\nexport PATH=", `#   eval "$(terrella env)"`)
	if n := strings.Count(a.stdout, "export "); n != 3 {
		t.Errorf("%d variables; want 3", n)
	}
}

// What env prints, the go command understands; printed again under itself, it stays the same.
func TestEnvWorks(t *testing.T) {
	vars := variables(t)
	if again := variables(t, asEnv(vars)...); !maps.Equal(again, vars) {
		t.Errorf("the variables were %q, are %q", vars, again)
	}
	cmd := exec.Command("go", "test", "-v", "-run=Tags", "-tags=mine", ".")
	cmd.Dir = tree(t, modules)
	cmd.Env = append(cmd.Environ(), asEnv(vars)...)
	out, err := cmd.CombinedOutput()
	if err != nil || !strings.Contains(string(out), "tags: mine patched") {
		t.Errorf("go test: %v\n%s", err, out)
	}
}

// The go command puts its own folder in front of the PATH of tools that it runs. That is not to
// stay there, or another Go installation would be used after eval "$(go tool terrella env)".
func TestEnvAsTool(t *testing.T) {
	path := variables(t)["PATH"]
	if again := variables(t, "PATH="+filepath.Join(host.root, "bin")+string(filepath.ListSeparator)+path)["PATH"]; again != path {
		t.Errorf("PATH was %q, is %q", path, again)
	}
}

func TestEnvAddsItsBuildTag(t *testing.T) {
	a := call{env: []string{"GOFLAGS=-v -tags=mine"}, args: []string{"env", "--json"}}.run(t)
	var reply struct{ Env map[string]string }
	if err := json.Unmarshal([]byte(a.stdout), &reply); err != nil {
		t.Fatal(err)
	}
	if got, want := reply.Env["GOFLAGS"], "-v -tags=mine,terrella"; got != want {
		t.Errorf("GOFLAGS is %q; want %q", got, want)
	}
}
