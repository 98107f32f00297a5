package processes

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

func file(id int, name string) string { return filepath.Join("/proc", strconv.Itoa(id), name) }

// parentID returns the ID of a process's parent, 0 if there is none to be seen.
func parentID(id int) int {
	data, err := os.ReadFile(file(id, "stat"))
	if err != nil {
		return 0
	}
	// The program's name, in parentheses, may hold anything.
	fields := bytes.Fields(data[bytes.LastIndexByte(data, ')')+1:])
	if len(fields) < 2 {
		return 0
	}
	parent, _ := strconv.Atoi(string(fields[1]))
	return parent
}

func process(id int) (Process, bool) {
	data, err := os.ReadFile(file(id, "cmdline"))
	if err != nil || id == 0 {
		return Process{}, false
	}
	return Process{ID: id, Args: strings.Split(strings.TrimSuffix(string(data), "\x00"), "\x00")}, true
}

func parent(id int) (Process, bool) { return process(parentID(id)) }

func children(id int) []Process {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil
	}
	var list []Process
	for _, e := range entries {
		child, err := strconv.Atoi(e.Name())
		if err != nil || parentID(child) != id {
			continue
		}
		if p, ok := process(child); ok {
			list = append(list, p)
		}
	}
	return list
}

func withVariable(variable string) (ids []int) {
	entries, _ := os.ReadDir("/proc")
	for _, e := range entries {
		if id, err := strconv.Atoi(e.Name()); err == nil && slices.Contains(environ(id), variable) {
			ids = append(ids, id)
		}
	}
	return ids
}

func session(id int) (int, bool) {
	session, _, errno := syscall.RawSyscall(syscall.SYS_GETSID, uintptr(id), 0, 0)
	return int(session), errno == 0
}

func programs() []string {
	links, _ := filepath.Glob("/proc/[0-9]*/exe")
	var list []string
	for _, link := range links {
		if program, err := os.Readlink(link); err == nil {
			list = append(list, program)
		}
	}
	return list
}

func dir(id int) (string, error) { return os.Readlink(file(id, "cwd")) }

func environ(id int) []string {
	data, err := os.ReadFile(file(id, "environ"))
	if err != nil || len(data) == 0 {
		return nil
	}
	return strings.Split(strings.TrimSuffix(string(data), "\x00"), "\x00")
}

func stderr(id int) (*os.File, error) {
	return os.OpenFile(file(id, "fd/2"), os.O_WRONLY|os.O_APPEND, 0)
}
