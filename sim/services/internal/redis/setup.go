package redis

import (
	"cmp"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// A redis writes a recipe. Its fields are what the images, and the server without one, differ in.
type redis struct {
	*recipe.Reader
	brand  Brand // of the image; "" without one
	server string
	conf   string   // the file that is the server's first argument; may be ""
	args   []string // the others
}

// newRedis finds the installation.
func newRedis(s *stack.Service, tag string) (r *redis, err error) {
	r = &redis{Reader: recipe.NewReader(s, tag)}
	r.server, err = installed.Redis()
	return r, err
}

// set adds a setting, unless its value is empty.
func (r *redis) set(name, value string) {
	if value != "" {
		r.args = append(r.args, "--"+name, value)
	}
}

var redisLine = regexp.MustCompile(`(?m)^[ \t]*([\w-]+)[ \t]+(?:"([^"\n]*)"|'([^'\n]*)'|(\S+))`)

// setting returns the first word of a setting, as the arguments and their files leave it.
func (r *redis) setting(name string) string {
	value, _ := r.lookUp(name)
	return value
}

// lookUp is like setting, and also tells an empty setting from one that is missing.
func (r *redis) lookUp(name string) (value string, found bool) {
	const mostFiles = 32
	files := 0
	var see func(key, word string)
	see = func(key, word string) {
		if strings.EqualFold(key, name) {
			value, found = word, true
		} else if strings.EqualFold(key, "include") && word != "" && files < mostFiles {
			files++
			text, _ := r.Read(word) // the server says if it is missing
			for _, m := range redisLine.FindAllStringSubmatch(text, -1) {
				see(m[1], m[2]+m[3]+m[4])
			}
		}
	}
	see("include", r.conf)
	for i, arg := range r.args {
		if key, ok := strings.CutPrefix(arg, "--"); !ok {
			continue
		} else if m := redisLine.FindStringSubmatch(key); m != nil { // one argument may have both
			see(m[1], m[2]+m[3]+m[4])
		} else if i+1 < len(r.args) {
			see(key, r.args[i+1])
		}
	}
	return value, found
}

// stopWrites is the setting by which Redis refuses writes while its last snapshot has failed. The images have it on, but
// here it is off unless a user asks for it. Redis times its next attempt by the wall clock, so if a snapshot fails while a
// storm has set the clock ahead, writes stay refused long after healing, and a correct program would fail its test.
const stopWrites = "stop-writes-on-bgsave-error"

// serve fills in how the server starts and answers, and returns where it logs its writes.
func (r *redis) serve() appendLog {
	r.Command = []string{r.server}
	if r.conf != "" {
		r.Command = append(r.Command, r.conf)
	}
	for _, name := range []string{"protected-mode", stopWrites} { // the images turn the first off too
		if r.setting(name) == "" {
			r.Command = append(r.Command, "--"+name, "no")
		}
	}
	r.Command = append(r.Command, r.args...)
	if r.setting("daemonize") == "yes" {
		r.Command = append(r.Command, "--daemonize", "no")
		r.Note("the server stays in the foreground, although it is told to be a daemon")
	}
	r.Port = cmp.Or(r.setting("port"), "6379")
	if slices.Contains(r.args, "--sentinel") {
		r.Port = cmp.Or(r.setting("port"), "26379")
	} else if r.Port == "0" {
		r.Port = r.setting("tls-port")
	}
	r.offerClient()
	r.Login.Storage = r.storage()
	log := appendLog{r.Absolute(cmp.Or(r.setting("dir"), ".")), cmp.Or(r.setting("appenddirname"), "appendonlydir"),
		cmp.Or(r.setting("appendfilename"), "appendonly.aof")}
	folder := r.Absolute(log.directory())
	r.KeepDataIn(log.Dir, func(name string) bool {
		isData := recipe.Within(name, folder) || path.Ext(name) == ".rdb" || path.Base(name) == log.Name
		return isData && !r.Service.Built
	})
	if r.Changes = log.changes; !slices.Contains(r.args, "--sentinel") {
		r.Replication = replication{r.Port, r.setting("requirepass"), r.setting("masterauth")}
	}
	return log
}

// offerClient lets a user's redis-cli on the node reach the server without flags. No variable names the port, so an
// alias does. It also gives the installed client the names of both brands.
func (r *redis) offerClient() {
	client := recipe.Quoted(strings.TrimSuffix(r.server, "server")+"cli") + " -p " + recipe.Quoted(r.Port)
	r.Console.Client = "redis-cli"
	r.Console.Prelude = recipe.Line("alias", "redis-cli="+client, "valkey-cli="+client)
	var user *url.Userinfo
	if password := r.setting("requirepass"); password != "" {
		r.Console.Env, user = []string{"REDISCLI_AUTH=" + password}, url.UserPassword("", password)
	}
	r.Login = image.Login{Port: r.Port, URL: func(addr string) string {
		return (&url.URL{Scheme: "redis", User: user, Host: addr}).String()
	}}
}
