package mariadb

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// The installed server says in these two lines that it is ready.
var (
	readyLine   = regexp.MustCompile(`(?:mariadbd|mysqld): ready for connections\.$`)
	versionLine = regexp.MustCompile(`^Version: '.*'  socket: '(.*)'  port: ([0-9]+)`)
)

// imageLog has the installed server say that it is ready in the words of an image. The entry script first runs a
// temporary server, which says so too.
func (d Dialect) imageLog(bitnami bool, tag, installed string) *image.Log {
	program, edition, oneLine := "mysqld", "mariadb.org binary distribution", d == MySQL && !recipe.Before(tag, 8)
	switch {
	case bitnami && d == MySQL:
		program, edition = "/opt/bitnami/mysql/bin/mysqld", "Source distribution"
	case bitnami:
		program, edition = "/opt/bitnami/mariadb/sbin/mysqld", "Source distribution"
	case oneLine:
		program, edition = "/usr/sbin/mysqld", "MySQL Community Server - GPL."
	case d == MySQL:
		edition = "MySQL Community Server (GPL)"
	case !recipe.Before(tag, 10, 6):
		program = "mariadbd"
	}
	version := cmp.Or(recipe.TagVersion.FindString(tag), installed)
	ready := func(socket, port string) []string {
		lines := []string{
			program + ": ready for connections.",
			fmt.Sprintf("Version: '%s'  socket: '%s'  port: %s  %s", version, socket, port, edition),
		}
		if !oneLine {
			return lines
		}
		plugin := "X Plugin ready for connections. Bind-address: '::' port: 33060"
		if port == "0" {
			plugin = "X Plugin ready for connections. Socket: /var/run/mysqld/mysqlx.sock"
		}
		return []string{plugin, strings.Join(lines, " ")}
	}
	log := &image.Log{Reword: func(line string) []string {
		if m := versionLine.FindStringSubmatch(line); m != nil {
			return ready(m[1], m[2])
		} else if readyLine.MatchString(line) {
			return nil
		}
		return []string{line}
	}}
	if log.First = ready("/var/run/mysqld/mysqld.sock", "0"); bitnami {
		log.First = append(log.First, "** "+string(d)+" setup finished! **", "** Starting "+string(d)+" **")
	} else {
		log.First = append(log.First, "Temporary server started.", "Temporary server stopped",
			string(d)+" init process done. Ready for start up.")
	}
	return log
}
