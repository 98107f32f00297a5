package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"strings"

	"github.com/terrella-go/terrella/disk"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// replication is PostgreSQL's streaming replication. It implements [server.Replication].
type replication struct{ *postgres }

func (replication) Title() string { return "PostgreSQL" }
func (replication) Durable() bool { return true }

// keepLog returns the setting by which a server keeps all of the log that a replica may need.
func (p *postgres) keepLog() string {
	if p.major < 13 {
		return "wal_keep_segments=1024"
	}
	return "wal_keep_size=1GB"
}

func (p *postgres) port() string { return cmp.Or(p.Port, p.Login.Port) }

// Equip lets the superuser replicate, and use the database postgres from the server's own node, without a password.
func (r replication) Equip(d *disk.Disk, _ *server.Options) error {
	name := r.Absolute(cmp.Or(r.setting("hba_file"), path.Join(r.data, "pg_hba.conf")))[1:]
	rules, err := disk.ReadFile(d, name)
	if err != nil {
		return err
	}
	const own = "host replication %s all trust\nhost postgres %[1]s 127.0.0.1/32 trust\n%s"
	return disk.WriteFile(d, name, fmt.Appendf(nil, own, identifier(r.superuser), rules), 0o600)
}

func (r replication) Arguments(s, primary *server.Instance, members []string, o *server.Options) ([]string, error) {
	var settings []string
	// A standby notices a dead connection within seconds, and tries again soon, so that commits don't wait long for it.
	for _, usual := range []string{r.keepLog(), "wal_receiver_timeout=10s", "wal_sender_timeout=10s",
		"wal_retrieve_retry_interval=1s"} {
		if name, _, _ := strings.Cut(usual, "="); cmp.Or(o.Value(name, ""), r.setting(name)) == "" {
			settings = append(settings, usual)
		}
	}
	if o.Synchronous {
		var names []string
		for _, name := range members {
			names = append(names, identifier(name))
		}
		settings = append(settings, "synchronous_standby_names=ANY 1 ("+strings.Join(names, ", ")+")")
	}
	// A standby's disk is a copy of the primary's, so it is on the right timeline already. The next primary needs these
	// settings too, since it starts as a standby again if it crashes during its promotion.
	settings = append(settings, "recovery_target_timeline=current", "hot_standby=on")
	var err error
	if primary != nil {
		settings = append(settings, r.connection(s, primary)+
			" keepalives_idle=5 keepalives_interval=2 keepalives_count=3 tcp_user_timeout=10000")
		err = errors.Join(r.removeSlots(), createDurably(r.data+"/standby.signal"))
	}
	var args []string
	for _, setting := range settings {
		args = append(args, "-c", setting)
	}
	return args, err
}

// connection returns the setting that leads a standby to its primary.
func (p *postgres) connection(s, primary *server.Instance) string {
	quote := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace
	user := p.superuser
	if user != "postgres" {
		user = "'" + quote(user) + "'"
	}
	return fmt.Sprintf("primary_conninfo=user=%s sslmode=disable host='%s' port='%s' application_name='%s'",
		user, quote(primary.Name), quote(cmp.Or(primary.Kind.Port(primary), p.port())), quote(s.Name))
}

// removeSlots removes the replication slots that have come with a snapshot. A base backup has none either.
func (r replication) removeSlots() error {
	dir := r.data + "/pg_replslot/"
	slots, err := os.ReadDir(dir)
	for _, slot := range slots {
		err = errors.Join(err, os.RemoveAll(dir+slot.Name()))
	}
	return err
}

// ask returns the value that a query selects, and reports whether there is one.
func (r replication) ask(ctx context.Context, s *server.Instance, sql string) (value string, ok bool) {
	// To connect to a server that is not ready would fill its log with refusals.
	if !saysReady(hooks.OfDisk(s.Node.Disk()).Peek(r.data[1:] + "/postmaster.pid")) {
		return "", false
	}
	conn, err := s.Dial(ctx, r.port())
	if err != nil {
		return "", false
	}
	defer conn.Close()
	session, err := logIn(conn, account{user: r.superuser, database: "postgres"})
	if err != nil {
		return "", false
	}
	defer session.end()
	answer, err := session.query(sql)
	return firstValue(answer), err == nil
}

func (replication) Follow(context.Context, *server.Instance, *server.Instance) bool { return false }

// Position waits for a standby that has started again to read its own log, after which it has a position of receiving.
func (r replication) Position(ctx context.Context, s *server.Instance) (uint64, bool) {
	text, _ := r.ask(ctx, s,
		"select greatest(got, pg_last_wal_replay_lsn()) from pg_last_wal_receive_lsn() got where got is not null")
	at, ok := parsePosition(text)
	return uint64(at), ok
}

func (r replication) Lead(ctx context.Context, s *server.Instance) bool {
	answer, _ := r.ask(ctx, s, "select case when pg_is_in_recovery() then pg_promote(true, 1) else true end")
	return answer == "t"
}

// Drain returns a position behind the beginning of the last record, which is the checkpoint of a clean shutdown.
func (r replication) Drain(_ context.Context, s *server.Instance) (uint64, bool) {
	c := readControl(hooks.OfDisk(s.Node.Disk()).Peek(r.data[1:] + "/" + controlFile))
	return uint64(c.checkpoint) + 1, c.shutDown
}

func (r replication) Pause(ctx context.Context, s *server.Instance) bool {
	_, ok := r.ask(ctx, s, "select pg_wal_replay_pause() where pg_is_in_recovery()")
	return ok
}

func (r replication) Resume(ctx context.Context, s *server.Instance) bool {
	_, ok := r.ask(ctx, s, "select pg_wal_replay_resume() where pg_is_in_recovery()")
	return ok
}
