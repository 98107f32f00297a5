package postgres

import (
	"cmp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// bitnamiSettings are the parameters that have a variable of their name, in capitals.
var bitnamiSettings = strings.Fields(`client_min_messages default_toast_compression default_transaction_isolation
	fsync log_connections log_disconnections log_hostname log_line_prefix log_timezone max_connections
	password_encryption statement_timeout tcp_keepalives_count tcp_keepalives_idle tcp_keepalives_interval
	timezone wal_level`)

// Bitnami reads a service with the image bitnami/postgresql.
func Bitnami(s *stack.Service, tag string) *recipe.Recipe {
	p, err := newPostgres(s, tag, NoExtension)
	if p.ownPort = p.bitnami("PORT_NUMBER"); err != nil { // the image itself may run
		p.bitnamiUsers()
		p.offerLogin()
		return p.Fail(err)
	}
	args, serves := p.Arguments("postgres", "run.sh")
	if !serves {
		return p.Done()
	}
	p.args = slices.Concat(p.bitnamiFiles(), p.Flags("POSTGRESQL_EXTRA_FLAGS", "POSTGRES_EXTRA_FLAGS"), args)
	p.data = cmp.Or(p.bitnami("DATA_DIR"), p.Getenv("PGDATA"), "/bitnami/postgresql/data")
	p.initdb = append([]string{"--encoding=UTF8"}, p.Flags("POSTGRESQL_INITDB_ARGS", "POSTGRES_INITDB_ARGS")...)
	p.bitnamiUsers()
	if p.password == "" && p.userPassword != "" {
		// No program can log in as the superuser, but workload.Serial has to read the rows that policies hide.
		p.password = "unknown-to-the-programs"
	}
	for _, name := range bitnamiSettings {
		p.set(name, p.bitnami(strings.ToUpper(name)))
	}
	p.set("port", p.ownPort)
	p.set("synchronous_commit", p.bitnami("SYNCHRONOUS_COMMIT_MODE"))
	libraries := strings.FieldsFunc(p.bitnami("SHARED_PRELOAD_LIBRARIES"), func(c rune) bool { return c == ',' || c == ' ' })
	if i := slices.Index(libraries, "pgaudit"); i >= 0 {
		libraries = slices.Delete(libraries, i, i+1)
		p.Note("the server runs without pgaudit")
	}
	p.set("shared_preload_libraries", strings.Join(libraries, ","))
	if mode := p.bitnami("REPLICATION_MODE"); mode != "" && mode != "master" {
		p.Problem("environment", "a world can't honour the replication mode %q; services.ReplicaOf makes a replica", mode)
	}
	if p.List("/docker-entrypoint-preinitdb.d", true) != nil {
		p.Problem("volumes", "a world can't run the scripts in /docker-entrypoint-preinitdb.d")
	}
	for _, prefix := range []string{"POSTGRESQL_", "POSTGRES_"} {
		p.Refuse(prefix+"ENABLE_LDAP", prefix+"ENABLE_TLS", prefix+"NUM_SYNCHRONOUS_REPLICAS", prefix+"PGHBA_")
	}
	p.Mention("POSTGRESQL_")
	p.files = p.InitFiles(true)
	slices.SortFunc(p.files, recipe.InEnglish)
	return p.finish("POSTGRESQL_USERNAME="+p.user, "POSTGRESQL_PASSWORD="+p.userPassword,
		"POSTGRESQL_DATABASE="+p.database)
}

// bitnami returns a variable of that image, which has two names.
func (p *postgres) bitnami(name string) string {
	return p.Variable("POSTGRESQL_"+name, "POSTGRES_"+name)
}

// set adds a parameter to postgresql.conf, unless its value is empty.
func (p *postgres) set(name, value string) {
	if value != "" {
		p.conf += name + " = " + literal(value)[1:] + "\n"
	}
}

// bitnamiFiles takes the mounted settings, and returns the arguments that they need.
func (p *postgres) bitnamiFiles() (args []string) {
	for _, dir := range []string{"/opt/bitnami/postgresql/conf", "/bitnami/postgresql/conf"} {
		if p.Has(dir + "/postgresql.conf") {
			args = append(args, "-c", "config_file="+dir+"/postgresql.conf")
		}
		if p.Has(dir + "/pg_hba.conf") {
			args = append(args, "-c", "hba_file="+dir+"/pg_hba.conf")
		}
		if p.List(dir+"/conf.d", false) != nil {
			p.set("include_dir", dir+"/conf.d")
		}
	}
	return args
}

// bitnamiUsers makes the users. The superuser is always postgres, and another user only owns its database.
func (p *postgres) bitnamiUsers() {
	p.superuser = "postgres"
	p.user, p.userPassword = cmp.Or(p.bitnami("USERNAME"), p.bitnami("USER"), p.superuser), p.bitnami("PASSWORD")
	p.database = cmp.Or(p.bitnami("DATABASE"), p.bitnami("DB"), "postgres")
	if p.password = p.bitnami("POSTGRES_PASSWORD"); p.user == p.superuser {
		p.password = p.userPassword
	}
	if p.userPassword == "" {
		p.method = "trust"
		if !recipe.Yes(p.Variable("ALLOW_EMPTY_PASSWORD")) {
			p.Problem("environment", "the image does not start without POSTGRESQL_PASSWORD or ALLOW_EMPTY_PASSWORD=yes")
		}
	}
	if p.user != p.superuser {
		p.sql("postgres", "create role "+identifier(p.user)+" login createdb password "+literal(p.userPassword))
	}
	if p.database != "postgres" {
		p.sql("postgres", "create database "+identifier(p.database))
	}
	p.sql(p.database, "alter database "+identifier(p.database)+" owner to "+identifier(p.user),
		"alter schema public owner to "+identifier(p.user))
	if user := p.bitnami("REPLICATION_USER"); user != "" {
		password := p.bitnami("REPLICATION_PASSWORD")
		p.sql("postgres", "create role "+identifier(user)+" login replication password "+literal(password))
		p.rules += "host replication all all " + cmp.Or(p.method, "md5") + "\n"
	}
	if user := p.bitnami("INITSCRIPTS_USERNAME"); user != "" {
		p.setup += "init_as=" + recipe.Quoted(user) + "\n"
		p.bitnami("INITSCRIPTS_PASSWORD") // the setup needs none
	}
}
