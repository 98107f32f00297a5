package mariadb

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// A Dialect is MariaDB or MySQL. MariaDB runs for both.
type Dialect string

// The dialects.
const (
	MariaDB Dialect = "MariaDB"
	MySQL   Dialect = "MySQL"
)

// find finds the installation, and reads the command. If that runs no server, serves is false.
func (d Dialect) find(s *stack.Service, tag string) (m *mariadb, serves bool) {
	m, err := newMariaDB(s, tag)
	if err != nil {
		m.Fail(err)
		return m, false
	}
	if d == MariaDB {
		m.Compare("MariaDB", m.version, tag)
	} else {
		m.Note("the installed MariaDB %s runs in the place of MySQL", m.version)
	}
	m.args, serves = m.Arguments("mariadbd", "mysqld", "run.sh")
	if serves {
		m.Log = d.imageLog(strings.Contains(s.Image, "bitnami"), tag, m.version)
	}
	return m, serves
}

// Official reads a service with the image mariadb or mysql.
func (d Dialect) Official(s *stack.Service, tag string) *recipe.Recipe {
	m, serves := d.find(s, tag)
	get := func(name string) string {
		if d == MySQL {
			return m.Variable("MYSQL_" + name)
		}
		return m.Variable("MARIADB_"+name, "MYSQL_"+name)
	}
	if serves || m.NotInstalled {
		root, owner := account{"root", get("ROOT_PASSWORD")}, account{get("USER"), get("PASSWORD")}
		if get("RANDOM_ROOT_PASSWORD")+get("ROOT_PASSWORD_HASH") != "" {
			root = account{}
		}
		if owner.user == "" || owner.password == "" {
			owner = account{}
		}
		defer m.offerLogin(root, owner, get("DATABASE")) // once the port is known
	}
	if !serves {
		return m.Done()
	}
	m.readOptions(d, nil, "/etc/my.cnf", "/etc/my.cnf.d/", "/etc/mysql/my.cnf", "/etc/mysql/mariadb.cnf",
		"/etc/mysql/mariadb.conf.d/", "/etc/mysql/conf.d/", "/etc/mysql/mysql.conf.d/")
	m.applyDefaults(d, d.officialDefaults(tag))
	proof := func(name string) string {
		if hash := get(name + "_HASH"); hash != "" {
			return "by password " + mysqlText(hash)
		}
		return "by " + mysqlText(get(name))
	}
	m.rootPassword, m.database, m.zones = get("ROOT_PASSWORD"), get("DATABASE"), get("INITDB_SKIP_TZINFO") == ""
	rootProof := proof("ROOT_PASSWORD")
	if get("RANDOM_ROOT_PASSWORD") != "" {
		m.rootPassword = "a password that no client knows"
		rootProof = "by " + mysqlText(m.rootPassword)
	}
	if rootProof == "by ''" && get("ALLOW_EMPTY_PASSWORD")+get("ALLOW_EMPTY_ROOT_PASSWORD") == "" {
		m.Problem("environment", "the image does not start without %s_ROOT_PASSWORD", strings.ToUpper(string(d)))
	}
	m.addRoot(cmp.Or(get("ROOT_HOST"), "%"), rootProof)
	if user := get("USER"); user == "root" {
		m.Problem("environment", "the image does not start with root as %s_USER", strings.ToUpper(string(d)))
	} else if user != "" && proof("PASSWORD") != "by ''" {
		m.addOwner(user, cmp.Or(get("USER_HOST"), "%"), proof("PASSWORD"))
	}
	if d == MariaDB {
		m.addHealthCheck("/usr/local/bin/healthcheck.sh")
		m.Refuse("MARIADB_MASTER_HOST")
		if user := get("REPLICATION_USER"); user != "" {
			m.sql("grant replication slave on *.* to " + m.addUser(user, "%", proof("REPLICATION_PASSWORD")))
		}
		m.Mention("MARIADB_MYSQL_LOCALHOST_", "MARIADB_HEALTHCHECK_GRANTS")
		if get("ROOT_PASSWORD_HASH") != "" {
			m.Note("root needs no password on the server's own socket")
		}
	}
	m.Refuse("MYSQL_ONETIME_PASSWORD")
	m.files = m.InitFiles(false)
	if slices.ContainsFunc(m.files, func(name string) bool { return strings.Contains(name, ".tar") }) {
		m.Problem("volumes", "a world can't restore a backup from %s", recipe.InitDir)
	}
	var variables []string
	for _, prefix := range []string{"MARIADB_", "MYSQL_"} {
		variables = append(variables, prefix+"ROOT_PASSWORD="+m.rootPassword, prefix+"DATABASE="+m.database,
			prefix+"USER="+get("USER"), prefix+"PASSWORD="+get("PASSWORD"))
	}
	return m.finish(variables)
}

// Bitnami reads a service with the image bitnami/mariadb or bitnami/mysql.
func (d Dialect) Bitnami(s *stack.Service, tag string) *recipe.Recipe {
	m, serves := d.find(s, tag)
	name, prefix := strings.ToLower(string(d)), strings.ToUpper(string(d))+"_"
	get := func(name string) string { return m.Variable(prefix + name) }
	if serves || m.NotInstalled {
		root, owner := account{cmp.Or(get("ROOT_USER"), "root"), get("ROOT_PASSWORD")}, account{}
		if get("USER") != "" {
			owner = account{get("USER"), get("PASSWORD")}
		}
		defer m.offerLogin(root, owner, get("DATABASE")) // once the port is known
	}
	if !serves {
		return m.Done()
	}
	var flags []string
	for _, f := range [][2]string{
		{"PORT_NUMBER", "port"}, {"CHARACTER_SET", "character-set-server"}, {"COLLATE", "collation-server"},
		{"BIND_ADDRESS", "bind-address"}, {"SQL_MODE", "sql-mode"}, {"ENABLE_SLOW_QUERY", "slow-query-log"},
		{"LONG_QUERY_TIME", "long-query-time"},
	} {
		if value := get(f[0]); value != "" {
			flags = append(flags, "--"+f[1]+"="+value)
		}
	}
	m.args, m.data = append(m.Flags(prefix+"EXTRA_FLAGS"), m.args...), "/bitnami/"+name+"/data"
	conf := "/opt/bitnami/" + name + "/conf/"
	m.readOptions(d, flags, conf+"my.cnf", conf+"my_custom.cnf", conf+"bitnami/my_custom.cnf")
	m.applyDefaults(d, d.bitnamiDefaults(tag))
	m.root, m.rootPassword, m.database = cmp.Or(get("ROOT_USER"), "root"), get("ROOT_PASSWORD"), get("DATABASE")
	user, password := get("USER"), get("PASSWORD")
	if (m.rootPassword == "" || user != "" && password == "") && !recipe.Yes(m.Variable("ALLOW_EMPTY_PASSWORD")) {
		m.Problem("environment", "the image does not start with an empty password, unless ALLOW_EMPTY_PASSWORD=yes")
	}
	m.addRoot("%", "by "+mysqlText(m.rootPassword))
	if user != "" {
		m.addOwner(user, "%", "by "+mysqlText(password))
	}
	if d == MariaDB && !recipe.Yes(get("SKIP_TEST_DB")) {
		m.sql("create database test")
	}
	if mode := get("REPLICATION_MODE"); mode != "" && mode != "master" {
		m.Problem("environment", "a world can't honour the replication mode %q", mode)
	} else if user := get("REPLICATION_USER"); user != "" {
		m.sql("grant replication slave on *.* to " + m.addUser(user, "%", "by "+mysqlText(get("REPLICATION_PASSWORD"))))
		m.args = append([]string{"--log-bin=mysql-bin", "--sync-binlog=1"}, m.args...)
	}
	m.addHealthCheck("/opt/bitnami/scripts/" + name + "/healthcheck.sh")
	if m.List("/docker-entrypoint-startdb.d", true) != nil {
		m.Problem("volumes", "a world can't run the scripts in /docker-entrypoint-startdb.d")
	}
	m.Mention(prefix)
	m.files = m.InitFiles(true)
	return m.finish(nil)
}

// addOwner makes a user who has all rights in the database.
func (m *mariadb) addOwner(user, host, proof string) {
	if user = m.addUser(user, host, proof); m.database != "" {
		pattern := strings.NewReplacer(`_`, `\_`, `%`, `\%`, `\`, `\\`).Replace(m.database)
		m.sql("grant all on " + mysqlName(pattern) + ".* to " + user)
	}
}

// addHealthCheck adds the image's script for health checks. Whatever it is asked, it says whether the
// server answers, which that does only once InnoDB has recovered.
func (m *mariadb) addHealthCheck(name string) {
	m.addUser("healthcheck", "localhost", "by ''")
	m.ProvideCommand(name, "exec mariadb-admin --no-defaults --protocol=socket --user=healthcheck --password= ping\n")
}

// readOptions puts some flags, and then those of option files, before the server's arguments. The name of a
// directory ends in a slash.
func (m *mariadb) readOptions(d Dialect, flags []string, names ...string) {
	if only := m.option("defaults-file"); only != "" {
		names = []string{only}
	} else if extra := m.option("defaults-extra-file"); extra != "" {
		names = append(names, extra)
	}
	if slices.Contains(m.args, "--no-defaults") {
		names = nil
	}
	m.drop(func(name string) bool { return name == "no-defaults" || strings.HasPrefix(name, "defaults-") })
	groups := []string{"mysqld", "server"}
	if d == MariaDB {
		groups = append(groups, "mariadb", "mariadbd", "client-server")
	}
	if numbers := strings.Split(recipe.TagVersion.FindString(m.Tag), "."); len(numbers) > 1 {
		groups = append(groups, "mysqld-"+numbers[0]+"."+numbers[1], "mariadb-"+numbers[0]+"."+numbers[1])
	}
	seen := make(map[string]bool)
	for _, name := range names {
		at := optionLine{include: name, isDir: strings.HasSuffix(name, "/")}
		flags = append(flags, m.optionsIn(at, groups, seen)...)
	}
	if m.args = append(flags, m.args...); d == MySQL {
		m.dropOnlyMySQL()
	}
}

// onlyMySQL has the beginnings of flags that MariaDB lacks, and that change no answer to a query.
var onlyMySQL = strings.Fields(`authentication-policy binlog-rows-query-log-events caching-sha2-password
	default-authentication-plugin enforce-gtid-consistency gtid-mode innodb-dedicated-server innodb-redo-log-capacity
	log-error-suppression-list log-error-verbosity log-replica-updates log-timestamps mysql-native-password mysqlx
	skip-mysqlx`)

// dropOnlyMySQL removes the flags of MySQL that MariaDB would refuse.
func (m *mariadb) dropOnlyMySQL() {
	if names := m.drop(func(name string) bool {
		return slices.ContainsFunc(onlyMySQL, func(start string) bool { return strings.HasPrefix(name, start) })
	}); names != nil {
		m.Note("MariaDB runs without the options %s", strings.Join(names, ", "))
	}
}
