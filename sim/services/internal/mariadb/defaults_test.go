package mariadb

import (
	"fmt"
	"strings"
	"testing"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// A machine has one MariaDB, so the flags and notes for other versions are checked without a server.
func TestDefaultsFitTheInstalledVersion(t *testing.T) {
	for _, c := range []struct {
		installed    string
		dialect      Dialect
		tag          string
		want, unseen string
	}{
		{"11.8.3", MySQL, "8.4", "--innodb-snapshot-isolation=false", "names the character set"},
		{"11.8.3", MySQL, "8.4", "--character-set-collations=utf8mb4=utf8mb4_uca1400_nopad_ai_ci", "lacks"},
		{"11.8.3", MariaDB, "10.11", "--character-set-collations=utf8mb4=utf8mb4_general_ci", "uca1400"},
		{"11.3.2", MariaDB, "lts", "lacks innodb_snapshot_isolation", "--innodb-snapshot-isolation"},
		{"10.11.8", MariaDB, "11.6", "--innodb-snapshot-isolation=true", "lacks"},
		{"10.11.7", MySQL, "8.0", "names the character set utf8mb4", "--character-set-collations"},
		{"10.6.18", MySQL, "9", "utf8mb4_unicode_520_nopad_ci stands in for utf8mb4_0900_ai_ci", "uca1400"},
		{"10.5.9", MariaDB, "11.4-noble", "--collation-server=utf8mb4_unicode_520_ci", "snapshot"},
		{"10.11.8", MariaDB, "10.4", "--character-set-server=latin1", "--collation-server="},
	} {
		m := &mariadb{Reader: recipe.NewReader(new(stack.Service), c.tag), version: c.installed}
		m.applyDefaults(c.dialect, c.dialect.officialDefaults(c.tag))
		if got := fmt.Sprint(m.args, m.Notes); !strings.Contains(got, c.want) || strings.Contains(got, c.unseen) {
			t.Errorf("%s %s on %s: want %q, and no %q, in %s", c.dialect, c.tag, c.installed, c.want, c.unseen, got)
		}
	}
}
