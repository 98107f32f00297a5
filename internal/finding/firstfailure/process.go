package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

func canMeter() error {
	if _, err := os.Stat("/proc/thread-self/children"); err != nil {
		return fmt.Errorf("campaigns are measured through the /proc of Linux, so use -campaigns=0: %w", err)
	}
	return nil
}

// readProcess takes a snapshot. A process may end at any moment, so what can't be read stays zero.
// Parents are read before their children, so that no child counts twice.
func readProcess(pid int) process {
	dir := fmt.Sprint("/proc/", pid)
	executable, _ := os.Readlink(dir + "/exe")
	stat, _ := os.ReadFile(dir + "/stat")
	own, waited := parseStat(string(stat))
	var precise time.Duration // finer than the ticks of stat, but without the threads that have ended
	var children []int
	threads, _ := os.ReadDir(dir + "/task")
	for _, thread := range threads {
		schedstat, _ := os.ReadFile(filepath.Join(dir, "task", thread.Name(), "schedstat"))
		var ran time.Duration
		fmt.Sscan(string(schedstat), &ran)
		precise += ran
		list, _ := os.ReadFile(filepath.Join(dir, "task", thread.Name(), "children"))
		for field := range strings.FieldsSeq(string(list)) {
			child, err := strconv.Atoi(field)
			if err == nil && !slices.Contains(children, child) {
				children = append(children, child)
			}
		}
	}
	p := process{pid: pid, name: filepath.Base(executable), cpu: max(own, precise) + waited}
	for _, child := range children {
		p.children = append(p.children, readProcess(child))
	}
	return p
}

// parseStat returns the CPU time of a process, and of the children that it has waited for.
func parseStat(stat string) (own, waited time.Duration) {
	const utime, stime, cutime, cstime = 11, 12, 13, 14 // counted from after the name
	fields := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	if len(fields) <= cstime {
		return 0, 0
	}
	read := func(field int) time.Duration {
		ticks, _ := strconv.Atoi(fields[field])
		return time.Duration(ticks) * 10 * time.Millisecond
	}
	return read(utime) + read(stime), read(cutime) + read(cstime)
}
