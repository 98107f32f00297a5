package speed

import (
	"bytes"
	"context"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/redis/go-redis/v9"
	"github.com/terrella-go/terrella/examples/databases/internal/need"
)

// An outside server runs on the real machine, with its files in memory and a port of the loopback interface.
type outside struct {
	b         *testing.B
	dir, port string
	owner     *syscall.Credential // nil unless this process is root, which PostgreSQL refuses to be
}

func newOutside(b *testing.B) *outside {
	dir, err := os.MkdirTemp("/dev/shm", "terrella-speed-")
	must(b, err)
	b.Cleanup(func() { must(b, os.RemoveAll(dir)) })
	o := &outside{b: b, dir: dir}
	if os.Geteuid() == 0 {
		nobody, err := user.Lookup("nobody")
		must(b, err)
		uid, err := strconv.Atoi(nobody.Uid)
		must(b, err)
		gid, err := strconv.Atoi(nobody.Gid)
		must(b, err)
		must(b, os.Chown(dir, uid, gid))
		o.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(b, err)
	o.port = strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
	must(b, l.Close())
	return o
}

func (o *outside) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.Env = o.dir, []string{"PATH=/usr/bin:/bin", "TZ=UTC", "LC_ALL=C"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: o.owner, Pdeathsig: syscall.SIGQUIT}
	return cmd
}

// measure starts a server, calls ready until it succeeds, calls work, and stops the server. It returns the
// CPU time of all that.
func (o *outside) measure(server *exec.Cmd, ready, work func(context.Context) error) time.Duration {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // or Go's idle threads spin, which would flatter the world
	var log bytes.Buffer
	server.Stdout, server.Stderr = &log, &log
	began := cpuTime()
	must(o.b, server.Start())
	ctx := o.b.Context()
	err := ready(ctx)
	for try := 0; err != nil && try < 600; try++ {
		time.Sleep(50 * time.Millisecond)
		err = ready(ctx)
	}
	if err == nil {
		err = work(ctx)
	}
	server.Process.Signal(syscall.SIGINT) // if it has ended, Wait says how
	if end := server.Wait(); err != nil || end != nil {
		o.b.Fatalf("the client: %v; the server: %v\n%s", err, end, &log)
	}
	return cpuTime() - began
}

// postgresOutside returns the CPU time of n deposits and a start. The settings are those of package services.
func postgresOutside(b *testing.B, n int) time.Duration {
	bin, o := need.Postgres(b), newOutside(b)
	defer os.RemoveAll(o.dir) // free the memory now
	initdb := o.command(filepath.Join(bin, "initdb"), "-D", "data", "--username=postgres", "--auth=trust",
		"--encoding=UTF8", "--locale=C", "--wal-segsize=1", "--no-sync")
	if out, err := initdb.CombinedOutput(); err != nil {
		b.Fatalf("initdb: %v\n%s", err, out)
	}
	schema, err := os.ReadFile("schema.sql")
	must(b, err)
	url := "postgres://postgres@127.0.0.1:" + o.port + "/postgres?sslmode=disable"
	load := func(ctx context.Context) error {
		conn, err := pgx.Connect(ctx, url)
		if err != nil {
			return err
		}
		defer conn.Close(ctx)
		_, err = conn.Exec(ctx, string(schema))
		return err
	}
	server := o.command(filepath.Join(bin, "postgres"), "-D", "data", "-h", "127.0.0.1", "-p", o.port, "-k", "",
		"-c", "shared_buffers=16MB", "-c", "max_files_per_process=64")
	return o.measure(server, load, func(ctx context.Context) error { return deposits(ctx, url, n) })
}

// redisOutside returns the CPU time of n increments and a start.
func redisOutside(b *testing.B, n int) time.Duration {
	program, o := need.Redis(b), newOutside(b)
	addr := "127.0.0.1:" + o.port
	ping := func(ctx context.Context) error {
		conn, err := net.Dial("tcp", addr) // the client would log each refusal
		if err != nil {
			return err
		}
		conn.Close()
		client := redis.NewClient(&redis.Options{Addr: addr})
		defer client.Close()
		return client.Ping(ctx).Err()
	}
	server := o.command(program, "--bind", "127.0.0.1", "--port", o.port,
		"--appendonly", "yes", "--appendfsync", "always")
	return o.measure(server, ping, func(ctx context.Context) error { return increments(ctx, "redis://"+addr, n) })
}

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
