package postgres

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// openTransactions is for [image.SQL].
const openTransactions = `select format(E'%s %s\t%s\t%s\t%s', pid, state_change, host(client_addr), client_port, query)
from pg_stat_activity where state like 'idle in transaction%' order by xact_start`

// offerLogin lets a test log in as the user who has made the schema.
func (p *postgres) offerLogin() {
	port := cmp.Or(p.flag("-p"), p.setting("port"), p.Getenv("PGPORT"), p.ownPort, "5432")
	user, database := url.UserPassword(p.user, p.userPassword), p.database
	if p.userPassword == "" {
		user = url.User(p.user)
	}
	script := "unset PGHOST PGHOSTADDR\n"
	if dir, _, _ := strings.Cut(cmp.Or(p.flag("-k"), p.setting("unix_socket_directories")), ","); dir != "" {
		script += recipe.Line("export", "PGHOST="+strings.TrimSpace(dir))
	}
	script += recipe.Line("export", "LC_ALL=C", "PGCLIENTENCODING=UTF8", "PGPORT="+port, "PGUSER="+p.user,
		"PGPASSWORD="+p.userPassword, "PGDATABASE="+database) +
		"exec psql -XwqAt0 -F '\t' -P null=NULL -v ON_ERROR_STOP=1 -v VERBOSITY=terse -c \"$1\""
	p.Login = image.Login{
		Port:    port,
		Storage: p.storage(port),
		URL: func(addr string) string {
			return (&url.URL{Scheme: "postgres", User: user, Host: addr, Path: "/" + database, RawQuery: "sslmode=disable"}).String()
		},
		SQL: &image.SQL{Script: script, OpenTransactions: openTransactions, Rows: func(output string) []string {
			rows := strings.Split(output, "\x00")
			return rows[:len(rows)-1]
		}},
	}
}

// mayChangeLogins matches the arguments and the files of a setup that may allow another method than SCRAM.
var mayChangeLogins = regexp.MustCompile(`(?i)md5|trust|hba|password.encryption|config.file|=password`)

// needsSCRAM reports whether the official image would ask each client for SCRAM. Since version 14,
// passwords are stored that way, and then even the method md5 asks for it.
func (p *postgres) needsSCRAM() bool {
	texts := slices.Concat(p.args, p.initdb)
	for _, name := range p.files {
		text, _ := p.Read(name)
		texts = append(texts, text)
	}
	byDefault := (p.method == "" || p.method == "md5") && !recipe.Before(p.version, 14)
	return (byDefault || p.method == "scram-sha-256") && !slices.ContainsFunc(texts, mayChangeLogins.MatchString)
}
