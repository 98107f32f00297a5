package redis

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"strconv"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// replication is that of Redis, with the commands that Sentinel uses. It implements [server.Replication].
type replication struct{ port, password, primaryPassword string }

func (replication) Title() string { return "Redis" }
func (replication) Durable() bool { return false }

func (replication) Equip(_ *disk.Disk, o *server.Options) error {
	if o.Synchronous {
		return errors.New("the replication of Redis is asynchronous; use Standbys, and have clients call WAIT")
	}
	return nil
}

func (r replication) Arguments(_, primary *server.Instance, _ []string, _ *server.Options) ([]string, error) {
	args := []string{"--masterauth", cmp.Or(r.primaryPassword, r.password), "--repl-diskless-sync-delay", "0"}
	if primary != nil {
		args = append(args, "--replicaof", primary.Name, primary.Kind.Port(primary))
	}
	return args, nil
}

// ask sends a command from outside of the server's process. It returns "" if there is no answer.
func (r replication) ask(ctx context.Context, s *server.Instance, command ...string) string {
	conn, err := s.Dial(ctx, r.port)
	if err != nil {
		return ""
	}
	defer conn.Close()
	return exchange(conn, r.password, command)
}

// info returns what the command INFO says, by name.
func (r replication) info(ctx context.Context, s *server.Instance) map[string]string {
	return parseInfo(r.ask(ctx, s, "INFO"))
}

// Refusal looks for the error code READONLY at the beginning of a line.
func (replication) Refusal(response []byte) int {
	at := 0
	for line := range bytes.Lines(response) {
		if bytes.HasPrefix(line, []byte("-READONLY ")) {
			return at
		}
		at += len(line)
	}
	return -1
}

// Follow leaves the server's connections open. The platform decides what becomes of them.
func (r replication) Follow(ctx context.Context, s, primary *server.Instance) bool {
	info := r.info(ctx, s)
	if info["role"] != "" && info["master_host"] != primary.Name {
		r.ask(ctx, s, "REPLICAOF", primary.Name, r.port)
		return false
	}
	return info["master_link_status"] == "up" && info["loading"] == "0"
}

func (r replication) Position(ctx context.Context, s *server.Instance) (uint64, bool) {
	info := r.info(ctx, s)
	at, err := strconv.ParseUint(info["master_repl_offset"], 10, 64)
	return at, err == nil && info["loading"] == "0"
}

func (r replication) Lead(ctx context.Context, s *server.Instance) bool {
	return r.ask(ctx, s, "REPLICAOF", "NO", "ONE") == "+OK"
}

func (r replication) Drain(ctx context.Context, s *server.Instance) (uint64, bool) {
	const decade = "315360000000" // in milliseconds, so that no jump of the clock ends the pause
	if r.ask(ctx, s, "CLIENT", "PAUSE", decade, "WRITE") != "+OK" {
		return 0, false
	}
	return r.Position(ctx, s)
}

func (replication) Pause(context.Context, *server.Instance) bool { return false }

func (r replication) Resume(ctx context.Context, s *server.Instance) bool {
	return r.ask(ctx, s, "CLIENT", "UNPAUSE") != ""
}
