package redis

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// A Brand is Redis or Valkey.
type Brand string

// The brands.
const (
	Redis  Brand = "Redis"
	Valkey Brand = "Valkey"
)

// find begins the recipe of an image. The installation may be of the other brand.
func (b Brand) find(s *stack.Service, tag string) (r *redis, err error) {
	if r, err = newRedis(s, tag); err != nil {
		return r, err
	}
	version, err := recipe.VersionOf(r.server, "--version")
	if err != nil {
		return r, err
	}
	have, other := Redis, Valkey
	if filepath.Base(r.server) == "valkey-server" {
		have, other = Valkey, Redis
	}
	if have == b {
		r.Compare(string(have), version, tag)
	} else {
		r.Note("the installed %s %s runs in the place of %s", have, version, b)
	}
	r.ProvideCommand("/usr/local/bin/"+strings.ToLower(string(other))+"-cli",
		"exec "+recipe.Quoted(strings.TrimSuffix(r.server, "server")+"cli")+` "$@"`+"\n")
	r.SetPath(filepath.Dir(r.server))
	r.brand = b
	return r, nil
}

// Official reads a service with the image redis or valkey/valkey.
func (b Brand) Official(s *stack.Service, tag string) *recipe.Recipe {
	r, err := b.find(s, tag)
	if err != nil {
		return r.Fail(err)
	}
	r.Dir = cmp.Or(r.Dir, "/data")
	args, serves := r.Arguments("redis-server", "valkey-server")
	if !serves && slices.Contains([]string{"redis-sentinel", "valkey-sentinel"}, filepath.Base(r.Command[0])) {
		args = append(r.Command[1:], "--sentinel") // it is the same program
		if text, ok := r.Read(args[0]); ok {
			r.Add(stack.File{Path: r.Absolute(args[0]), Mode: 0o644, Data: []byte(text)}) // which root may rewrite
		}
	} else if !serves {
		return r.Done()
	}
	if r.take(args); b == Valkey {
		r.args = append(r.args, strings.Fields(r.Getenv("VALKEY_EXTRA_FLAGS"))...)
	} else if r.Getenv("REDIS_PASSWORD") != "" && r.setting("requirepass") == "" {
		r.Note("the server needs no password: this image does not read REDIS_PASSWORD")
	}
	// Until Redis 6.2, any argument turned the default snapshots off.
	if _, chosen := r.lookUp("save"); !chosen && len(args) > 0 && recipe.Before(tag, 6, 2) {
		r.args = append(r.args, "--save", "")
		r.Note("as in the image, a server before version 6.2 that has settings saves no snapshots; --save turns them on")
	}
	return r.finish()
}

// Bitnami reads a service with the image bitnami/redis or bitnami/valkey.
func (b Brand) Bitnami(s *stack.Service, tag string) *recipe.Recipe {
	r, err := b.find(s, tag)
	if err != nil {
		return r.Fail(err)
	}
	name, prefix := strings.ToLower(string(b)), strings.ToUpper(string(b))+"_"
	direct := slices.ContainsFunc(s.Command, func(word string) bool { return strings.Contains(word, name+"-server") })
	args, serves := r.Arguments(name+"-server", "run.sh")
	if !serves {
		return r.Done()
	}
	if r.take(args); direct {
		r.Mention(prefix) // the image's own command gives them to the server
		return r.finish()
	}
	base, own := "/opt/bitnami/"+name, r.args
	r.args = []string{"--dir", cmp.Or(r.Variable(prefix+"DATA_DIR"), "/bitnami/"+name+"/data")}
	for _, at := range []string{base + "/etc/" + name + ".conf", base + "/mounted-etc/" + name + ".conf"} {
		if r.Has(at) {
			r.conf = at
		}
	}
	password := r.Variable(prefix + "PASSWORD")
	if password == "" && !recipe.Yes(r.Variable("ALLOW_EMPTY_PASSWORD")) {
		r.Problem("environment", "the image does not start without %sPASSWORD or ALLOW_EMPTY_PASSWORD=yes", prefix)
	}
	if r.conf == "" {
		r.set("requirepass", password)
		r.bitnamiSettings(prefix)
		overrides := cmp.Or(r.Getenv(prefix+"OVERRIDES_FILE"), base+"/mounted-etc/overrides.conf")
		if r.Has(overrides) {
			r.set("include", overrides)
		}
	}
	r.args = slices.Concat(r.args, r.Flags(prefix+"EXTRA_FLAGS"), own)
	r.Refuse(prefix+"TLS_ENABLED", prefix+"SENTINEL_HOST")
	r.Mention(prefix)
	return r.finish()
}

func (r *redis) bitnamiSettings(prefix string) {
	get := func(name string) string { return r.Variable(prefix + name) }
	r.set("port", get("PORT_NUMBER"))
	r.set("appendonly", cmp.Or(get("AOF_ENABLED"), "yes"))
	r.args = append(r.args, "--save", strings.ReplaceAll(get("RDB_POLICY"), "#", " "))
	get("RDB_POLICY_DISABLED") // the image saves no snapshots unless it has a policy
	r.set("aclfile", get("ACLFILE"))
	r.set("io-threads", get("IO_THREADS"))
	r.set("io-threads-do-reads", get("IO_THREADS_DO_READS"))
	r.set("replica-announce-ip", get("REPLICA_IP"))
	r.set("replica-announce-port", get("REPLICA_PORT"))
	if remote := get("ALLOW_REMOTE_CONNECTIONS"); remote != "" && !recipe.Yes(remote) {
		r.set("bind", "127.0.0.1")
	}
	for _, command := range strings.Fields(strings.ReplaceAll(get("DISABLE_COMMANDS"), ",", " ")) {
		r.args = append(r.args, "--rename-command", command, "")
	}
	if mode := get("REPLICATION_MODE"); mode == "slave" || mode == "replica" {
		r.args = append(r.args, "--replicaof", cmp.Or(get("MASTER_HOST"), get("PRIMARY_HOST")),
			cmp.Or(get("MASTER_PORT_NUMBER"), get("PRIMARY_PORT_NUMBER"), "6379"))
		r.set("masterauth", cmp.Or(get("MASTER_PASSWORD"), get("PRIMARY_PASSWORD")))
	}
}

// take takes the arguments of the server.
func (r *redis) take(args []string) {
	if r.args = args; len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		r.conf, r.args = args[0], args[1:]
		if _, ok := r.Read(r.conf); !ok {
			r.Problem("command", "its command names the settings %s, and the service has no such file", r.conf)
			r.conf = ""
		}
	}
}

// finish completes the recipe of an image.
func (r *redis) finish() *recipe.Recipe {
	rule, chosen := r.lookUp("save")
	if (rule != "" || !chosen) && r.setting(stopWrites) == "" && !slices.Contains(r.args, "--sentinel") {
		r.Note("unlike the image, the server takes writes after a failed snapshot; --%s yes makes it refuse them", stopWrites)
	}
	r.Done()
	r.Log = r.imageLog()
	log := r.serve()
	r.Dirs = append(r.Dirs, r.Absolute(log.directory()))
	r.Repair = func(ctx context.Context, n *sim.Node) bool { return ctx.Err() == nil && r.repairLog(ctx, n, log) }
	return r.Recipe
}
