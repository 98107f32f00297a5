// Package redis starts the installed Redis or Valkey, for services.Redis and for the images of compose files.
package redis

import (
	"bufio"
	"context"
	"io"
	"io/fs"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// New returns the server of services.Redis.
func New() server.Kind { return new(kind) }

type kind struct {
	recipe.Runner
	conf configuration
}

// dataDir is where a server without an image has its files.
const dataDir = "/var/lib/redis"

func (k *kind) Takes() (string, []string) {
	return "Redis", []string{"Setting", "AppendOnly", "ReplicaOf", "Standbys", "Platform"}
}

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	r, err := newRedis(new(stack.Service), "")
	if err != nil {
		return nil, err
	}
	err = s.Options.Refuse("dir", "daemonize", "replicaof", "slaveof", "appendfilename", "appenddirname")
	if err != nil {
		return nil, err
	}
	r.args = []string{"--dir", dataDir, "--repl-diskless-sync-delay", "0"}
	for _, set := range s.Options.Settings {
		r.args = append(r.args, "--"+set.Name, set.Value)
	}
	log := r.serve()
	r.Add(stack.File{Path: log.directory(), Mode: fs.ModeDir | 0o755})
	r.Repair = func(ctx context.Context, n *sim.Node) bool { return r.repairLog(ctx, n, log) }
	r.Env, r.BeforeStart = []string{recipe.PlainPath}, k.beforeStart
	k.Recipe = r.Recipe
	return k.Runner.Prepare(s)
}

func (k *kind) URL(s *server.Instance) string {
	u := url.URL{Scheme: "redis", Host: s.Addr()}
	if password := s.Options.Value("requirepass", ""); password != "" {
		u.User = url.UserPassword("", password)
	}
	return u.String()
}

// Answers asks more than it does of an image: the server must have loaded its data, and a replica that of its primary.
func (k *kind) Answers(ctx context.Context, s *server.Instance) bool {
	info := k.ask(ctx, s, "INFO")
	return strings.Contains(info, "\nloading:0") && (!s.Follows() || strings.Contains(info, "\nmaster_link_status:up"))
}

func (k *kind) Lead(ctx context.Context, s *server.Instance) bool {
	return k.ask(ctx, s, "REPLICAOF", "NO", "ONE") == "+OK" && k.ask(ctx, s, "CONFIG", "REWRITE") == "+OK" &&
		recipe.SyncDirectoryOf(confFile) == nil
}

// ask sends the server of this node a command. It returns the text of the answer, and "" if there is none.
func (k *kind) ask(ctx context.Context, s *server.Instance, command ...string) string {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", k.Port(s)))
	if err != nil {
		return ""
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Second))
	return exchange(conn, s.Options.Value("requirepass", ""), command)
}

// exchange sends a command on a new connection, and returns what ask does. The password may be "".
func exchange(conn net.Conn, password string, command []string) (answer string) {
	commands := [][]string{command}
	if password != "" {
		commands = [][]string{{"AUTH", password}, command}
	}
	in := bufio.NewReader(conn)
	for _, words := range commands {
		conn.Write(appendCommand(nil, words)) // if this fails, so does the reading
		line, _ := in.ReadString('\n')
		answer = strings.TrimSpace(line)
	}
	if size, err := strconv.ParseInt(strings.TrimPrefix(answer, "$"), 10, 64); err == nil {
		text, _ := io.ReadAll(io.LimitReader(in, size))
		return string(text)
	}
	return answer
}
