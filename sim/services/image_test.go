package services_test

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
	"github.com/terrella-go/terrella/sim/services"
)

// entryScript does what those of official images do. It prepares the data at the first start, and gives up root.
const entryScript = `#!/bin/sh
set -eu
if [ "$(id -u)" = 0 ]; then
	chown app:app .
	exec setpriv --reuid app --regid app --init-groups "$0" "$@"
fi
[ -f id ] || cat /proc/sys/kernel/random/uuid >id
echo "$$" >>starts
exec "$@"
`

// installImage stores an image with a shell, some tools and the entry script.
func installImage(t *testing.T, name string, config images.Config, more ...imagetest.File) string {
	need(t, func() (string, error) { return "", nil })
	files := append(imagetest.Programs(t, "dash", "id", "chown", "setpriv", "cat", "sleep"),
		imagetest.File{Name: "bin", Target: "usr/bin"}, imagetest.File{Name: "usr/bin/sh", Target: "dash"},
		imagetest.File{Name: "etc/passwd", Text: "root:x:0:0::/root:/bin/sh\napp:x:999:999::/data:/bin/sh\n"},
		imagetest.File{Name: "etc/group", Text: "root:x:0:\napp:x:999:\ncerts:x:101:app\n"},
		imagetest.File{Name: "etc/secret", Mode: 0o600, Text: "root's"},
		imagetest.File{Name: "etc/app.d/old", Text: "old"},
		imagetest.File{Name: "etc/settings", UID: 999, Text: "first\n"},
		imagetest.File{Name: "tmp", Mode: fs.ModeDir | fs.ModeSticky | 0o777},
		imagetest.File{Name: "entry.sh", Mode: 0o755, Text: entryScript})
	config.Entrypoint, config.WorkingDir = []string{"/entry.sh"}, "/data"
	imagetest.Install(t, name, config, append(files, more...)...)
	return name
}

func hasFile(w *sim.World, n *sim.Node, name, want string) {
	w.Eventually(time.Minute, name, func() error {
		if got, err := disk.ReadFile(n.Disk(), name); string(got) != want {
			return fmt.Errorf("it holds %q (%v); want %q", got, err, want)
		}
		return nil
	})
}

func TestImageIsTheRootFileSystem(t *testing.T) {
	name := installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	script := services.Command("sh", "-c", `exec >said 2>&1
id
echo "$A $B $HOME $HOSTNAME $PWD"
cat /etc/secret; echo >/etc/passwd; echo >/new; chown 0 said
[ -e /usr/bin/env ] || echo "no files of the host"
echo second >>/etc/settings; cat /etc/settings
exec sleep 1d`)
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) { // the second world must not see what the first has changed
		s := services.Image(w, "tools", name, script, services.Variable("B", "option"))
		hasFile(w, s.Node, "data/said", `uid=999(app) gid=999(app) groups=999(app),101(certs)
image option /root tools /data
cat: /etc/secret: Permission denied
sh: 4: cannot create /etc/passwd: Permission denied
sh: 4: cannot create /new: Permission denied
chown: changing ownership of 'said': Operation not permitted
no files of the host
first
second
`)
	})
}

func TestImageStartsAsUnderDocker(t *testing.T) {
	name := installImage(t, "terrella.test/signals", images.Config{
		Cmd:         []string{"sh", "-c", `trap 'echo stopped >>starts; exit 3' USR1; sleep 3; : >/tmp/ready; sleep 1d & wait`},
		StopSignal:  "SIGUSR1",
		Healthcheck: &images.Healthcheck{Test: []string{"CMD-SHELL", "[ -e /tmp/ready ] && kill -0 1"}},
	})
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		a := services.Image(w, "a", name)
		if w.Elapsed() < 3*time.Second {
			w.Errorf("Image has returned after %v, before the health check could succeed", w.Elapsed())
		}
		id, _ := disk.ReadFile(a.Disk(), "data/id")
		if other, _ := disk.ReadFile(services.Image(w, "b", name).Disk(), "data/id"); string(id) == string(other) {
			w.Errorf("two nodes have drawn the id %q", id)
		}
		a.Crash() // the first start is durable
		a.Restart()
		hasFile(w, a.Node, "data/starts", "1\n1\n")
		hasFile(w, a.Node, "data/id", string(id))
		w.Run(5 * time.Second)
		a.Stop()
		hasFile(w, a.Node, "data/starts", "1\n1\nstopped\n")
	})
}

// A first start is cached only as far as it depends on nothing outside of the container.
func TestFirstStartKeepsNoAddress(t *testing.T) {
	name := installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		s := services.Image(w, "node", name, services.Command("sh", "-c", "cat /etc/hosts >hosts; exec sleep 1d"))
		hosts, _ := disk.ReadFile(s.Disk(), "data/hosts")
		if !strings.Contains(string(hosts), s.Net().Addrs()[0].String()+"\tnode") {
			w.Errorf("the first start has seen these hosts:\n%s", hosts)
		}
	})
}

// installRedis stores an image that runs the installed Redis.
func installRedis(t *testing.T, name string) string {
	needRedis(t)
	server, _ := installed.Redis()
	return installImage(t, name, images.Config{
		Cmd: []string{filepath.Base(server), "--appendonly", "yes", "--appendfsync", "always",
			"--protected-mode", "no"},
		ExposedPorts: []string{"6379/tcp"},
	}, imagetest.Programs(t, server)...)
}

func TestImageKeepsWhatItHasSynced(t *testing.T) {
	name := installRedis(t, "terrella.test/cache")
	sim.Config{Runs: runs(2, 50)}.Test(t, func(w *sim.World) {
		s := services.Image(w, "cache", name)
		holds(w, answers(s, "incr n", "1"))
		s.Crash()
		s.Restart()
		w.Eventually(time.Minute, "it has what was synced", answers(s, "get n", "1"))
	})
}

func composeFile(t *testing.T, text string) string {
	dir := t.TempDir()
	os.Mkdir(filepath.Join(dir, "app.d"), 0o755)
	for name, text := range map[string]string{"compose.yaml": text, "app.d/new": "new"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// The settings of proxies rely on the address of Docker's name server.
func TestImageHasDockersNetwork(t *testing.T) {
	installRedis(t, "terrella.test/cache")
	tools := installImage(t, "terrella.test/network", images.Config{}, imagetest.Programs(t, "getent", "grep")...)
	dir := composeFile(t, `services:
  cache: {image: terrella.test/cache}
  tools:
    image: `+tools+`
    command: [sh, -c, 'sleep 1; (grep -o "127.*" /etc/resolv.conf; getent hosts cache | grep -o cache) >/tmp/said; exec sleep 1d']
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		hasFile(w, compose.Up(w, dir).Nodes("tools")[0], "tmp/said", "127.0.0.11\ncache\n")
	})
}

// Docker writes these files outside of the container, unless the user mounts them.
func TestFilesOfDocker(t *testing.T) {
	tools := installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	dir := composeFile(t, `services:
  tools:
    image: `+tools+`
    command: [sleep, 1d]
    volumes: [./app.d/new:/etc/resolv.conf]
`)
	sim.Config{Runs: runs(5, 30)}.Test(t, func(w *sim.World) {
		n := compose.Up(w, dir).Nodes("tools")[0]
		n.Restart()
		w.Run(time.Second)
		n.Crash()
		hasFile(w, n, "etc/hostname", "tools\n")
		hasFile(w, n, "etc/resolv.conf", "new")
	})
}

func TestImageRunsIfItsServerIsNotInstalled(t *testing.T) {
	if bin, err := installed.Postgres(); err == nil && installed.PostgresExtension(bin, "timescaledb", "", "") == nil {
		t.Skip("the test needs a server that this machine lacks, but TimescaleDB is installed")
	}
	name := installImage(t, "terrella.test/timescale/timescaledb", images.Config{Cmd: []string{"sleep", "1d"}})
	dir := composeFile(t, "services: {db: {image: "+name+", environment: {POSTGRES_PASSWORD: x}}}")
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		hasFile(w, compose.Up(w, dir).Nodes("db")[0], "data/starts", "1\n")
	})
}

func TestImagesOfAComposeFile(t *testing.T) {
	installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	installRedis(t, "terrella.test/redis") // a recipe stands in for an image of this name
	dir := composeFile(t, `services:
  tools:
    image: terrella.test/tools
    user: "1234:101"
    entrypoint: [sh, -c, 'echo $$(id -u) $$(id -G) $${A-none} $$B $$PWD /etc/app.d/* >/tmp/said; exec sleep 1d']
    environment: {A: null, B: file}
    working_dir: /made
    volumes: [./app.d:/etc/app.d]
    healthcheck: {test: [CMD, cat, /tmp/said]}
    depends_on: [cache]
  cache:
    image: terrella.test/redis
    healthcheck: {test: 'case $$(cat /proc/net/tcp) in *:18EB*) ;; *) exit 1 ;; esac'}
`)
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir, compose.Images("cache"))
		hasFile(w, stack.Nodes("tools")[0], "tmp/said", "1234 101 none file /made /etc/app.d/new\n")
		hasFile(w, stack.Nodes("cache")[0], "data/starts", "1\n")
		holds(w, stack.Healthy)
		stack.Nodes("tools")[0].Disk().Remove("tmp/said")
		if err := stack.Healthy(); !strings.Contains(fmt.Sprint(err), "No such file") {
			w.Errorf("without the file that its check reads, the stack is: %v", err)
		}
	})
}

func TestMountsOfAnImage(t *testing.T) {
	tools := installImage(t, "terrella.test/mounts", images.Config{}, imagetest.Programs(t, "stat", "rm")...)
	dir := composeFile(t, `services:
  tools:
    image: `+tools+`
    init: true
    volumes: [./app.d:/etc/app.d:ro, ./key:/data/key]
    command:
      - sh
      - -c
      - |
        exec >/tmp/said 2>&1
        echo >>/etc/app.d/new; echo >/etc/app.d/more; [ -w /etc/app.d/new ] || echo read-only
        stat -c %a key; rm -f key
        cat /proc/1/comm
        exec sleep 1d
`)
	if err := os.WriteFile(filepath.Join(dir, "key"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		hasFile(w, compose.Up(w, dir).Nodes()[0], "tmp/said", `sh: 2: cannot create /etc/app.d/new: Read-only file system
sh: 2: cannot create /etc/app.d/more: Read-only file system
read-only
600
rm: cannot remove 'key': Device or resource busy
sh
`)
	})
}

func TestMistakesWithImagesAreNamed(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts the test binary for each mistake")
	}
	name := installImage(t, "terrella.test/tools", images.Config{Env: []string{"A=image", "B=image"}})
	deaf := installImage(t, "terrella.test/deaf",
		images.Config{Cmd: []string{"sleep", "1d"}, ExposedPorts: []string{"80/tcp"}})
	run := func(args ...string) func(*sim.World) {
		return func(w *sim.World) { services.Image(w, "node", name, services.Command(args...)).Addr() }
	}
	up := func(service string) func(*sim.World) {
		dir := composeFile(t, "services: {node: "+service+"}")
		return func(w *sim.World) { compose.Up(w, dir) }
	}
	for name, c := range map[string]struct {
		world func(*sim.World)
		want  string
	}{
		"not pulled": {func(w *sim.World) { services.Image(w, "node", "terrella.test/none") },
			"terrella pull terrella.test/none"},
		"in a file":  {up("{image: terrella.test/none}"), "has not been pulled\n            `terrella pull terrella.test/none`"},
		"exit":       {run("sh", "-c", "echo no password; exit 7"), "exit code 7; its last line is: no password"},
		"deaf":       {func(w *sim.World) { services.Image(w, "node", deaf) }, "never listened on port 80"},
		"no port":    {run("sleep", "1d"), "add the option Port"},
		"no program": {up("{image: " + name + ", entrypoint: [env]}"), `the image has no program "env" on its PATH`},
		"no user":    {up("{image: " + name + ", user: ann}"), `has no user "ann"`},
		"never ready": {up("{image: " + name + ", command: [sleep, 1d], healthcheck: {test: exit 1}}"),
			"unhealthy after 1m30s"},
	} {
		t.Run(name, func(t *testing.T) {
			if os.Getenv("TERRELLA_ROLE") != "" {
				sim.Config{Runs: 1}.Test(t, c.world)
			} else if out := inProcess(t); !strings.Contains(out, c.want) || !strings.Contains(out, "--- FAIL") {
				t.Errorf("want a failure with %q, got\n%s", c.want, out)
			}
		})
	}
}

func TestReplayUsesTheRecordedDigest(t *testing.T) {
	const name = "terrella.test/moving"
	if os.Getenv("TERRELLA_ROLE") != "" {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) { services.Image(w, "node", name) })
		return
	}
	dir := t.TempDir()
	failure := func(version string, flags ...string) string {
		installImage(t, name, images.Config{Cmd: []string{"sh", "-c", "echo version " + version + "; exit 1"}})
		cmd := exec.Command(os.Args[0], append(flags, "-test.run=^"+t.Name()+"$", "-sim.shrinktime=0")...)
		cmd.Env = append(os.Environ(), "TERRELLA_ROLE=child")
		out, _ := cmd.CombinedOutput() // it fails
		return string(out)
	}
	failure("1", "-sim.dir="+dir)
	var file string
	filepath.WalkDir(dir, func(name string, _ fs.DirEntry, _ error) error {
		if strings.HasSuffix(name, ".json") {
			file = name
		}
		return nil
	})
	if out := failure("2", "-sim.dir="); !strings.Contains(out, "version 2") {
		t.Errorf("a new world does not run what the tag stands for now:\n%s", out)
	}
	out := failure("2", "-sim.dir=", "-sim.replay="+file)
	if !strings.Contains(out, "version 1") || strings.Contains(out, "version 2") {
		t.Errorf("the replay of %q does not run the image that has failed:\n%s", file, out)
	}
}
