package postgres

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// dataDir is where a node has the data directory, unless its service names another.
const dataDir = "/var/lib/postgresql/data"

// defaults returns the parameters that differ from what initdb writes, given the directories of the Unix sockets.
// None changes what the server promises.
func defaults(sockets string) []server.Setting {
	return []server.Setting{
		{Name: "listen_addresses", Value: "*"},
		{Name: "unix_socket_directories", Value: sockets},
		{Name: "log_line_prefix", Value: "[%p] "}, // the node's log has the time
		{Name: "shared_buffers", Value: "16MB"},   // each start fills a table for them
	}
}

// quietSettings keep the server from waking up by itself, which would take most of the time of a short world.
var quietSettings = []server.Setting{
	{Name: "autovacuum", Value: "off"},
	{Name: "checkpoint_timeout", Value: "1d"},
	{Name: "bgwriter_delay", Value: "10s"},
}

// imageSockets is where an image has its sockets. Clients of Debian look in the first directory, and others in
// the second.
const imageSockets = "/run/postgresql,/tmp"

// postgresFunctions are for the files of the setup. Scripts that the image runs in its own shell may use
// the first two.
const postgresFunctions = `docker_process_sql() { psql -Xw -v ON_ERROR_STOP=1 -U "$init_user" -d "$init_database" "$@"; }
psql=(docker_process_sql)
sql_file() { docker_process_sql -q -f "$1"; }
`

// serve fills in how the server starts, answers and stops.
func (p *postgres) serve() {
	p.Command = []string{filepath.Join(p.bin, "postgres"), "-c", "max_files_per_process=64"} // each start opens so many
	if p.major >= 14 {
		p.Command = append(p.Command, "-c", "recovery_init_sync_method=syncfs") // or it opens and syncs each file
	}
	p.Command = append(p.Command, p.args...)
	for _, q := range quietSettings {
		if p.setting(q.Name) == "" {
			p.Quiet = append(p.Quiet, "-c", q.Name+"="+q.Value)
		}
	}
	p.Env = append(p.Env, "PGDATA="+p.data)
	p.Stale = []string{p.data + "/postmaster.pid"} // no other server runs here, and a crash can tear it
	p.Ready = func() bool { return isReady(p.data) }
	p.Stop = syscall.SIGINT // the fast shutdown
	p.Changes, p.Recycles = p.changes, path.Join(p.data, logDir, "0*")
	p.Replication, p.Auditor = replication{p}, auditor{p}
}

// offerClient lets a user's psql on the node log in without flags, as the user who has made the schema.
func (p *postgres) offerClient(port string, variables ...string) {
	p.Console.Client = "psql"
	p.Console.Env = append(variables, "PGPORT="+port, "PGUSER="+p.user, "PGPASSWORD="+p.userPassword, "PGDATABASE="+p.database)
}

// isReady reads the server's state where pg_ctl does. To connect would fill the log with refusals.
func isReady(data string) bool {
	text, _ := os.ReadFile(data + "/postmaster.pid") // it may not be there yet
	return saysReady(text)
}

// saysReady reports whether the text of postmaster.pid is that of a server which takes connections.
func saysReady(text []byte) bool {
	const stateLine = 7
	lines := strings.Split(string(text), "\n")
	return len(lines) > stateLine && slices.Contains([]string{"ready", "standby"}, strings.TrimSpace(lines[stateLine]))
}

// addSteps has initdb make the data directory, and a script set it up. The script gets some more variables.
func (p *postgres) addSteps(setup string, variables ...string) {
	env := []string{"PATH=" + p.bin + ":" + image.SystemPath, "LC_ALL=C", "TZ=" + cmp.Or(p.Getenv("TZ"), "UTC")}
	p.AddStep(p.Command[0], p.data, p.initdbScript(), env, p.locales.files...)
	p.AddStep(p.Command[0], p.data, setup, control.MergeEnv(p.Environment(p.Service.Env), variables))
}

// finish completes the recipe of an image. The files of the setup get some more variables.
func (p *postgres) finish(variables ...string) *recipe.Recipe {
	p.data = p.Absolute(cmp.Or(p.flag("-D"), p.setting("data_directory"), p.data))
	p.KeepDataIn(p.data, recipe.AllFiles)
	p.chooseLocales()
	p.chooseChecksums()
	p.serve()
	p.Dirs = []string{"/run/postgresql"}
	sockets := cmp.Or(p.flag("-k"), p.setting("unix_socket_directories")) + "," + imageSockets
	for dir := range strings.SplitSeq(sockets, ",") {
		if dir = strings.TrimSpace(dir); strings.HasPrefix(dir, "/") {
			p.Stale = append(p.Stale, dir+"/.s.PGSQL.*.lock") // a crash can tear it
		}
	}
	host, _, _ := strings.Cut(strings.TrimPrefix(sockets, ","), ",")
	p.offerClient(cmp.Or(p.flag("-p"), p.setting("port"), p.Getenv("PGPORT"), "5432"), "PGHOST="+strings.TrimSpace(host))
	p.offerLogin()
	p.Done()

	// The defaults are lines of postgresql.conf, so that all settings of the service replace them.
	var conf string
	for _, d := range defaults(imageSockets) {
		conf += d.Name + " = " + confValue(d.Value) + "\n"
	}
	p.conf = conf + p.conf
	p.preferMD5()
	private := []string{"-c", "listen_addresses=", "-c", "fsync=off", "-c", "archive_mode=off",
		"-c", "synchronous_standby_names=", "-p", cmp.Or(p.Getenv("PGPORT"), "5432")}
	p.addSteps(p.configureScript()+p.fillScript(slices.Concat(p.Command[1:], private)...), variables...)
	return p.Recipe
}

// confValue returns a value as postgresql.conf has it. One that begins with a digit is a number with a unit.
func confValue(value string) string {
	if value != "" && '0' <= value[0] && value[0] <= '9' {
		return value
	}
	return literal(value)[1:]
}

// flag returns the value of the server's last short flag of a name.
func (p *postgres) flag(name string) (value string) {
	for i, arg := range p.args {
		if rest, ok := strings.CutPrefix(arg, name); ok && rest != "" {
			value = rest
		} else if ok && i+1 < len(p.args) {
			value = p.args[i+1]
		}
	}
	return value
}

// setting returns a parameter as the arguments or a mounted file set it, and "" if they don't.
func (p *postgres) setting(name string) (value string) {
	if name != "config_file" {
		if at := p.setting("config_file"); at != "" {
			text, _ := p.Read(at) // the server says if it is missing
			for _, m := range confLine.FindAllStringSubmatch(text, -1) {
				if strings.EqualFold(m[1], name) {
					value = m[2] + m[3]
				}
			}
		}
	}
	for _, arg := range p.args {
		arg = strings.TrimSpace(strings.TrimPrefix(strings.TrimPrefix(arg, "--"), "-c"))
		if key, v, ok := strings.Cut(arg, "="); ok && strings.EqualFold(strings.ReplaceAll(key, "-", "_"), name) {
			value = v
		}
	}
	return value
}

var confLine = regexp.MustCompile(`(?m)^[ \t]*([\w.]+)[ \t=]+(?:'([^'\n]*)'|([^\s#]+))`)

// initdbScript makes the data directory. Small segments keep the log small.
func (p *postgres) initdbScript() string {
	words := []string{"-D", p.data, "--username=" + p.superuser, "--wal-segsize=1", "--no-sync"}
	for i := 0; i < len(p.initdb); i++ {
		name, value, joined := strings.Cut(p.initdb[i], "=")
		if name != "--waldir" && name != "-X" {
			words = append(words, p.initdb[i])
			continue
		}
		if !joined && i+1 < len(p.initdb) {
			i++
			value = p.initdb[i]
		}
		p.Note("the log is in the data directory, and not in %s", value)
	}
	script := p.locales.script
	if p.password != "" {
		script += "printf '%s\\n' " + recipe.Quoted(p.password) + " >/tmp/password\n"
		words = append(words, "--pwfile=/tmp/password")
	}
	return script + "initdb >/dev/null --lc-messages=C " + recipe.Line(words...)
}

// chooseChecksums gives the data pages checksums if the image's version has them, which it does from PostgreSQL 18 on.
// The service may have decided itself.
func (p *postgres) chooseChecksums() {
	const on, off, since = "--data-checksums", "--no-data-checksums", 18
	wanted := !recipe.Before(p.version, since)
	for _, arg := range p.initdb {
		wanted = arg == on || arg == "-k" || wanted && arg != off
	}
	p.initdb = slices.DeleteFunc(p.initdb, func(arg string) bool { return arg == off })
	if wanted {
		p.initdb = append(p.initdb, on)
	} else if p.major >= since {
		p.initdb = append(p.initdb, off)
	}
}

// preferMD5 stores the passwords by md5, unless the service chooses a method. SCRAM would have each connection
// compute 4,096 hashes.
func (p *postgres) preferMD5() {
	chooses := func(arg string) bool { return strings.HasPrefix(arg, "--auth") || strings.HasPrefix(arg, "-A") }
	if p.method == "" && p.setting("hba_file") == "" && !slices.ContainsFunc(p.initdb, chooses) {
		for _, u := range slices.Compact([][2]string{{p.superuser, p.password}, {p.user, p.userPassword}}) {
			p.sql("postgres", "set client_min_messages = error", "set password_encryption = md5",
				"alter role "+identifier(u[0])+" password "+literal(u[1]))
		}
	}
}

// configureScript begins the setup, and adds to the files of settings that initdb has written.
func (p *postgres) configureScript() string {
	rules := p.rules + "host all all all " + cmp.Or(p.method, "md5") + "\n" // md5 takes SCRAM too
	return "exec >/dev/null\nunset PGHOST PGHOSTADDR\n" + recipe.Line("cd", cmp.Or(p.Dir, "/")) +
		"printf %s " + recipe.Quoted(p.conf) + ` >>"$PGDATA/postgresql.conf"` + "\n" +
		"printf %s " + recipe.Quoted(rules) + ` >>"$PGDATA/pg_hba.conf"` + "\n"
}

// fillScript runs the server for a while with some arguments, makes the users and the database, and runs the files.
func (p *postgres) fillScript(args ...string) string {
	flags := strings.TrimSpace(recipe.Line(args...))
	return "pg_ctl start -s -t 3600 -l /tmp/log -o " + recipe.Quoted(flags) +
		" || { cat /tmp/log >&2; exit 1; }\n" + p.setup +
		"export PGPASSWORD=" + recipe.Quoted(p.userPassword) + "\n" +
		"init_user=${init_as:-" + recipe.Quoted(p.user) + "} init_database=" + recipe.Quoted(p.database) + "\n" +
		postgresFunctions + p.RunFiles(p.files) + p.RunMigration() + p.makeSlotsScript(flags) +
		recipe.Line("pg_ctl", "stop", "-s", "-t", "3600", "-m", "fast", "-D", p.data) + p.hideSlotsScript()
}
