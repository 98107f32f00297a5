//go:build linux

package system

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/terrella-go/terrella/sim"
)

// socketJobVariable has a process of the test binary run a socketJob on the real kernel.
const socketJobVariable = "SYSTEM_SOCKET_JOB"

// A socketJob is a number of generated sequences.
type socketJob struct {
	Seeds []uint64
	// Private says that the kernel has a network namespace for the job: nobody else has ports there,
	// and the settings are those of a fresh Linux. Without one, no sequence names a port.
	Private bool
	IPv6    bool
	Pause   time.Duration // after each call, for a kernel that is too busy to deliver at once
	Tag     string        // makes abstract names unique on the machine
}

// TestSocketSequences makes the same generated calls on the real kernel and on a node, and compares
// all results. TERRELLA_SOCKET_SEQUENCES says how many sequences, TERRELLA_SOCKET_SEED the first.
func TestSocketSequences(t *testing.T) {
	if text := os.Getenv(socketJobVariable); text != "" {
		serveSocketJob(t, text)
		return
	}
	count := must(strconv.ParseUint(cmp.Or(os.Getenv("TERRELLA_SOCKET_SEQUENCES"), "300"), 10, 64))
	first := must(strconv.ParseUint(cmp.Or(os.Getenv("TERRELLA_SOCKET_SEED"), "1"), 10, 64))
	job, calls, different := probeKernel(t), 0, 0
	const batch = 1000
	for from := first; from < first+count; from += batch {
		job.Seeds = nil
		for seed := from; seed < min(from+batch, first+count); seed++ {
			job.Seeds = append(job.Seeds, seed)
		}
		node := job.onNodes(t)
		for _, seed := range job.Seeds {
			lines := node[seed]
			if calls += len(lines); len(lines) == 0 || strings.HasPrefix(lines[len(lines)-1], panicked) {
				t.Errorf("TERRELLA_SOCKET_SEED=%d stops early:\n%s", seed, strings.Join(lines, "\n"))
			}
		}
		for _, d := range job.differences(t, node) {
			if different++; different <= 10 || testing.Verbose() {
				t.Error(d)
			}
		}
	}
	t.Logf("%d of %d sequences differ; %d calls; ports: %t, IPv6: %t", different, count, calls, job.Private, job.IPv6)
}

func TestDifferentSocketResultIsFound(t *testing.T) {
	job := probeKernel(t)
	job.Seeds = []uint64{1, 2}
	node := job.onNodes(t)
	node[2][5] += " planted"
	d := job.differences(t, node)
	if len(d) != 1 || !strings.Contains(d[0], "SEED=2") || !strings.Contains(d[0], "planted") {
		t.Errorf("with one result changed: %q", d)
	}
}

// differences describes the sequences whose results on nodes the kernel never gives. A busy kernel may
// deliver late, or let a timer fire in the middle of a sequence. So a sequence that differs is run
// again, mostly with pauses.
func (job socketJob) differences(t *testing.T, node map[uint64][]string) (all []string) {
	var kernel map[uint64][]string
	job.Seeds = slices.Clone(job.Seeds)
	for _, job.Pause = range []time.Duration{0, 0, 200 * time.Microsecond, 0, 2 * time.Millisecond} {
		var err error
		if kernel, err = job.onKernel(t); err != nil {
			t.Fatal(err)
		}
		job.Seeds = slices.DeleteFunc(job.Seeds, func(seed uint64) bool { return slices.Equal(kernel[seed], node[seed]) })
		if len(job.Seeds) == 0 {
			break
		}
	}
	for _, seed := range job.Seeds {
		k, n := append(kernel[seed], "the end"), append(node[seed], "the end")
		same := 0
		for k[same] == n[same] {
			same++
		}
		all = append(all, fmt.Sprintf("TERRELLA_SOCKET_SEED=%d:\n%s\nkernel | %s\nnode   | %s",
			seed, strings.Join(k[:same], "\n"), k[same], n[same]))
	}
	return all
}

// onNodes runs the sequences on simulated machines.
func (job socketJob) onNodes(t *testing.T) map[uint64][]string {
	results := make(map[uint64][]string)
	for seeds := range slices.Chunk(job.Seeds, 100) {
		sim.Config{Runs: 1, ExactTime: true}.Test(t, func(w *sim.World) {
			done := make(chan struct{})
			w.Node("node", func(context.Context, *sim.Node) error {
				defer close(done)
				inNewFolder(func() {
					for i, seed := range seeds {
						results[seed] = job.run(seed, i)
					}
				})
				return nil
			})
			<-done
		})
	}
	return results
}

// probeKernel finds out what the machine lets the test do.
func probeKernel(t *testing.T) socketJob {
	job := socketJob{Private: true, Tag: fmt.Sprintf("terrella-%d-", os.Getpid())}
	if _, err := job.onKernel(t); err != nil {
		t.Logf("no network namespace, so no calls that name ports: %v", err)
		job.Private = false
		return job
	}
	job.IPv6 = true
	if _, err := job.onKernel(t); err != nil {
		job.IPv6 = false
	}
	return job
}

// onKernel runs the job in a process and an empty directory of its own.
func (job socketJob) onKernel(t *testing.T) (results map[uint64][]string, err error) {
	cmd := exec.CommandContext(t.Context(), must(os.Executable()), "-test.run=^TestSocketSequences$", "-test.timeout=1h")
	cmd.Dir = t.TempDir()
	cmd.Env = []string{socketJobVariable + "=" + string(must(json.Marshal(job))), "PATH=" + os.Getenv("PATH")}
	if job.Private {
		cmd.SysProcAttr = &syscall.SysProcAttr{
			Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
			UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
			GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
		}
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("on the kernel: %w\n%s", err, out)
	}
	err = json.Unmarshal(must(os.ReadFile(filepath.Join(cmd.Dir, "results"))), &results)
	return results, err
}

func serveSocketJob(t *testing.T, text string) {
	var job socketJob
	check(json.Unmarshal([]byte(text), &job))
	if job.Private {
		fd, loopback := must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)), must(unix.NewIfreq("lo"))
		loopback.SetUint16(unix.IFF_UP)
		check(unix.IoctlIfreq(fd, unix.SIOCSIFFLAGS, loopback))
	}
	if job.IPv6 {
		fd := must(unix.Socket(unix.AF_INET6, unix.SOCK_DGRAM, 0))
		check(unix.Bind(fd, &unix.SockaddrInet6{Addr: [16]byte{15: 1}}))
		check(unix.Close(fd))
	}
	results := make(map[uint64][]string)
	for i, seed := range job.Seeds {
		results[seed] = job.run(seed, i)
	}
	if err := os.WriteFile("results", must(json.Marshal(results)), 0o644); err != nil {
		t.Fatal(err)
	}
}
