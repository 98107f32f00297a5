package redis

import (
	"context"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"

	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/kernel"
	"github.com/terrella-go/terrella/sim"
)

// An appendLog says where Redis logs its writes.
type appendLog struct {
	Dir          string // of all data
	Folder, Name string // the settings appenddirname and appendfilename
}

// directory returns that of the log. A disk must have it from the start: Redis would make it, and not sync that.
func (l appendLog) directory() string { return l.Dir + "/" + l.Folder }

// damage matches what redis-check-aof says of a file: its name since Redis 7, and how much of it is whole.
var damage = regexp.MustCompile(`AOF analyzed: (?:filename=([^,/]+), )?size=\d+, ok_up_to=(\d+),.* diff=[1-9]`)

// repairLog does what Redis tells an operator to do, and reports whether it did. A power failure can leave
// zeros in the part of the log that was not synced, and Redis does not start then. The repair cuts the log
// off there.
func (r *redis) repairLog(ctx context.Context, n *sim.Node, at appendLog) bool {
	log, dir := at.Dir+"/"+at.Name, at.directory()+"/"
	if _, err := os.Stat(log); err != nil {
		log = dir + at.Name + ".manifest"
	}
	cmd := exec.CommandContext(ctx, strings.TrimSuffix(r.server, "server")+"check-aof", log)
	cmd.Env = r.Environment(nil)
	said, _ := cmd.Output() // it fails if it finds damage
	found := damage.FindStringSubmatch(string(said))
	now, _ := kernel.Now()
	if hooks.OfDisk(n.Disk()).HarmTo(now.Group).Any() || found == nil {
		return false // a read that fails looks like damage too
	}
	if found[1] != "" && strings.HasPrefix(log, dir) {
		log = dir + found[1]
	}
	const format = "services: %s is damaged, and is cut off after %s bytes, as redis-check-aof --fix does"
	n.World().Logf(format, log, found[2])
	size, err := strconv.ParseInt(found[2], 10, 64)
	return err == nil && os.Truncate(log, size) == nil
}
