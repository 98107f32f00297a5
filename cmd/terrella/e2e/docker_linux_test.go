package e2e

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

var withDocker = flag.Bool("docker", false,
	"try the container with an engine that the test starts, which needs root on Debian 12")

// An engine is a Docker daemon that a test has started from Debian's packages, none of which gets installed.
type engine struct {
	dir     string
	command string // runs the client with the socket of this daemon
}

// shell runs a script in a directory, and returns its output.
func shell(t *testing.T, dir, script string, args ...string) string {
	t.Helper()
	cmd := exec.Command("sh", append([]string{"-ec", script, "sh"}, args...)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s\n%v: %s", script, err, out)
	}
	return string(out)
}

const unpackEngine = `
apt-get -q download docker.io containerd runc tini debootstrap
for package in *.deb; do dpkg -x "$package" packages; done
ln -sf tini-static packages/usr/bin/docker-init
echo "{\"deprecated-key-path\": \"$PWD/key.json\"}" >daemon.json`

// daemonScript runs in namespaces of its own. So the daemon has no network, leaves no mounts and no processes, and
// finds no socket of the machine's own engine in /run.
const daemonScript = `
mount -t tmpfs tmpfs /run
export PATH="$PWD/packages/usr/sbin:$PWD/packages/usr/bin:$PATH"
dockerd --config-file "$PWD/daemon.json" --data-root "$PWD/data" --exec-root "$PWD/run" --pidfile "$PWD/pid" \
	-H "unix://$PWD/docker.sock" --iptables=false --ip6tables=false --ip-forward=false --ip-masq=false --bridge=none \
	--default-ulimit nofile=4096:4096 >daemon.log 2>&1 &
trap 'kill $!; wait' TERM
wait`

// clientScript gives new containers the file seccomp.json as their profile, if there is one.
const clientScript = `#!/bin/sh
dir=$(dirname "$0")
if [ "$1" = run ] && [ -e "$dir/seccomp.json" ]; then
	shift
	set -- run --security-opt "seccomp=$dir/seccomp.json" "$@"
fi
exec "$dir/packages/usr/bin/docker" --config "$dir/client" -H "unix://$dir/docker.sock" "$@"
`

func startEngine(t *testing.T) *engine {
	dir, err := os.MkdirTemp("", "engine") // the paths of its sockets have to be short
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	e := &engine{dir: dir, command: filepath.Join(dir, "engine")}
	shell(t, dir, unpackEngine)
	if err := os.WriteFile(e.command, []byte(clientScript), 0o755); err != nil {
		t.Fatal(err)
	}
	daemon := exec.Command("unshare", "--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child",
		"sh", "-ec", daemonScript)
	daemon.Dir, daemon.Stderr = dir, os.Stderr
	daemon.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		daemon.Wait()
		close(ended)
	}()
	t.Cleanup(func() {
		syscall.Kill(-daemon.Process.Pid, syscall.SIGTERM)
		<-ended
	})
	for exec.Command(e.command, "info").Run() != nil {
		select {
		case <-ended:
			t.Fatalf("this machine does not let the engine start:\n%s", shell(t, dir, "tail -n 20 daemon.log"))
		case <-time.After(time.Second):
		}
	}
	return e
}

// baseScript makes an image with the Go release of the tests. Containers have no network, so it already has the
// packages that the setup installs, and no sources of others.
const baseScript = `
DEBOOTSTRAP_DIR=$PWD/packages/usr/share/debootstrap unshare --mount --pid --fork --mount-proc \
	packages/usr/sbin/debootstrap --variant=minbase --include=git,postgresql,redis-server,sqlite3 bookworm base
: >base/etc/apt/sources.list
rm -f base/var/cache/apt/archives/*.deb
cp -RL "$(go env GOROOT)" base/usr/local/go
tar -C base -c . | ./engine import --change 'ENV PATH=/usr/local/go/bin:/usr/sbin:/usr/bin:/sbin:/bin' - "$1"
rm -rf base`

// serversTest fails unless it runs in a container that lacks the direct way to another process's memory.
const serversTest = `package shop

import (
	"os"
	"syscall"
	"testing"

	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

func TestServers(t *testing.T) {
	if _, _, errno := syscall.Syscall6(processVMReadv, uintptr(os.Getpid()), 0, 0, 0, 0, 0); errno != syscall.EPERM {
		t.Fatalf("the profile does not refuse process_vm_readv: %v", errno)
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		for _, s := range []*services.Server{services.Postgres(w, "db"), services.Redis(w, "cache")} {
			s.Crash()
			s.Restart()
		}
	})
}
`

// noFilters is a profile under which no process can install a filter of its own.
const noFilters = `{"defaultAction": "SCMP_ACT_ALLOW", "syscalls": [{"names": ["seccomp"], "action": "SCMP_ACT_ERRNO"}]}`

// The engine of Debian 12 is Docker 20.10, whose default profile refuses process_vm_readv.
func TestContainerUnderDocker(t *testing.T) {
	release, _ := os.ReadFile("/etc/os-release") // other systems are skipped
	switch {
	case !*withDocker:
		t.Skip("long: starts Docker's engine, and builds everything again in its container; add -docker")
	case os.Geteuid() != 0 || !strings.Contains(string(release), "VERSION_CODENAME=bookworm"):
		t.Skip("the engine needs root, and the packages of Debian 12")
	}
	const base = "localhost/terrella-base"
	e := startEngine(t)
	shell(t, e.dir, baseScript, base)

	shop, cache := t.TempDir(), t.TempDir()
	mod, sum, err := goModFor("example.com/shop")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"go.mod": mod, "go.sum": sum, "shop_test.go": serversTest,
		"call_amd64_test.go": "package shop\n\nconst processVMReadv = 310\n",
		"call_arm64_test.go": "package shop\n\nconst processVMReadv = 270\n",
	} {
		if err := os.WriteFile(filepath.Join(shop, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	run := func(wantCode int, wantText string, args ...string) {
		t.Helper()
		cmd := exec.Command(filepath.Join(host.bin, "terrella"), args...)
		cmd.Dir = shop
		cmd.Env = append(append(os.Environ(), host.env...), "XDG_CACHE_HOME="+cache, "GOPROXY=off", "TERRELLA_CONTAINER=on")
		out, err := cmd.CombinedOutput()
		result := fmt.Sprintf("terrella %s: %v\n%s", strings.Join(args, " "), err, out)
		if cmd.ProcessState.ExitCode() != wantCode || !strings.Contains(string(out), wantText) {
			t.Fatalf("want the exit code %d and %q from %s", wantCode, wantText, result)
		}
		t.Log(result)
	}
	run(0, "is ready", "container", "setup", "--engine", e.command, "--base", base)
	run(0, "--- PASS: TestServers", "test", "-v", "-sim.verify")

	if err := os.WriteFile(filepath.Join(e.dir, "seccomp.json"), []byte(noFilters), 0o644); err != nil {
		t.Fatal(err)
	}
	run(3, "forbids a seccomp filter", "container", "setup")
	run(0, "Removed", "container", "remove")
}
