package postgres

// This file gets the history of rows by logical decoding. Each database has a replication slot, which nobody reads
// while the world runs. Afterwards a second server starts on a copy of the disk, and decodes the log.

import (
	"cmp"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/hooks"
	"github.com/terrella-go/terrella/internal/machine/provision"
	"github.com/terrella-go/terrella/internal/trace"
	"github.com/terrella-go/terrella/sim/internal/control"
	"github.com/terrella-go/terrella/sim/internal/image"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// logSettings are the parameters of a server whose users care about its replication. If they set one of these, the
// server gets no slots, because those could be in their way.
var logSettings = []string{"wal_level", "max_replication_slots", "max_wal_senders"}

// slotPrefix begins the names of the slots.
const slotPrefix = "terrella_"

// keepLogScript is the last part of the setup. A server works without the slots, so it may fail.
func (p *postgres) keepLogScript() string {
	const script = `ask() { PGPASSWORD=%s psql -XAtqw -v ON_ERROR_STOP=1 -U %s -c "$1"; }
keep_log() {
	export PGDATABASE=template1
	[ "$(ask "load 'test_decoding'; select count(*) from (select name from pg_file_settings union all
		select name from pg_settings where source = 'command line') s where lower(name) in ('%s')")" = 0 ] || return
	databases=$(ask "select datname from pg_database where datallowconn and not datistemplate order by oid")
	ask "alter system set wal_level = logical" || return
	ask "alter system set max_replication_slots = $((10 + $(wc -l <<<"$databases")))"
	pg_ctl restart -s -t 3600 -m fast -l /tmp/log -D %s
	while read -r PGDATABASE; do
		ask "select pg_create_logical_replication_slot('%s' || oid, 'test_decoding')
			from pg_database where datname = current_database()"
	done <<<"$databases"
}
keep_log 2>/dev/null || true
`
	return fmt.Sprintf(script, recipe.Quoted(p.password), recipe.Quoted(p.superuser), strings.Join(logSettings, "', '"),
		recipe.Quoted(p.data), slotPrefix)
}

// dropLog has a server remove the slots before it starts.
func (p *postgres) dropLog() {
	slots := p.data + "/pg_replslot/" + slotPrefix + "*"
	p.Stale, p.Changes = append(p.Stale, slots+"/state", slots), nil
}

// changes decodes the log of a server whose world has ended.
func (p *postgres) changes(files *hooks.Image) []trace.ChangeLog {
	slots, _ := disk.New(disk.Options{Files: files}).ReadDir(p.data[1:] + "/pg_replslot") // a fault may have taken it
	if !slices.ContainsFunc(slots, func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), slotPrefix) }) {
		return nil
	}
	const output = "/tmp/changes"
	private := []string{"-c", "listen_addresses=", "-k", "/tmp", "-p", "5432", "-c", "hba_file=/tmp/trust",
		"-c", "fsync=off", "-c", "archive_mode=off", "-c", "synchronous_standby_names=", "-c", "autovacuum=off"}
	script := recipe.Line("mkdir", "-p", "/tmp", "/run/postgresql") + recipe.Line("cd", cmp.Or(p.Dir, "/")) +
		recipe.Line("rm", "-f", p.data+"/postmaster.pid", "/tmp/.s.PGSQL.5432.lock") +
		"echo local all all trust >/tmp/trust\n" +
		`pg_ctl start -s -t 3600 -l /tmp/log -o "$1" >>/tmp/log 2>&1 || { tail -n 6 /tmp/log; exit 1; }
trap 'pg_ctl stop -s -m immediate' EXIT
ask() { psql -XAtqw -v ON_ERROR_STOP=1 -c "$1"; }
ask "$2" | while read -r PGDATABASE; do ask "$3" || exit; done >` + output
	env := []string{"PGHOST=/tmp", "PGPORT=5432", "PGUSER=" + p.superuser, "PGDATABASE=template1", "PGTZ=UTC",
		"PGDATESTYLE=ISO", "PGCLIENTENCODING=UTF8", "PGOPTIONS=-c statement_timeout=0 -c bytea_output=escape",
		"PGDATA=" + p.data, "PATH=" + p.bin + ":" + image.SystemPath}
	flags := strings.TrimSpace(recipe.Line(slices.Concat(p.Command[1:], private)...))
	text, err := provision.Output(provision.Step{
		Script: script, Args: []string{flags, databasesQuery, fmt.Sprintf(changesQuery, trace.MostChanges)},
		Env: control.MergeEnv(p.Environment(p.Service.Env), env), Program: p.Command[0], Before: files, Keep: output,
	})
	if err != nil {
		return []trace.ChangeLog{{Protocol: "postgres", Unread: strings.Join(strings.Fields(err.Error()), " ")}}
	}
	return readLogs(text)
}

const databasesQuery = `select database from pg_replication_slots where starts_with(slot_name, '` + slotPrefix + `')
order by datoid`

// changesQuery prints a [database] as one line. A table without a primary key is keyed by its serial columns.
const changesQuery = `select json_build_object('Tables', (
	select jsonb_object_agg(format('%%I.%%I', nspname, relname), jsonb_build_object(
		'Name', coalesce(pg_partition_root(c.oid), c.oid::regclass)::text,
		'Key', coalesce(
			(select array_agg(attname order by attnum) from pg_attribute, pg_index
				where attrelid = c.oid and indrelid = c.oid and indisprimary and attnum = any(indkey)),
			(select array_agg(attname order by attnum) from pg_attribute
				where attrelid = c.oid and attnum > 0 and case when attisdropped then false
					else pg_get_serial_sequence(c.oid::regclass::text, attname) is not null end))))
	from pg_class c join pg_namespace n on n.oid = relnamespace where relkind = 'r' and c.oid >= 16384
), 'Lines', (
	select to_json(array_agg(data)) from pg_replication_slots,
		pg_logical_slot_peek_changes(slot_name, null, %d, 'include-timestamp', 'on', 'skip-empty-xacts', 'on')
	where starts_with(slot_name, '` + slotPrefix + `') and database = current_database()
))`
