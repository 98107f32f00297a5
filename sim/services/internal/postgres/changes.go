package postgres

// This file gets the history of rows by logical decoding. The setup makes a replication slot for each database, and
// then moves the slots to where the server does not look. So the server recycles its log as usual, and a recorded run
// keeps those segments. Afterwards a second server starts on a copy of the disk that has both, and decodes the log.

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/internal/world/trace"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
)

// slotPrefix begins the names of the slots.
const slotPrefix = "terrella_"

// These are in the data directory. The file "start" beside the slots says where their part of the log begins.
const logDir, hiddenSlots = "pg_wal", "pg_logical/terrella"

// makeSlotsScript is the last part of the setup, whose server has some flags. A server works without a history, so it
// may fail. It leaves the level of the log alone if users have set up replication themselves.
func (p *postgres) makeSlotsScript(flags string) string {
	const script = `ask() { PGPASSWORD=%s psql -XAtqw -v ON_ERROR_STOP=1 -U %s -c "$1"; }
make_slots() {
	export PGDATABASE=template1
	databases=$(ask "load 'test_decoding';
		select datname from pg_database where datallowconn and not datistemplate order by oid") || return
	if [ "$(ask "show wal_level")" != logical ]; then
		[ "$(ask "select count(*) from (select name from pg_file_settings union all
			select name from pg_settings where source = 'command line') s
			where lower(name) in ('wal_level', 'max_replication_slots', 'max_wal_senders')")" = 0 ] || return
		if [ "$(ask "show config_file")" -ef "$1/postgresql.conf" ]; then
			echo "wal_level = logical" >>"$1/postgresql.conf"
		else # the user's own file is no part of the data directory
			ask "alter system set wal_level = logical" || return
		fi
	fi
	slots=$(ask "select count(*) + $(wc -l <<<"$databases") from pg_replication_slots")
	pg_ctl restart -s -t 3600 -m fast -l /tmp/log -D "$1" -o "$2 -c max_replication_slots=$slots"
	mkdir "$1/%s" && ask "select pg_current_wal_insert_lsn()" >"$1/%[3]s/start"
	while read -r PGDATABASE; do
		ask "select pg_create_logical_replication_slot('%s' || oid, 'test_decoding')
			from pg_database where datname = current_database()"
	done <<<"$databases"
}
make_slots %s %s 2>/dev/null || true
`
	return fmt.Sprintf(script, recipe.Quoted(p.password), recipe.Quoted(p.superuser), hiddenSlots, slotPrefix,
		recipe.Quoted(p.data), recipe.Quoted(flags))
}

// hideSlotsScript runs when the server of the setup has stopped.
func (p *postgres) hideSlotsScript() string {
	return fmt.Sprintf("mv %s/pg_replslot/%s* %[1]s/%[3]s 2>/dev/null || true\n",
		recipe.Quoted(p.data), slotPrefix, hiddenSlots)
}

// changes decodes the log of a server whose world has ended.
func (p *postgres) changes(files *hooks.Image) []trace.ChangeLog {
	if _, err := disk.New(disk.Options{Files: files}).Stat(path.Join(p.data[1:], hiddenSlots, "start")); err != nil {
		return nil
	}
	d := &decoder{postgres: p, last: files, tries: 16}
	text, whole, err := d.all()
	if err != nil {
		return []trace.ChangeLog{{Protocol: "postgres", Unread: strings.Join(strings.Fields(err.Error()), " ")}}
	}
	return readLogs(text, whole)
}

// A decoder reads the log of one world.
//
// To decode a row takes the catalog as it was at that time. No slot has kept that, so it may be gone if the table was
// altered, truncated or dropped later. The decoder then splits the log at a commit that has changed the catalog, and
// decodes the first part on a server that has recovered from the world's first disk up to there.
type decoder struct {
	*postgres
	last  *hooks.Image // the files at the end, with all of the log
	tries int          // how many more servers it may start
}

// A position is one in the log. 0 stands for its beginning or its end.
type position uint64

func (at position) String() string { return fmt.Sprintf("%X/%X", uint32(at>>32), uint32(at)) }

// An undecodable error is that of a server which has started, and can't decode the log.
type undecodable string

func (e undecodable) Error() string { return string(e) }

// all returns the input of readLogs.
func (d *decoder) all() (text []byte, whole bool, err error) {
	// The tool complains of the log's end. The user may have changed the level, and a lower one leaves rows out.
	const script = `cd "$PGDATA"
	pg_waldump -p ` + logDir + ` -s "$(cat ` + hiddenSlots + `/start)" 2>/dev/null | sed -nE \
		-e '/desc: PARAMETER_CHANGE.*wal_level=(minimal|replica)/s/.*/lower/p' \
		-e 's/^rmgr: Transaction.* lsn: ([^,]*),.*desc: COMMIT.*inval msgs.*/\1/p' >` + output
	records, err := d.run(d.last, script)
	if err != nil || bytes.Contains(records, []byte("lower")) {
		return nil, false, err
	}
	cuts := []position{0}
	for line := range strings.Lines(string(records)) {
		if at, ok := parsePosition(line); ok {
			cuts = append(cuts, at, at+1) // before that commit, and after it
		}
	}
	return d.between(append(cuts, 0))
}

// between decodes the commits from the first of some positions to the last. If it has to, it splits the log at the
// others.
func (d *decoder) between(cuts []position) (text []byte, whole bool, err error) {
	if d.tries--; d.tries < 0 {
		return nil, false, undecodable("its tables were changed too often")
	}
	text, err = d.decode(cuts[0], cuts[len(cuts)-1])
	if !errors.As(err, new(undecodable)) || len(cuts) == 2 {
		return text, err == nil, err
	}
	middle := len(cuts) / 2
	later, laterWhole, laterErr := d.between(cuts[middle:]) // first, since it is nearer to the failure
	text, whole, earlierErr := d.between(cuts[:middle+1])
	if laterErr != nil && earlierErr != nil {
		return nil, false, err
	}
	return append(text, later...), whole && laterWhole, nil
}

const output = "/tmp/changes"

// decode starts a server, and has it decode the commits between two positions.
func (d *decoder) decode(from, to position) (text []byte, err error) {
	files, settings := d.last, []string{"listen_addresses=", "hba_file=/tmp/trust", "fsync=off", "archive_mode=off",
		"synchronous_standby_names=", "autovacuum=off", "wal_level=logical", "max_replication_slots=1000"}
	if d.major >= 13 {
		settings = append(settings, "max_slot_wal_keep_size=-1")
	}
	if to != 0 {
		settings = append(settings, "restore_command=false", "hot_standby=off", "recovery_target_lsn="+to.String(),
			"recovery_target_inclusive=off", "recovery_target_action=promote")
		if files, err = d.firstWithLog(); err != nil {
			return nil, err
		}
	}
	flags := slices.Concat(d.Command[1:], []string{"-k", "/tmp", "-p", "5432"})
	for _, s := range settings {
		flags = append(flags, "-c", s)
	}
	const script = `rm -f "$PGDATA/postmaster.pid" /tmp/.s.PGSQL.5432.lock
mv "$PGDATA"/` + hiddenSlots + `/` + slotPrefix + `* "$PGDATA/pg_replslot"
echo local all all trust >/tmp/trust
pg_ctl start -s -t 3600 -l /tmp/log -o "$1" >>/tmp/log 2>&1 || { tail -n 6 /tmp/log; exit 1; }
trap 'pg_ctl stop -s -m immediate' EXIT
until pg_isready -q; do pg_ctl status >/dev/null || { tail -n 6 /tmp/log; exit 1; }; sleep 0.1; done
ask() { psql -XAtqw -v ON_ERROR_STOP=1 -c "$1"; }
ask "$2" >/tmp/databases
while read -r PGDATABASE; do
	{ ask "$3" >/dev/null && ask "$4"; } 2>/tmp/error || { { echo '!'; cat /tmp/error; } >/tmp/decoded; break; }
done </tmp/databases >` + output + `
[ ! -e /tmp/decoded ] || mv /tmp/decoded ` + output
	text, err = d.run(files, script, strings.TrimSpace(recipe.Line(flags...)), databasesQuery,
		fmt.Sprintf(skipQuery, from), fmt.Sprintf(changesQuery, trace.MostChanges))
	if why, failed := bytes.CutPrefix(text, []byte("!")); failed {
		return nil, undecodable(why)
	}
	return text, err
}

// firstWithLog returns the files that the world began with, ready to recover from the log that it has written.
func (d *decoder) firstWithLog() (*hooks.Image, error) {
	first, err := d.Disk()
	if err != nil {
		return nil, err
	}
	last, dir := disk.New(disk.Options{Files: d.last}), path.Join(d.data[1:], logDir)
	return hooks.Images.Extend(first, func(files any) error {
		to := files.(*disk.Disk)
		segments, err := last.ReadDir(dir)
		for _, s := range segments {
			if name := path.Join(dir, s.Name()); err == nil && !s.IsDir() {
				err = disk.WriteFile(to, name, hooks.OfDisk(last).Peek(name), 0o600)
			}
		}
		return cmp.Or(err, disk.WriteFile(to, path.Join(d.data[1:], "recovery.signal"), nil, 0o600))
	})
}

// run runs a script on a copy of some files, and returns what that writes to the file output.
func (d *decoder) run(files *hooks.Image, script string, args ...string) ([]byte, error) {
	env := []string{"PGHOST=/tmp", "PGPORT=5432", "PGUSER=" + d.superuser, "PGDATABASE=template1", "PGTZ=UTC",
		"PGDATESTYLE=ISO", "PGCLIENTENCODING=UTF8", "PGOPTIONS=-c statement_timeout=0 -c bytea_output=escape",
		"PGDATA=" + d.data, "PATH=" + d.bin + ":" + image.SystemPath}
	return provision.Output(provision.Step{
		Script: recipe.Line("mkdir", "-p", "/tmp", "/run/postgresql") + recipe.Line("cd", cmp.Or(d.Dir, "/")) + script,
		Args:   args, Env: control.MergeEnv(d.Environment(d.Service.Env), env),
		Program: d.Command[0], Before: files, Keep: output,
	})
}

const databasesQuery = `select database from pg_replication_slots
where starts_with(slot_name, '` + slotPrefix + `') and database is not null order by datoid`

// skipQuery moves the slot of a database on to a position.
const skipQuery = `select pg_replication_slot_advance(slot_name, '%v') from pg_replication_slots
where starts_with(slot_name, '` + slotPrefix + `') and database = current_database() and confirmed_flush_lsn < '%[1]v'`

// changesQuery prints a [database] as one line. A table without a primary key is keyed by its serial columns.
const changesQuery = `select json_build_object('Name', current_database(), 'Tables', (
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
