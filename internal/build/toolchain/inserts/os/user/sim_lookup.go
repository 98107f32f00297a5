//go:build ignore && (cgo || darwin) && !osusergo && unix && !android

package user

import (
	"os"
	"strconv"
	"strings"
)

// A program on a simulated machine finds its users and groups in the files of that machine, not by
// functions written in C.

// simEntry returns the line of a file such as /etc/passwd whose field i is value.
func simEntry(file string, i int, value string) ([]string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for _, line := range strings.Split(string(data), "\n") {
		fields := strings.Split(line, ":")
		if len(fields) > 2 && fields[i] == value {
			return fields, nil
		}
	}
	return nil, nil
}

func simUser(i int, value string, unknown error) (*User, error) {
	f, err := simEntry("/etc/passwd", i, value)
	if err != nil {
		return nil, err
	}
	if len(f) < 6 {
		return nil, unknown
	}
	name, _, _ := strings.Cut(f[4], ",")
	return &User{Username: f[0], Uid: f[2], Gid: f[3], Name: name, HomeDir: f[5]}, nil
}

func simUserID(uid string) (*User, error) {
	n, err := strconv.Atoi(uid)
	if err != nil {
		return nil, err
	}
	return simUser(2, uid, UnknownUserIdError(n))
}

func simGroup(i int, value string, unknown error) (*Group, error) {
	f, err := simEntry("/etc/group", i, value)
	if err != nil {
		return nil, err
	}
	if f == nil {
		return nil, unknown
	}
	return &Group{Name: f[0], Gid: f[2]}, nil
}
