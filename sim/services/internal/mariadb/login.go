package mariadb

import (
	"cmp"
	"strings"

	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// openTransactions is for [image.SQL]. The server forgets a statement that has ended.
const openTransactions = `select concat(p.id, ' ', t.trx_started), substring_index(p.host, ':', 1), substring_index(p.host, ':', -1)
from information_schema.innodb_trx t join information_schema.processlist p on p.id = t.trx_mysql_thread_id
where p.command = 'Sleep' order by p.id`

// An account is a user with a password.
type account struct{ user, password string }

// offerLogin lets a test's clients log in as the owner of the database, and its queries as the administrator. Either
// stands in for the other if it has no user.
func (m *mariadb) offerLogin(administrator, owner account, database string) {
	administrator, owner = cmp.Or(administrator, owner), cmp.Or(owner, administrator)
	flags := []string{"--default-character-set=utf8mb4", "--batch", "--skip-column-names", "--user=" + administrator.user}
	if database != "" {
		flags = append(flags, "--database="+database)
	}
	script := "unset MYSQL_HOST\n" + recipe.Line("export", "MYSQL_PWD="+administrator.password) +
		`exec "$(command -v mariadb || echo mysql)" ` + strings.TrimSpace(recipe.Line(flags...)) + ` --execute="$1"`
	sql := &image.SQL{Script: script, Rows: rowsOf}
	if administrator != owner || owner.user == "root" { // others lack the privilege
		sql.OpenTransactions = openTransactions
	}
	m.Login = image.Login{Port: m.port(), SQL: sql, Storage: storage(sql), URL: func(addr string) string {
		return strings.TrimSuffix(owner.user+":"+owner.password, ":") + "@tcp(" + addr + ")/" + database
	}}
}

func (m *mariadb) port() string { return cmp.Or(m.option("port"), m.Getenv("MYSQL_TCP_PORT"), "3306") }

// rowsOf reads what the client prints in batch mode.
func rowsOf(output string) (rows []string) {
	unescape := strings.NewReplacer(`\n`, "\n", `\t`, "\t", `\0`, "\x00", `\\`, `\`)
	for line := range strings.Lines(output) {
		rows = append(rows, unescape.Replace(strings.TrimSuffix(line, "\n")))
	}
	return rows
}
