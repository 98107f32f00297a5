package compose_test

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/compose"
)

// The tests of Go programs that share volumes are in test/conform/stacks. These are about images and servers.

// stackWithTools returns the directory of a compose file that has the volume "data". Its services can use the image
// terrella.test/sharing, which has a shell, and a directory /data that belongs to the user app.
func stackWithTools(t *testing.T, services string) string {
	if runtime.GOOS != "linux" {
		t.Skip("real programs need Linux")
	}
	files := append(imagetest.Programs(t, "dash", "cat", "sleep", "flock", "stat"),
		imagetest.File{Name: "bin", Target: "usr/bin"}, imagetest.File{Name: "usr/bin/sh", Target: "dash"},
		imagetest.File{Name: "etc/passwd", Text: "root:x:0:0::/root:/bin/sh\napp:x:999:999::/data:/bin/sh\n"},
		imagetest.File{Name: "tmp", Mode: os.ModeDir | os.ModeSticky | 0o777},
		imagetest.File{Name: "data", Mode: os.ModeDir | 0o755, UID: 999},
		imagetest.File{Name: "data/seed", UID: 999, Text: "of the image\n"})
	imagetest.Install(t, "terrella.test/sharing", images.Config{Entrypoint: []string{"sh", "-c"}}, files...)
	dir := t.TempDir()
	text := "volumes: {data: {}}\nservices:" + services
	if err := os.WriteFile(filepath.Join(dir, "compose.yaml"), []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

// awaitFile waits until a file of a node begins with a text.
func awaitFile(w *sim.World, n *sim.Node, name, want string) {
	w.Eventually(time.Minute, name, func() error {
		if got, err := disk.ReadFile(n.Disk(), name); !strings.HasPrefix(string(got), want) {
			return fmt.Errorf("it holds %q (%v); want %q", got, err, want)
		}
		return nil
	})
}

func TestImagesShareAVolume(t *testing.T) {
	dir := stackWithTools(t, `
  holder:
    image: terrella.test/sharing
    user: app
    volumes: ["data:/data"]
    command: ["umask 077; echo text >/data/secret; exec flock /data/seed sleep 1d"]
  other:
    image: terrella.test/sharing
    user: "1000"
    volumes: ["data:/in:ro"]
    depends_on: [holder]
    command:
      - |
        exec >/tmp/said 2>&1
        sleep 1; cat /in/seed /in/secret; stat -c %u /in/secret; echo >/in/new
        flock -n /in/seed sleep 0 || echo locked
        flock /in/seed sleep 0; echo free
        exec sleep 1d
`)
	const locked = "of the image\ncat: /in/secret: Permission denied\n999\n" +
		"sh: 2: cannot create /in/new: Read-only file system\nlocked\n"
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir)
		other := stack.Nodes("other")[0]
		awaitFile(w, other, "tmp/said", locked)
		stack.Nodes("holder")[0].Kill()
		awaitFile(w, other, "tmp/said", locked+"free\n")
	})
}

func TestSidecarOfAnInstalledServer(t *testing.T) {
	if testing.Short() {
		t.Skip("long: it starts PostgreSQL")
	}
	if _, err := installed.Postgres(); err != nil {
		t.Skip(err)
	}
	// The agent starts first, and has already written to the volume when the server brings its data directory.
	dir := stackWithTools(t, `
  agent:
    image: terrella.test/sharing
    user: app
    volumes: ["data:/data"]
    command: ["until cat /data/pg/postmaster.pid >/tmp/said; do sleep 1; done; echo seen >/data/note; exec sleep 1d"]
  db:
    image: postgres
    environment: {POSTGRES_PASSWORD: secret, PGDATA: /var/lib/postgresql/data/pg}
    volumes: ["data:/var/lib/postgresql/data"]
    depends_on: [agent]
`)
	sim.Config{Runs: 2}.Test(t, func(w *sim.World) {
		stack := compose.Up(w, dir)
		awaitFile(w, stack.Nodes("db")[0], "var/lib/postgresql/data/note", "seen\n")
		if _, err := stack.Query("db", "CREATE TABLE t AS SELECT 7"); err != nil {
			w.Fatal(err)
		}
		agent := stack.Nodes("agent")[0]
		if agent.Crash(); stack.Nodes("db")[0].Running() {
			w.Fatal("the server has survived a power failure of its machine")
		}
		agent.Restart()
		w.Eventually(time.Minute, "the row is back", func() error {
			rows, err := stack.Query("db", "SELECT * FROM t")
			if err == nil && fmt.Sprint(rows) != "[7]" {
				err = fmt.Errorf("the table has %q", rows)
			}
			return err
		})
	})
}
