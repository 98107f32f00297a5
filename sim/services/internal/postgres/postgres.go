// Package postgres starts the installed PostgreSQL, for services.Postgres and for the images of compose files.
package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/terrella-go/terrella/internal/stack"
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/internal/world/hooks"
	"github.com/terrella-go/terrella/internal/world/machine/provision"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// New returns the server of services.Postgres.
func New() server.Kind {
	followed := make(chan struct{})
	return &kind{followed: followed, follow: sync.OnceFunc(func() { close(followed) })}
}

type kind struct {
	recipe.Runner
	bin    string // the directory of its programs
	schema []provision.File

	// A replica may be down for long, and then needs all of the log. So a server that has one, or is one, keeps that.
	keepLog  string        // the setting for it
	followed chan struct{} // closed when its first replica starts
	follow   func()        // does that
}

func (k *kind) Takes() (string, []string) {
	return "PostgreSQL", []string{"Schema", "SchemaFunc", "Setting", "ReplicaOf", "Standbys", "SynchronousStandbys",
		"Platform", "Invariant"}
}

func (k *kind) URL(s *server.Instance) string { return plainURL(s.Addr()) }

func plainURL(addr string) string {
	u := url.URL{Scheme: "postgres", User: url.User("postgres"), Host: addr, Path: "/postgres"}
	return u.String() + "?sslmode=disable"
}

func (k *kind) Prepare(s *server.Instance) (*hooks.Image, error) {
	if err := s.Options.Refuse("data_directory", "config_file", "primary_conninfo"); err != nil {
		return nil, err
	}
	p, err := newPostgres(new(stack.Service), "", NoExtension)
	if err != nil {
		return nil, err
	}
	if err := k.readSchema(&s.Options); err != nil {
		return nil, err
	}
	if p.Migration = s.Migration(plainURL(provision.Host + ":5432")); s.Options.Primary != nil {
		p.Migration = s.Options.Primary.Kind.(*kind).Migration
	}
	p.plain(k.schema)
	p.Command, p.Env = append(p.Command, "-D", dataDir), []string{recipe.PlainPath}
	for _, setting := range p.plainSettings(s) {
		p.Command = append(p.Command, "-c", setting)
	}
	primary := s.Options.Primary
	if s.Container.Replicable = true; primary != nil {
		p.Changes = nil
	}
	p.Port, p.BeforeStart = s.Options.Value("port", "5432"), k.beforeStart
	p.offerClient(p.Port, "PATH="+p.bin+":"+image.SystemPath, "PGDATA="+dataDir, "PGHOST=127.0.0.1")
	p.Login.Storage = p.storage(p.Port)
	k.Recipe, k.bin, k.keepLog = p.Recipe, p.bin, p.keepLog()
	files, err := k.Runner.Prepare(s)
	if err != nil || primary == nil {
		return files, err
	}
	return control.OfNode(primary.Node).AddRecycled(files) // it begins with the files that its primary began with
}

// readSchema takes the files of the schema. A replica takes those of its primary, so that both begin with the
// same data directory.
func (k *kind) readSchema(o *server.Options) error {
	if o.Primary == nil {
		return o.ReadSchema(func(name string, text []byte) {
			name = fmt.Sprintf("/schema/%d/%s.sql", len(k.schema), strings.TrimSuffix(filepath.Base(name), ".sql"))
			k.schema = append(k.schema, provision.File{Name: name, Data: text})
		})
	}
	if o.Schema != nil || o.SchemaFuncs != nil {
		return errors.New("a replica has the schema of its primary, and none of its own")
	}
	k.schema = o.Primary.Kind.(*kind).schema
	return nil
}

// plain writes the recipe of a server without an image, which trusts all nodes and sorts text by bytes. Its data
// directory does not depend on its settings, so servers with one schema share an entry of the cache.
func (p *postgres) plain(schema []provision.File) {
	p.data, p.superuser, p.user, p.database = dataDir, "postgres", "postgres", "postgres"
	p.initdb = []string{"--auth=trust", "--locale=C", "--encoding=UTF8"}
	p.method, p.rules = "trust", "host replication all all trust\n"
	for _, f := range schema {
		p.AddInput(f.Name, f.Data)
		p.files = append(p.files, f.Name)
	}
	p.serve()
	args := []string{"-k", "/tmp", "-c", "fsync=off"}
	if p.Migration != nil {
		args = append(args, "-c", "listen_addresses=*")
	}
	p.addSteps(p.configureScript() + "export PGHOST=/tmp\n" + p.fillScript(args...))
}

// plainSettings returns the parameters of a server without an image, as "name=value". The last of a name holds.
func (p *postgres) plainSettings(s *server.Instance) (all []string) {
	for _, d := range defaults("") { // all its clients use TCP
		all = append(all, d.Name+"="+d.Value)
	}
	if primary := s.Options.Primary; primary != nil {
		all = append(all, p.connection(s, primary))
	}
	for _, set := range s.Options.Settings {
		all = append(all, set.Name+"="+set.Value)
	}
	return all
}

// standbySignal is the file that has a server start as a replica. Promotion removes it.
const standbySignal = dataDir + "/standby.signal"

func (k *kind) beforeStart(s *server.Instance, command []string) (_ []string, err error) {
	if s.Options.Primary != nil {
		s.Options.Primary.Kind.(*kind).follow()
	}
	name, _, _ := strings.Cut(k.keepLog, "=")
	if (s.Options.Primary != nil || k.isFollowed()) && s.Options.Value(name, "") == "" {
		command = append(command, "-c", k.keepLog)
	}
	if s.Follows() {
		err = createDurably(standbySignal)
	}
	return command, err
}

func (k *kind) isFollowed() bool {
	select {
	case <-k.followed:
		return true
	default:
		return false
	}
}

// Serve also has the running server keep its log when it gets its first replica.
func (k *kind) Serve(ctx context.Context, s *server.Instance, n *sim.Node) error {
	if s.Options.Primary == nil && s.Admit == nil && !k.isFollowed() {
		serving, stop := context.WithCancel(ctx)
		defer stop()
		go func() {
			select {
			case <-k.followed:
			case <-serving.Done():
			}
			for serving.Err() == nil && (!k.Answers(serving, s) || addSetting(k.keepLog) != nil ||
				k.Run(serving, s, syscall.SIGKILL, k.bin+"/pg_ctl", "reload", "--silent", "-D", dataDir) != nil) {
				time.Sleep(100 * time.Millisecond)
			}
		}()
	}
	return k.Runner.Serve(ctx, s, n)
}

// addSetting adds a line to postgresql.conf. It replaces the whole file, because a crash or a full disk could
// leave half of a line that is appended, and the server would never start again.
func addSetting(line string) error {
	const name = dataDir + "/postgresql.conf"
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	f, err := os.OpenFile(name+".new", os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(f, "%s\n%s\n", text, line)
	if err = cmp.Or(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	return os.Rename(f.Name(), name)
}

// createDurably makes an empty file, unless it is there.
func createDurably(name string) error {
	if _, err := os.Stat(name); err == nil {
		return nil
	}
	if err := os.WriteFile(name, nil, 0o600); err != nil {
		return err
	}
	return recipe.SyncDirectoryOf(name)
}

func (k *kind) Lead(ctx context.Context, s *server.Instance) bool {
	if !k.Answers(ctx, s) {
		return false
	}
	if _, err := os.Stat(standbySignal); errors.Is(err, fs.ErrNotExist) {
		return true
	}
	return k.Run(ctx, s, syscall.SIGKILL, filepath.Join(k.bin, "pg_ctl"), "promote", "--silent", "-D", dataDir) == nil
}
