//go:build linux

package machine

// This file has what real programs read about the whole machine in /proc and /sys. That is a host which was set up
// for servers, as a container without limits sees it.

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/base/users"
	"github.com/terrella-go/terrella/internal/world/machine/process"
)

// A reader is a real process that opens a file.
type reader struct {
	*Machine
	p *process.Process
}

// hostFiles has a function for each file that returns its text.
type hostFiles map[string]func(reader) string

// addFixed adds files to a directory whose texts never change. A text gets a line break if it has none.
func (files hostFiles) addFixed(dir string, texts map[string]string) {
	for name, text := range texts {
		if !strings.HasSuffix(text, "\n") {
			text += "\n"
		}
		files[dir+name] = func(reader) string { return text }
	}
}

// The kernel's parameters. Where servers' manuals ask for another value than Linux's default, that is the value, since
// users can't set it for a node. Those that a world simulates agree with it.
var parameters = map[string]string{
	"vm/max_map_count": "1048576", "vm/overcommit_memory": "1", "vm/overcommit_ratio": "50", "vm/swappiness": "1",
	"vm/zone_reclaim_mode": "0", "vm/nr_hugepages": "0", "vm/nr_overcommit_hugepages": "0", "vm/panic_on_oom": "0",
	"vm/mmap_min_addr": "65536", "vm/min_free_kbytes": "67584", "vm/vfs_cache_pressure": "100",
	"vm/dirty_ratio": "20", "vm/dirty_background_ratio": "10", "vm/dirty_bytes": "0", "vm/dirty_background_bytes": "0",
	"vm/dirty_expire_centisecs": "3000", "vm/dirty_writeback_centisecs": "500",

	"fs/file-max": "9223372036854775807", "fs/file-nr": "1024\t0\t9223372036854775807",
	"fs/nr_open": strconv.Itoa(process.MostDescriptors), "fs/aio-max-nr": "1048576", "fs/aio-nr": "0",
	"fs/pipe-max-size": "1048576", "fs/suid_dumpable": "0", "fs/epoll/max_user_watches": "1048576",
	"fs/inotify/max_user_watches": "1048576", "fs/inotify/max_user_instances": "8192",
	"fs/inotify/max_queued_events": "16384", "fs/protected_hardlinks": "0", "fs/protected_symlinks": "0",

	"kernel/ostype": "Linux", "kernel/osrelease": KernelRelease, "kernel/version": "#1 SMP",
	"kernel/domainname": "(none)", "kernel/pid_max": "4194304", "kernel/threads-max": "4194304",
	"kernel/ngroups_max": "65536", "kernel/cap_last_cap": strconv.Itoa(users.Last),
	"kernel/overflowuid": "65534", "kernel/overflowgid": "65534", "kernel/core_pattern": "core",
	"kernel/core_uses_pid": "0", "kernel/randomize_va_space": "0", "kernel/numa_balancing": "0",
	"kernel/task_delayacct": "0", "kernel/perf_event_paranoid": "2", "kernel/io_uring_disabled": "2",
	"kernel/shmmax": "18446744073692774399", "kernel/shmall": "18446744073692774399", "kernel/shmmni": "4096",
	"kernel/sem": "32000\t1024000000\t500\t32000", "kernel/random/entropy_avail": "256", "kernel/random/poolsize": "256",

	"net/core/somaxconn": "4096", "net/core/netdev_max_backlog": "1000",
	"net/core/rmem_default": "212992", "net/core/wmem_default": "212992",
	"net/core/rmem_max": "4194304", "net/core/wmem_max": "4194304",
	"net/ipv4/ip_local_port_range": "32768\t60999", "net/ipv4/ip_unprivileged_port_start": "0",
	"net/ipv4/ip_forward": "0", "net/ipv4/ip_nonlocal_bind": "0", "net/ipv4/ip_default_ttl": "64",
	"net/ipv4/tcp_keepalive_time": "7200", "net/ipv4/tcp_keepalive_intvl": "75", "net/ipv4/tcp_keepalive_probes": "9",
	"net/ipv4/tcp_syn_retries": "6", "net/ipv4/tcp_retries2": "15", "net/ipv4/tcp_fin_timeout": "60",
	"net/ipv4/tcp_max_syn_backlog": "4096", "net/ipv4/tcp_syncookies": "1", "net/ipv4/tcp_fastopen": "0",
	"net/ipv4/tcp_rmem": "4096\t131072\t6291456", "net/ipv4/tcp_wmem": "4096\t16384\t4194304",
	"net/ipv4/tcp_tw_reuse": "2", "net/ipv6/bindv6only": "0", "net/ipv6/conf/all/disable_ipv6": "0",
	"net/ipv6/conf/default/disable_ipv6": "0", "net/ipv6/conf/lo/disable_ipv6": "0",
	"net/ipv6/conf/eth0/disable_ipv6": "0",
}

var ofHost = newHostFiles()

func newHostFiles() hostFiles {
	files := hostFiles{
		"proc/sys/kernel/hostname":       func(r reader) string { return r.Name + "\n" },
		"proc/sys/kernel/random/boot_id": func(r reader) string { return r.bootID() + "\n" },
		"proc/sys/kernel/random/uuid":    func(reader) string { return uuid(rand.Uint64(), rand.Uint64()) + "\n" },
		"proc/uptime":                    func(r reader) string { return uptimeText(r.p.Now(process.ClockBoot)) },
		"proc/cpuinfo":                   reader.processorsText,
		"proc/stat":                      reader.statisticsText,
		"proc/mounts":                    func(reader) string { return mountsText() },
	}
	files.addFixed("proc/sys/", parameters)
	files.addFixed("proc/", map[string]string{
		"loadavg": load, "meminfo": memoryText(), "cmdline": "root=/dev/sda1",
		"version":     "Linux version " + KernelRelease + " #1 SMP",
		"filesystems": "nodev\tsysfs\nnodev\ttmpfs\nnodev\tproc\nnodev\tcgroup2\n\text4",
		"swaps":       "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority",
		"partitions":  "major minor  #blocks  name\n",
		"diskstats":   "   8       1 sda1" + strings.Repeat(" 0", 17),
		"vmstat":      "nr_free_pages 1048576\npgpgin 0\npgpgout 0\npswpin 0\npswpout 0\npgfault 0\npgmajfault 0",
		"cgroups": "#subsys_name\thierarchy\tnum_cgroups\tenabled\n" +
			"cpuset\t0\t1\t1\ncpu\t0\t1\t1\ncpuacct\t0\t1\t1\nblkio\t0\t1\t1\nmemory\t0\t1\t1\npids\t0\t1\t1",
	})
	files.addFixed("sys/fs/cgroup/", map[string]string{
		"cgroup.controllers": "cpuset cpu io memory pids", "cgroup.subtree_control": "", "cgroup.type": "domain",
		"cpu.max": "max 100000", "cpu.weight": "100", "pids.max": "max", "io.max": "", "io.stat": "",
		"cpu.stat":    "usage_usec 0\nuser_usec 0\nsystem_usec 0\nnr_periods 0\nnr_throttled 0\nthrottled_usec 0",
		"cpuset.cpus": "", "cpuset.cpus.effective": allProcessors, "cpuset.mems": "", "cpuset.mems.effective": "0",
		"memory.max": "max", "memory.high": "max", "memory.low": "0", "memory.min": "0", "memory.swap.max": "max",
		"memory.current": "4194304", "memory.peak": "4194304", "memory.swap.current": "0",
		"memory.stat":   "anon 4194304\nfile 0\nkernel 0\nshmem 0\ninactive_file 0\nactive_file 0",
		"memory.events": "low 0\nhigh 0\nmax 0\noom 0\noom_kill 0",
	})
	files.addFixed("sys/kernel/mm/transparent_hugepage/", map[string]string{
		"enabled": "always madvise [never]", "defrag": "always defer defer+madvise madvise [never]",
		"shmem_enabled": "always within_size advise [never] deny force", "hpage_pmd_size": "2097152",
		"khugepaged/defrag": "0", "khugepaged/max_ptes_none": "0",
	})
	files.addFixed("sys/devices/system/", map[string]string{
		"cpu/online": allProcessors, "cpu/possible": allProcessors, "cpu/present": allProcessors, "cpu/offline": "",
		"cpu/kernel_max": strconv.Itoa(Processors - 1), "clocksource/clocksource0/current_clocksource": "tsc",
	})
	for i := range Processors {
		number, alone, all := strconv.Itoa(i), fmt.Sprintf("%x", 1<<i), fmt.Sprintf("%x", 1<<Processors-1)
		files.addFixed("sys/devices/system/cpu/cpu"+number+"/topology/", map[string]string{
			"core_id": number, "physical_package_id": "0", "thread_siblings": alone, "thread_siblings_list": number,
			"core_siblings": all, "core_siblings_list": allProcessors,
		})
	}
	networkFiles(files)
	return files
}

func memoryText() string {
	text := memory
	add := func(value int, unit, fields string) {
		for field := range strings.FieldsSeq(fields) {
			text += fmt.Sprintf("%-16s%8d%s\n", field+":", value, unit)
		}
	}
	add(0, " kB", "Buffers Cached SwapCached Active Inactive Active(anon) Inactive(anon) Active(file) Inactive(file) "+
		"Unevictable Mlocked SwapTotal SwapFree Dirty Writeback AnonPages Mapped Shmem Slab SReclaimable SUnreclaim "+
		"KernelStack PageTables")
	add(4194304, " kB", "CommitLimit")
	add(0, " kB", "Committed_AS AnonHugePages")
	add(0, "", "HugePages_Total HugePages_Free HugePages_Rsvd HugePages_Surp")
	add(2048, " kB", "Hugepagesize")
	return text
}

func (r reader) processorsText() (text string) {
	model := r.p.Program.Processor()
	for i := range Processors {
		text += fmt.Sprintf("processor\t: %d\n%sphysical id\t: 0\nsiblings\t: %d\n"+
			"core id\t\t: %[1]d\ncpu cores\t: %[3]d\n\n", i, model, Processors)
	}
	return text
}

func (r reader) statisticsText() string {
	text, booted := idle, r.p.Now(process.ClockRealtime)-r.p.Now(process.ClockBoot)
	for i := range Processors {
		text += fmt.Sprintf("cpu%d 0 0 0 0 0 0 0 0 0 0\n", i)
	}
	return text + fmt.Sprintf("intr 0\nctxt 0\nbtime %d\nprocesses 0\nprocs_running 1\nprocs_blocked 0\n",
		int64(booted.Seconds()))
}

// A mount is a file system that real programs see.
type mount struct {
	source, dir, kind, options string
	parent                     int
	magic                      int64
}

// mountTable has each mount after its parent. Their ids count from 1.
var mountTable = []mount{
	{"/dev/sda1", "/", "ext4", "rw,noatime", 1, 0xef53},
	{"proc", "/proc", "proc", "rw,nosuid,nodev,noexec", 1, 0x9fa0},
	{"tmpfs", "/dev", "tmpfs", "rw,nosuid", 1, 0x1021994},
	{"shm", "/dev/shm", "tmpfs", "rw,nosuid,nodev", 3, 0x1021994},
	{"sysfs", "/sys", "sysfs", "ro,nosuid,nodev,noexec", 1, 0x62656572},
	{"cgroup", "/sys/fs/cgroup", "cgroup2", "ro,nosuid,nodev,noexec", 5, 0x63677270},
}

// FileSystemType returns the number by which statfs tells a real program what file system has a clean name.
func FileSystemType(name string) (magic int64) {
	for _, m := range mountTable {
		if m.dir == "/" || strings.HasPrefix("/"+name+"/", m.dir+"/") {
			magic = m.magic
		}
	}
	return magic
}

func mountsText() (text string) {
	for _, m := range mountTable {
		text += fmt.Sprintf("%s %s %s %s 0 0\n", m.source, m.dir, m.kind, m.options)
	}
	return text
}

// mountInfoText returns /proc/self/mountinfo for a process that sees the disk as some device.
func mountInfoText(device uint64) (text string) {
	numbers := fmt.Sprintf("8:%d", device&0xff|device>>12&^0xff)
	for i, m := range mountTable {
		text += fmt.Sprintf("%d %d %s / %s %s - %s %s rw\n", i+1, m.parent, numbers, m.dir, m.options, m.kind, m.source)
		numbers = fmt.Sprintf("0:%d", 24+i)
	}
	return text
}
