package users

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Lookup returns the credentials and the home directory of a container's user, as the OCI image specification has
// it. The user is written as "name", "999", "name:group" or "999:999", and "" is root. More are further groups.
// Passwd and group are the texts of the image's /etc/passwd and /etc/group.
func Lookup(user string, more []string, passwd, group string) (c *Credentials, home string, err error) {
	const idField, groupField, homeField, membersField = 2, 3, 5, 3
	name, groupName, _ := strings.Cut(user, ":")
	line, uid, ok := find(passwd, cmp.Or(name, "0"))
	if !ok {
		return nil, "", fmt.Errorf("its /etc/passwd has no user %q", name)
	}
	gid, _ := number(line[groupField])
	var groups []uint32
	for _, g := range lines(group) {
		id, valid := number(g[idField])
		if valid && groupName == "" && line[0] != "" && slices.Contains(strings.Split(g[membersField], ","), line[0]) {
			groups = append(groups, id)
		}
	}
	for i, name := range append([]string{groupName}, more...) {
		_, id, ok := find(group, name)
		switch {
		case name == "":
		case !ok:
			return nil, "", fmt.Errorf("its /etc/group has no group %q", name)
		case i == 0:
			gid = id
		default:
			groups = append(groups, id)
		}
	}
	return InContainer(uid, gid, groups), cmp.Or(line[homeField], "/"), nil
}

// fields are those of a line of /etc/passwd or /etc/group. Missing ones are empty.
type fields [7]string

func lines(text string) (all []fields) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			var f fields
			copy(f[:], strings.Split(line, ":"))
			all = append(all, f)
		}
	}
	return all
}

// find returns the line and the id of a name or a number. A number needs no line.
func find(text, name string) (line fields, id uint32, ok bool) {
	wanted, isNumber := number(name)
	for _, f := range lines(text) {
		if id, valid := number(f[2]); valid && (isNumber && id == wanted || !isNumber && f[0] == name) {
			return f, id, true
		}
	}
	return fields{}, wanted, isNumber
}

func number(text string) (uint32, bool) {
	n, err := strconv.ParseUint(text, 10, 31)
	if err != nil {
		return 0, false
	}
	return uint32(n), true
}
