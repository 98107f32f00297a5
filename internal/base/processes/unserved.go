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
func Unserved(pid int) time.Duration { return schedstat(pid, 1) }

// Served returns for how long the threads of a process have run, or 0 if that is not known.
func Served(pid int) time.Duration { return schedstat(pid, 0) }

// schedstat adds up one field of the scheduler's statistics for all threads of a process.
func schedstat(pid, field int) time.Duration {
	var all time.Duration
	threads, _ := filepath.Glob("/proc/" + strconv.Itoa(pid) + "/task/*/schedstat")
	for _, name := range threads {
		data, _ := os.ReadFile(name)
		if fields := bytes.Fields(data); len(fields) > field {
			ns, _ := strconv.ParseInt(string(fields[field]), 10, 64)
			all += time.Duration(ns)
		}
	}
	return all
}
