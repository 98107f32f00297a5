package processes

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"time"
)

// Unserved returns for how long the threads of a process could have run and had no processor, or 0
// if that is not known, as on other systems than Linux.
func Unserved(pid int) time.Duration {
	var all time.Duration
	threads, _ := filepath.Glob("/proc/" + strconv.Itoa(pid) + "/task/*/schedstat")
	for _, name := range threads {
		data, _ := os.ReadFile(name)
		if fields := bytes.Fields(data); len(fields) > 1 {
			ns, _ := strconv.ParseInt(string(fields[1]), 10, 64)
			all += time.Duration(ns)
		}
	}
	return all
}
