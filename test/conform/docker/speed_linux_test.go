package docker

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/terrella-go/terrella/internal/base/installed"
)

// BenchmarkPostgres compares the CPU time of one world of TestPostgres with that of the same queries on a real server.
// The real server starts as its image would, with initdb. Docker's own work is left out there.
func BenchmarkPostgres(b *testing.B) {
	bin, err := installed.Postgres()
	if err != nil {
		b.Skip(err)
	}
	const few, more = 2, 10
	var world, real time.Duration
	inChild(b, few) // it fills the caches
	for b.Loop() {
		world += (inChild(b, few+more) - inChild(b, few)) / more
		real += onRealServer(b, bin)
	}
	b.ReportMetric(world.Seconds()/float64(b.N), "cpu-s/world")
	b.ReportMetric(float64(world)/float64(real), "x-real")
}

// inChild returns the CPU time of a process that runs so many worlds.
func inChild(b *testing.B, worlds int) time.Duration {
	before := cpuTime()
	cmd := exec.Command(os.Args[0], "-test.run=^TestPostgres$", "-sim.parallel=1", fmt.Sprint("-sim.runs=", worlds))
	if out, err := cmd.CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	return cpuTime() - before
}

func onRealServer(b *testing.B, bin string) time.Duration {
	dir, err := os.MkdirTemp("", "terrella-postgres-")
	check(b, err)
	defer os.RemoveAll(dir)
	check(b, os.Chmod(dir, 0o777))
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(filepath.Join(bin, name), append(args, "-D", filepath.Join(dir, "data"))...)
		if cmd.Dir = dir; os.Getuid() == 0 { // PostgreSQL refuses root
			const nobody = 65534
			cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
		}
		return cmd
	}
	before := cpuTime()
	check(b, command("initdb", "--username=postgres").Run())
	server := command("postgres", "-k", dir, "-c", "listen_addresses=", "-c", "fsync=off")
	check(b, server.Start())
	stop := func() { server.Process.Signal(os.Interrupt); server.Wait() }
	defer stop()
	url := "user=postgres host=" + dir
	conn, err := pgx.Connect(b.Context(), url)
	for tries := 0; err != nil && tries < 100; tries++ {
		time.Sleep(100 * time.Millisecond)
		conn, err = pgx.Connect(b.Context(), url)
	}
	check(b, err)
	_, err = conn.Exec(b.Context(), schema)
	check(b, err)
	conn.Close(b.Context())
	placeOrders(b, url, orders)
	stop()
	return cpuTime() - before
}

// cpuTime returns that of this process, and of the children that it has waited for.
func cpuTime() (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		syscall.Getrusage(who, &u) // the arguments are valid
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}
