package pgbouncer

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// These are the settings that an image takes from variables with the same names in upper case. The
// sources are entrypoint.sh of edoburu/docker-pgbouncer, and libpgbouncer.sh of bitnami/containers.
const (
	ofBoth = `application_name_add_host auth_hba_file auth_query autodb_idle_timeout client_idle_timeout
		client_login_timeout default_pool_size idle_transaction_timeout ignore_startup_parameters log_connections
		log_disconnections log_pooler_errors log_stats max_client_conn max_db_connections max_prepared_statements
		min_pool_size pool_mode query_timeout query_wait_timeout reserve_pool_size reserve_pool_timeout
		server_connect_timeout server_idle_timeout server_lifetime server_login_retry server_reset_query
		server_round_robin stats_period stats_users `
	ofEdoburu = ofBoth + `auth_dbname auth_user disable_pqexec dns_max_ttl dns_nxdomain_ttl listen_backlog
		max_packet_size max_user_connections pkt_buf sbuf_loopcnt server_check_delay server_check_query
		server_reset_query_always suspend_timeout tcp_defer_accept tcp_keepalive tcp_keepcnt tcp_keepidle
		tcp_keepintvl tcp_user_timeout unix_socket_dir verbose`
	ofBitnami = ofBoth + `auth_ident_file server_fast_close`
)

// addedIn has the minor versions of PgBouncer that have brought the newer ones of those settings.
var addedIn = map[string]int{"auth_dbname": 19, "auth_ident_file": 23}

// find begins the recipe of an image. If its command does not start the pooler, that is all of the recipe.
func find(s *stack.Service, tag string, commands ...string) (p *pooler, args []string, serves bool) {
	p, err := newPooler(s, tag)
	if err != nil {
		p.Fail(err)
		return p, nil, false
	}
	p.Compare("PgBouncer", p.version, p.Tag)
	p.SetPath(path.Dir(p.server))
	args, serves = p.Arguments(commands...)
	p.Done()
	return p, args, serves
}

// takeVariables adds some settings, whose variables begin with a text.
func (p *pooler) takeVariables(prefix, settings string) {
	for name := range strings.FieldsSeq(settings) {
		variable := prefix + strings.ToUpper(name)
		value := p.Getenv(variable)
		if prefix != "" { // only Bitnami reads values from files
			value = p.Variable(variable)
		}
		if value != "" && recipe.Before(p.version, 1, addedIn[name]) {
			p.Note("the installed PgBouncer %s ignores %s, which needs version 1.%d", p.version, variable, addedIn[name])
			continue
		}
		p.set(name, value)
	}
	for _, side := range []string{"CLIENT", "SERVER"} {
		name := prefix + side + "_TLS_SSLMODE"
		if !slices.Contains([]string{"", "disable", "allow", "prefer"}, p.Getenv(name)) {
			p.Problem("environment", "a world can't honour %s", name)
		}
	}
}

// Edoburu reads a service with the image edoburu/pgbouncer.
func Edoburu(s *stack.Service, tag string) *recipe.Recipe {
	p, args, serves := find(s, tag, "pgbouncer")
	if !serves {
		return p.Recipe
	}
	host, port, database := p.Getenv("DB_HOST"), p.Getenv("DB_PORT"), p.Getenv("DB_NAME")
	user, password := p.Getenv("DB_USER"), p.Getenv("DB_PASSWORD")
	if u, err := url.Parse(p.Getenv("DATABASE_URL")); err == nil && u.Host != "" {
		host, port = u.Hostname(), cmp.Or(u.Port(), port)
		database, user = strings.TrimPrefix(u.Path, "/"), u.User.Username()
		password, _ = u.User.Password()
	}
	name, users := "/etc/pgbouncer/pgbouncer.ini", cmp.Or(p.Getenv("AUTH_FILE"), "/etc/pgbouncer/userlist.txt")
	if len(args) > 0 {
		name = args[len(args)-1]
	}
	list, _ := p.Read(users)
	addsUser := user != "" && password != "" && !strings.Contains("\n"+list, "\n\""+user+`"`)
	if addsUser {
		list += "\n" + account(user, password)
	}
	p.Add(stack.File{Path: users, Mode: 0o600, Data: []byte(list)})
	p.offerLogin(user, password, database)
	if p.Has(name) {
		return p.finish(name)
	} else if host == "" {
		p.Problem("environment", "the image does not start without DB_HOST, DATABASE_URL or the file %s", name)
	}
	if method := p.Getenv("AUTH_TYPE"); addsUser && method != "plain" && method != "scram-sha-256" {
		p.Login.OnlyMD5For = host // the image stores a hash of the password
	}
	p.Refuse("DATABASE_URLS")
	p.databases = fmt.Sprintf("%s = host=%s port=%s auth_user=%s\n",
		cmp.Or(database, "*"), host, cmp.Or(port, "5432"), cmp.Or(user, "postgres"))
	p.settings = "auth_file = " + users + "\nignore_startup_parameters = extra_float_digits\nunix_socket_dir =\n"
	p.set("listen_addr", cmp.Or(p.Getenv("LISTEN_ADDR"), "0.0.0.0"))
	p.set("listen_port", cmp.Or(p.Getenv("LISTEN_PORT"), "5432"))
	p.set("auth_type", cmp.Or(p.Getenv("AUTH_TYPE"), "md5"))
	p.set("admin_users", cmp.Or(p.Getenv("ADMIN_USERS"), "postgres"))
	p.takeVariables("", ofEdoburu)
	p.Mention(strings.Fields("AUTH_ CLIENT_ DNS_ MAX_ PGBOUNCER_ POOL_ QUERY_ SERVER_ TCP_ TIMEZONE UNIX_SOCKET_")...)
	return p.finish(name)
}

// Bitnami reads a service with the image bitnami/pgbouncer.
func Bitnami(s *stack.Service, tag string) *recipe.Recipe {
	p, _, serves := find(s, tag, "pgbouncer", "run.sh")
	if !serves {
		return p.Recipe
	}
	const own, mounted = "/opt/bitnami/pgbouncer/conf/", "/bitnami/pgbouncer/conf/"
	user := cmp.Or(p.Variable("POSTGRESQL_USERNAME", "POSTGRESQL_USER"), "postgres")
	password := p.Variable("POSTGRESQL_PASSWORD")
	database := cmp.Or(p.Variable("PGBOUNCER_DATABASE"), "postgres")
	host, port := cmp.Or(p.Variable("POSTGRESQL_HOST"), "postgresql"), cmp.Or(p.Variable("POSTGRESQL_PORT"), "5432")
	p.awaitServer(host, port)
	for _, name := range p.List(mounted, false) {
		text, _ := p.Read(name)
		p.Provide(own+path.Base(name), 0o600, text)
	}
	p.Provide(own+"userlist.txt", 0o600, account(user, password)+p.Variable("PGBOUNCER_USERLIST")+"\n")
	if p.offerLogin(user, password, database); p.Has(own + "pgbouncer.ini") {
		return p.finish(own + "pgbouncer.ini")
	}
	p.databases = fmt.Sprintf("%s = host=%s port=%s", database, host, port)
	if database != "*" {
		p.databases += " dbname=" + cmp.Or(p.Variable("POSTGRESQL_DATABASE"), database)
	}
	if recipe.Yes(p.Variable("PGBOUNCER_SET_DATABASE_USER")) {
		p.databases += " user=" + user
	}
	if recipe.Yes(p.Variable("PGBOUNCER_SET_DATABASE_PASSWORD")) {
		p.databases += " password=" + password
	}
	if name := p.Variable("PGBOUNCER_AUTH_USER"); name != "" {
		p.databases += " auth_user=" + name
	}
	if query := p.Variable("PGBOUNCER_CONNECT_QUERY"); query != "" {
		p.databases += " connect_query='" + query + "'"
	}
	p.databases += "\n"
	for i := 0; p.Variable(fmt.Sprint("PGBOUNCER_DSN_", i)) != ""; i++ {
		p.databases += p.Variable(fmt.Sprint("PGBOUNCER_DSN_", i)) + "\n"
	}
	p.settings = "auth_file = " + own + "userlist.txt\nignore_startup_parameters = extra_float_digits\n"
	p.set("listen_addr", cmp.Or(p.Variable("PGBOUNCER_LISTEN_ADDRESS"), "0.0.0.0"))
	p.set("listen_port", p.Variable("PGBOUNCER_PORT"))
	// The image's default is SCRAM, which would have each connection compute 4,096 hashes.
	p.set("auth_type", cmp.Or(p.Variable("PGBOUNCER_AUTH_TYPE"), "md5"))
	p.set("admin_users", user)
	p.set("unix_socket_dir", p.Variable("PGBOUNCER_SOCKET_DIR"))
	p.set("unix_socket_mode", p.Variable("PGBOUNCER_SOCKET_MODE"))
	p.takeVariables("PGBOUNCER_", ofBitnami)
	p.Mention("PGBOUNCER_")
	return p.finish(own + "pgbouncer.ini")
}

// offerLogin lets a test log in as a user.
func (p *pooler) offerLogin(user, password, database string) {
	if user == "" {
		return
	}
	if database == "" || database == "*" {
		database = user
	}
	p.Login.URL = func(addr string) string {
		u := url.URL{Scheme: "postgres", User: url.UserPassword(user, password), Host: addr, Path: "/" + database}
		return u.String() + "?sslmode=disable"
	}
}

// finish completes the recipe of an image, whose settings are in a file unless variables have given them. PgBouncer can
// follow prepared statements from session to session since version 1.21, and does so by default since 1.24.
func (p *pooler) finish(name string) *recipe.Recipe {
	const prepared = "max_prepared_statements"
	ini, mounted := p.Read(name)
	if !mounted {
		ini = p.ini()
	}
	most := valueIn(ini, prepared)
	if most == "" && !recipe.Before(p.Tag, 1, 24) {
		most = "200"
	}
	ini = lineOf(prepared).ReplaceAllString(ini, "")
	if !recipe.Before(p.version, 1, 21) {
		ini = with(ini, prepared, cmp.Or(most, "0"))
	} else if cmp.Or(most, "0") != "0" && cmp.Or(valueIn(ini, "pool_mode"), "session") != "session" {
		p.Note("unlike the image, the installed PgBouncer %s loses prepared statements; if your clients get "+
			"the errors 26000 or 42P05, install version 1.21 or newer, or add compose.Images", p.version)
	}
	p.serve(name, ini)
	return p.Recipe
}
