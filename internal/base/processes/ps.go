//go:build unix

package processes

import (
	"errors"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// Commands that all unix systems have tell what Linux has in /proc, but for environments. They do
// not tell where an argument with spaces ends.

func psParent(id int) (Process, bool) {
	parent, ok := ps("ppid=", id)
	if !ok {
		return Process{}, false
	}
	pid, err := strconv.Atoi(parent)
	if err != nil || pid == 0 {
		return Process{}, false
	}
	args, ok := ps("args=", pid)
	return Process{ID: pid, Args: strings.Fields(args), Split: true}, ok
}

// ps returns one column for one process.
func ps(column string, id int) (string, bool) {
	out, err := exec.Command("ps", "-ww", "-o", column, "-p", strconv.Itoa(id)).Output()
	return strings.TrimSpace(string(out)), err == nil
}

// psPrograms returns whole command lines. Each begins with the program, as it was named.
func psPrograms() []string {
	out, _ := exec.Command("ps", "-A", "-ww", "-o", "args=").Output()
	return strings.Split(strings.TrimSpace(string(out)), "\n")
}

// psWithVariable relies on the flag by which the ps of macOS adds the environment to a command line.
func psWithVariable(variable string) (ids []int) {
	out, _ := exec.Command("ps", "-x", "-E", "-ww", "-o", "pid=,command=").Output()
	for line := range strings.Lines(string(out)) {
		words := strings.Fields(line)
		if !slices.Contains(words, variable) {
			continue
		}
		if id, err := strconv.Atoi(words[0]); err == nil {
			ids = append(ids, id)
		}
	}
	return ids
}

func psDir(id int) (string, error) {
	out, err := exec.Command("lsof", "-a", "-d", "cwd", "-Fn", "-p", strconv.Itoa(id)).Output()
	if err != nil {
		return "", err
	}
	for line := range strings.Lines(string(out)) {
		if name, ok := strings.CutPrefix(line, "n"); ok {
			return strings.TrimSuffix(name, "\n"), nil
		}
	}
	return "", errors.New("lsof does not tell")
}
