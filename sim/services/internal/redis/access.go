package redis

// This file finds out from a server's settings whether its keys can be read, and how to log in for that.

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// storage returns how the server is read. It can't be opened for a server that a passing test has to name as unread.
func (r *redis) storage() control.Storage {
	port := cmp.Or(r.setting("port"), "6379")
	account, canRead := r.account()
	switch {
	case !canRead:
	case port == "0": // it speaks only TLS
	case slices.Contains(r.args, "--sentinel"): // it has no keys
	case r.setting("cluster-enabled") == "yes": // a generated key would be on another node in each run
	default:
		open := func(node any, _ bool) control.Store {
			return &store{
				node: node.(*sim.Node), port: port, account: account, queues: newQueues(), omitted: make(map[string]bool),
			}
		}
		// A Sentinel may promote this replica, and it then has the data of its primary.
		primary, _, _ := strings.Cut(cmp.Or(r.setting("replicaof"), r.setting("slaveof")), " ")
		if primary == "no" { // as in "replicaof no one"
			primary = ""
		}
		return control.Storage{Open: open, Server: primary}
	}
	return control.Storage{}
}

// ImageStorage returns how a real image is read, if it runs Redis, Valkey or KeyDB.
func ImageStorage(s *image.Startup) control.Storage {
	args, serves := recipe.ServerArguments(s, "redis-server", "valkey-server", "keydb-server")
	if !serves {
		return control.Storage{}
	}
	if s.HasOwnCommand && !slices.Contains(s.Ports, 6379) { // an image of Sentinel has the server's program too
		return control.Storage{}
	}
	r := &redis{Reader: recipe.NewReader(&stack.Service{Env: s.Env}, "")}
	addFile := func(name string) {
		if text, ok := s.ReadFile(name); ok {
			r.Add(stack.File{Path: name, Mode: 0o644, Data: []byte(text)})
		}
	}
	if len(args) > 0 {
		addFile(args[0])
	}
	r.take(args)
	addFile(r.setting("include"))
	// These are the variables of Redis Stack, of Valkey and of Bitnami. A password that the server lacks does no harm.
	r.args = slices.Concat(r.args, r.Flags("REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"))
	if r.setting("requirepass") == "" {
		r.set("requirepass", recipe.StartupVariable(s, "REDIS_PASSWORD", "VALKEY_PASSWORD"))
	}
	if r.Getenv("BITNAMI_APP_NAME") != "" {
		r.set("port", r.Variable("REDIS_PORT_NUMBER", "VALKEY_PORT_NUMBER"))
		r.set("aclfile", r.Variable("REDIS_ACLFILE", "VALKEY_ACLFILE"))
		r.set("replicaof", r.Variable("REDIS_MASTER_HOST", "VALKEY_PRIMARY_HOST"))
		if recipe.Yes(r.Variable("REDIS_TLS_ENABLED", "VALKEY_TLS_ENABLED")) || r.Variable("REDIS_NODES", "VALKEY_NODES") != "" {
			return control.Storage{}
		}
	}
	addFile(r.setting("aclfile"))
	return r.storage()
}

// An account is a user of the server. The default user has no name.
type account struct{ user, password string }

// login returns the commands that log in.
func (a account) login() [][]string {
	switch {
	case a.user != "":
		return [][]string{{"AUTH", a.user, a.password}}
	case a.password != "":
		return [][]string{{"AUTH", a.password}}
	}
	return nil
}

// account returns a user who may read all keys, if the settings have one with a password in plain text, or without any.
func (r *redis) account() (_ account, found bool) {
	users := r.users()
	if users["default"] == nil {
		return account{password: r.setting("requirepass")}, true
	}
	for _, name := range slices.Sorted(maps.Keys(users)) {
		if password, ok := readerPassword(users[name]); ok {
			return account{name, password}, true
		}
	}
	return account{}, false
}

// users returns the rules of each user that the settings, the arguments or the ACL file define.
func (r *redis) users() map[string][]string {
	var text string
	for _, name := range []string{r.conf, r.setting("aclfile")} {
		if name != "" {
			file, _ := r.Read(name) // the server says if it is missing
			text += file + "\n"
		}
	}
	for _, arg := range r.args {
		if name, ok := strings.CutPrefix(arg, "--"); ok {
			arg = "\n" + name
		}
		text += " " + arg
	}
	users := make(map[string][]string)
	for line := range strings.Lines(text) {
		if words := strings.Fields(line); len(words) > 2 && strings.EqualFold(words[0], "user") {
			users[words[1]] = words[2:]
		}
	}
	return users
}

// readerPassword returns the password that a user's rules give, and whether they let that user read everything.
func readerPassword(rules []string) (password string, ok bool) {
	var isOn, hasKeys, hasCommands, canLogIn bool
	for _, rule := range rules {
		switch rule = strings.Trim(rule, `"'`); {
		case rule == "on", rule == "off":
			isOn = rule == "on"
		case rule == "~*", rule == "allkeys", rule == "%R~*":
			hasKeys = true
		case rule == "+@all", rule == "allcommands":
			hasCommands = true
		case strings.HasPrefix(rule, "-@"), rule == "-info", rule == "-scan": // even -@dangerous forbids INFO
			hasCommands = false
		case rule == "nopass":
			canLogIn = true
		case strings.HasPrefix(rule, ">"):
			password, canLogIn = rule[1:], true
		}
	}
	return password, isOn && hasKeys && hasCommands && canLogIn
}
