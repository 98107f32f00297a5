package mariadb

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/base/installed"
	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A mariadb is what the images of MariaDB and MySQL differ in.
type mariadb struct {
	*recipe.Reader
	server, bin string
	version     string

	data         string
	args         []string // of the server, with what its option files say
	zones        bool     // it has tables of time zones
	statements   []string // that make the users and the database
	files        []string
	root         string // who runs the files
	rootPassword string
	database     string // and where; may be ""
}

// mariadbFlags differ from the server's defaults. None changes what it promises.
var mariadbFlags = []string{
	"--character-set-server=utf8mb4", "--skip-name-resolve", "--host-cache-size=0", // as in the images
	"--socket=/run/mysqld/mysqld.sock",
	"--innodb-use-native-aio=0", // worlds have none
	// Each start fills or reads these.
	"--innodb-buffer-pool-size=16M", "--innodb-log-buffer-size=2M", "--innodb-log-file-size=8M",
	"--innodb-temp-data-file-path=ibtmp1:3M:autoextend", "--key-buffer-size=1M", "--aria-pagecache-buffer-size=2M",
	"--loose-innodb-buffer-pool-size-max=256M", // or it reserves addresses for terabytes
	"--loose-innodb-log-file-mmap=0",           // a mapping copies the whole log
	"--innodb-buffer-pool-load-at-startup=0", "--innodb-buffer-pool-dump-at-shutdown=0",
}

// newMariaDB finds the installation.
func newMariaDB(s *stack.Service, tag string) (m *mariadb, err error) {
	m = &mariadb{Reader: recipe.NewReader(s, tag), data: "/var/lib/mysql", root: "root"}
	if m.server, m.bin, err = installed.MariaDB(); err != nil {
		return m, err
	}
	m.SetPath(m.bin, path.Dir(m.server))
	m.version, err = recipe.VersionOf(m.server, "--version")
	return m, err
}

// plain returns the recipe of a server without an image. Its root has no password. Each file of
// the schema has a name of its own.
func plain(flags []string, database string, schema []stack.File, migration *server.Migration) (*recipe.Recipe, error) {
	m, err := newMariaDB(&stack.Service{Files: schema}, "")
	if err != nil {
		return nil, err
	}
	for _, f := range schema {
		m.files = append(m.files, f.Path)
	}
	m.args, m.database, m.Migration = flags, database, migration
	m.addRoot("%", "by ''")
	defer m.offerLogin(account{user: "root"}, account{}, database) // once the port is known
	return m.finish(nil), nil
}

func mysqlName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

func mysqlText(text string) string {
	return "'" + strings.NewReplacer(`'`, `''`, `\`, `\\`, "\n", `\n`, "\r", `\r`).Replace(text) + "'"
}

func (m *mariadb) sql(statements ...string) { m.statements = append(m.statements, statements...) }

// addUser makes a user, and returns how SQL names it. Proof is what follows "identified".
func (m *mariadb) addUser(name, host, proof string) (user string) {
	user = mysqlText(name) + "@" + mysqlText(host)
	m.sql("create user if not exists "+user, "alter user "+user+" identified "+proof)
	return user
}

// addRoot lets the root in from the server's own node, and from others.
func (m *mariadb) addRoot(host, proof string) {
	m.sql("grant all on *.* to " + m.addUser(m.root, host, proof) + " with grant option")
	local := m.addUser(m.root, "localhost", "by "+mysqlText(m.rootPassword))
	m.sql("grant all on *.* to " + local + " with grant option")
}

// flagName returns the name of a long flag, in one spelling.
func flagName(arg string) string {
	name, _, _ := strings.Cut(arg, "=")
	name, ok := strings.CutPrefix(strings.ToLower(strings.ReplaceAll(name, "_", "-")), "--")
	if !ok {
		return ""
	}
	return strings.TrimPrefix(name, "loose-")
}

// option returns the value of the server's last flag of a name, and "" if it has none.
func (m *mariadb) option(name string) (value string) {
	for i, arg := range m.args {
		if _, v, joined := strings.Cut(arg, "="); flagName(arg) != name {
			continue
		} else if joined {
			value = v
		} else if i+1 < len(m.args) && !strings.HasPrefix(m.args[i+1], "-") {
			value = m.args[i+1]
		}
	}
	return value
}

// sets reports whether the server has a flag for an option. Unlike option, it sees an empty value and a switch.
func (m *mariadb) sets(name string) bool {
	return slices.ContainsFunc(m.args, func(arg string) bool {
		return slices.Contains([]string{name, "skip-" + name, "enable-" + name, "disable-" + name}, flagName(arg))
	})
}

// drop removes the flags that a function picks by their names, with their values. It returns the names.
func (m *mariadb) drop(picks func(name string) bool) (names []string) {
	var kept []string
	dropping := false
	for _, arg := range m.args {
		if strings.HasPrefix(arg, "-") {
			if dropping = picks(flagName(arg)); dropping {
				names = append(names, flagName(arg))
			}
		}
		if !dropping {
			kept = append(kept, arg)
		}
	}
	m.args = kept
	return names
}

// finish makes the recipe. The files of the setup get some more variables.
func (m *mariadb) finish(variables []string) *recipe.Recipe {
	m.data = m.Absolute(cmp.Or(m.option("datadir"), m.data))
	m.KeepDataIn(m.data, recipe.AllFiles)
	// All programs of a world have one user, and the installation knows its own places.
	m.drop(func(name string) bool { return slices.Contains([]string{"user", "basedir", "plugin-dir"}, name) })
	m.args = slices.Concat(mariadbFlags, m.args, []string{"--datadir=" + m.data, "--pid-file=/run/mysqld/mysqld.pid"})
	socket := m.option("socket")
	m.Command = slices.Concat([]string{m.server, "--no-defaults"}, m.args)
	m.Port, m.PidFile = m.port(), m.option("pid-file")
	m.Env = append(m.Env, "MYSQL_UNIX_PORT="+socket)
	m.Stale = []string{m.PidFile}
	for _, dir := range []string{"/run/mysqld", "/var/log/mysql", "/var/lib/mysql-files", path.Dir(socket)} {
		m.Dirs = append(m.Dirs, m.Absolute(dir))
	}
	m.Done()
	env := []string{"PATH=" + recipe.LookUp(m.Env, "PATH"), "LC_ALL=C", "TZ=UTC"}
	m.AddStep(m.server, m.data, m.installScript(), env)
	m.AddStep(m.server, m.data, m.setupScript(), control.MergeEnv(m.Environment(m.Service.Env), variables))
	return m.Recipe
}

// installScript makes the data directory.
func (m *mariadb) installScript() string {
	flags := slices.Clone(mariadbFlags)
	// These can't change later.
	for _, name := range []string{"lower-case-table-names", "innodb-page-size", "innodb-data-file-path"} {
		if value := m.option(name); value != "" {
			flags = append(flags, "--"+name+"="+value)
		}
	}
	flags = append([]string{"--no-defaults", "--datadir=" + m.data}, flags...)
	prefix := path.Dir(m.bin)
	script := "exec >&2\nPATH=$PATH:" + recipe.Quoted(prefix+"/scripts") + "\n" + recipe.Line(slices.Concat(
		[]string{"mariadb-install-db"}, flags, []string{"--basedir=" + prefix, "--cross-bootstrap", "--skip-test-db",
			"--auth-root-authentication-method=normal"})...)
	if m.zones {
		script += "if [ -d /usr/share/zoneinfo ]; then\nmkdir -p /run/mysqld\n" +
			startMariaDB(append([]string{m.server}, flags...), false) +
			"mariadb-tzinfo-to-sql /usr/share/zoneinfo 2>/dev/null | mariadb --no-defaults -uroot -S " +
			"/run/mysqld/mysqld.sock mysql\n" + stopMariaDB + "fi\n"
	}
	return script
}

// startMariaDB returns the part of a script that starts a server. Only the script can reach it, unless it is public.
func startMariaDB(command []string, public bool) string {
	if command = slices.Clone(command); !public {
		command = append(command, "--skip-networking")
	}
	command = append(command, "--skip-slave-start", "--pid-file=/tmp/mysqld.pid", "--skip-log-error", "--read-only=0")
	return strings.TrimSpace(recipe.Line(command...)) + ` >/tmp/log 2>&1 &
server=$!
until [ -e /tmp/mysqld.pid ]; do kill -0 $server 2>/dev/null || { cat /tmp/log >&2; exit 1; }
sleep 0.1; done
`
}

const stopMariaDB = "kill $server\nwait $server\n"

// setupScript starts the server for a while, makes the users and the database, and runs the files.
func (m *mariadb) setupScript() string {
	statements := slices.Concat([]string{
		"set sql_log_bin = 0, sql_mode = ''",
		"flush privileges", // the server may have started without them
		"drop user if exists root@'127.0.0.1', root@'::1'",
	}, m.statements, []string{"set sql_log_bin = 1"})
	client := []string{"mariadb", "--no-defaults", "--default-character-set=utf8mb4", "--socket=" + m.option("socket")}
	asRoot := append(slices.Clone(client), "--user="+m.root, "--comments")
	if m.database != "" {
		statements = append(statements, "create database if not exists "+mysqlName(m.database))
		asRoot = append(asRoot, "--database="+m.database)
	}
	return "exec >/dev/null\nunset MYSQL_HOST MYSQL_PWD\n" + recipe.Line("cd", m.Dir) + startMariaDB(m.Command, m.Migration != nil) +
		recipe.Line(append(client, "--user=root", "--execute="+strings.Join(statements, ";\n"))...) +
		"docker_process_sql() { MYSQL_PWD=" + recipe.Quoted(m.rootPassword) + " " +
		strings.TrimSpace(recipe.Line(asRoot...)) + ` "$@"; }` + "\nmysql=(docker_process_sql)\n" +
		`sql_file() { if [ "$1" = - ]; then docker_process_sql; else docker_process_sql <"$1"; fi; }` + "\n" +
		m.RunFiles(m.files) + m.RunMigration() + stopMariaDB
}

// schemaFile returns a file for plain. Number is its place among those of the schema.
func schemaFile(number, name string, text []byte) stack.File {
	name = strings.TrimSuffix(name, ".sql") + ".sql"
	return stack.File{Path: recipe.InitDir + "/" + number + "/" + name, Mode: 0o644, Data: text}
}
