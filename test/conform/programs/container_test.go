//go:build linux

package programs

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/build/images"
	"github.com/terrella-go/terrella/internal/build/images/imagetest"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
)

// outputOf returns the file that a node's program has written when it ends.
func outputOf(t *testing.T, file string, start func(*sim.World) *sim.Node) (text string) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		n := start(w)
		for i := 0; i < 60 && n.Running(); i++ {
			time.Sleep(time.Second)
		}
		got, _ := disk.ReadFile(n.Disk(), file) // a missing file differs too
		text = string(got)
	})
	return text
}

// needRoot skips a test unless the real kernel can be asked with the capabilities of a container.
func needRoot(t *testing.T) {
	status, _ := os.ReadFile("/proc/self/status") // else it has none
	_, rest, _ := strings.Cut(string(status), "CapEff:\t")
	set, _ := strconv.ParseUint(rest[:min(len(rest), 16)], 16, 64)
	if users.Root.Effective&^users.Set(set) != 0 {
		t.Skip("the real kernel can only be asked by root, with the capabilities of a container")
	}
	const noSetuid, noDevices = 2, 4
	dir, s := t.TempDir(), syscall.Statfs_t{}
	if syscall.Statfs(dir, &s) != nil || s.Flags&(noSetuid|noDevices) != 0 ||
		syscall.Setxattr(dir, "user.a", nil, 0) != nil ||
		syscall.Mknod(filepath.Join(dir, "null"), syscall.S_IFCHR, 1<<8|3) != nil {
		t.Skip("the temporary directory can't have devices, capabilities or attributes")
	}
}

func TestCapabilitiesAreThoseOfLinux(t *testing.T) {
	needRoot(t)
	const image = "terrella.test/privileges"
	program := compile(t, "apart/privileges")
	want := onMachine(t, program)
	imagetest.Install(t, image, images.Config{Cmd: []string{"privileges", "/data"}, Volumes: []string{"/data"}},
		imagetest.Programs(t, program)...)
	got := outputOf(t, "data/output", func(w *sim.World) *sim.Node { return services.Image(w, "node", image).Node })
	if d := difference(want, got); d != "" {
		t.Errorf("a node answers differently:\n%s", d)
	}
}

// The forms of these answers were compared with those in a container of Podman.
func TestWhatScriptsAskOfTheirHost(t *testing.T) {
	for tool, commands := range map[string][][2]string{
		"ip": {
			{"ip -4 -o address show dev eth0", "inet 10.0.0.1/8 brd 10.255.255.255 scope global eth0"},
			{"ip route", "default via 10.255.255.254 dev eth0"},
			{"ip route", "10.0.0.0/8 dev eth0 proto kernel scope link src 10.0.0.1"},
			{"ip route get 10.0.0.9", "10.0.0.9 dev eth0 src 10.0.0.1 uid 1000"},
			{"ip link show eth0", "state UP"},
			{"ip link show eth9", "does not exist"},
			{"ip link set lo down", "Operation not permitted"},
		},
		"ifconfig": {{"ifconfig eth0", "inet 10.0.0.1  netmask 255.0.0.0  broadcast 10.255.255.255"}},
		"grep": {
			{"grep -c -e '^flags.* sse2 ' -e '^Features.* asimd' /proc/cpuinfo", "\n4\n"},
			{"grep eth0 /proc/self/net/route", "eth0\t00000000\tFEFFFF0A\t0003"},
			{"grep . /proc/sys/vm/max_map_count", "1048576"},
			{"grep . /sys/fs/cgroup/memory.max /sys/class/net/eth0/mtu", "max:max\n/sys/class/net/eth0/mtu:1500"},
			{"grep . /sys/kernel/mm/transparent_hugepage/enabled", "[never]"},
			{"trap '' USR1; grep SigIgn /proc/self/status", "0000000000000200"},
			{"ulimit -n 200000; grep files /proc/self/limits", "200000               200000"},
		},
	} {
		t.Run(tool, func(t *testing.T) {
			imagetest.Programs(t, tool) // skips if it is missing
			script := "PATH=$PATH:/usr/sbin:/sbin; exec >/tmp/output 2>&1"
			for _, c := range commands {
				script += "; echo ==; " + c[0]
			}
			start := func(w *sim.World) *sim.Node { return w.Exec("a", "sh", "-c", script+"; true") }
			out := outputOf(t, "tmp/output", start)
			answers := strings.Split(out, "==")[1:]
			for i, c := range commands {
				if i >= len(answers) || !strings.Contains(answers[i], c[1]) {
					t.Errorf("%s: want %q in:\n%s", c[0], c[1], out)
				}
			}
		})
	}
}
