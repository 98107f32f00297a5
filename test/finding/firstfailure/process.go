package firstfailure

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/test/measure"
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
	own, waited, _ := measure.CPUOf(pid)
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
