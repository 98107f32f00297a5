package redis

// A server that replicates has a configuration file, in which CONFIG REWRITE keeps its role. That is how the failovers
// of Sentinel last. A single server has none, since reading it would change the worlds of saved failures.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/kernel/turn"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

const confFile = dataDir + "/redis.conf"

// A configuration says whether a server has that file.
type configuration struct {
	mu     turn.Lock
	wanted bool
	has    bool // the present process
	again  bool // that is ending, so that the next one gets the file
}

func (c *configuration) locked(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// beforeStart gives the file to a server that replicates.
func (k *kind) beforeStart(s *server.Instance, command []string) ([]string, error) {
	var has bool
	k.conf.locked(func() {
		k.conf.wanted = k.conf.wanted || s.Options.Primary != nil
		k.conf.has, has = k.conf.wanted, k.conf.wanted
	})
	if !has {
		return command, nil
	}
	command = slices.Insert(slices.Clone(command), 1, confFile)
	if _, err := os.Stat(confFile); !errors.Is(err, fs.ErrNotExist) && !s.IsBeingPromoted() {
		return command, err
	}
	primary := cmp.Or(s.Options.Primary, s)
	password := s.Options.Value("masterauth", primary.Options.Value("requirepass", ""))
	text := fmt.Sprintf("masterauth %s\n", quoted(password))
	if s.Follows() {
		text += fmt.Sprintf("replicaof %s %s\n", quoted(primary.Name), primary.Kind.Port(primary))
	}
	return command, recipe.WriteDurably(confFile, text)
}

// quoted returns a value as redis.conf has it.
func quoted(value string) string {
	var b strings.Builder
	for _, c := range []byte(value) {
		if c < ' ' || c > '~' || c == '"' || c == '\\' {
			fmt.Fprintf(&b, `\x%02x`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return `"` + b.String() + `"`
}

// Followed implements [server.Followed]. A server reads its file only when it starts, so it starts again if it has
// neither keys nor clients yet.
func (k *kind) Followed(ctx context.Context, s *server.Instance) {
	var has bool
	k.conf.locked(func() { k.conf.wanted, has = true, k.conf.has })
	if has {
		return
	}
	r := k.Recipe.Replication.(replication)
	info := r.info(ctx, s)
	for name := range info {
		if strings.HasPrefix(name, "db") {
			return
		}
	}
	if info["connected_clients"] == "1" {
		k.conf.locked(func() { k.conf.again = true })
		r.ask(ctx, s, "SHUTDOWN", "NOSAVE")
		s.AwaitListening(ctx)
	}
}

// Serve starts the server again after Followed has ended it.
func (k *kind) Serve(ctx context.Context, s *server.Instance, n *sim.Node) error {
	for {
		var again bool
		err := k.Runner.Serve(ctx, s, n)
		k.conf.locked(func() { again, k.conf.again = k.conf.again, false })
		if !again || err != nil || ctx.Err() != nil {
			return err
		}
	}
}
