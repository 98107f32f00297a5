package services

import (
	"strings"

	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/database"
	"github.com/terrella-go/terrella/sim/services/internal/etcd"
	"github.com/terrella-go/terrella/sim/services/internal/kafka"
	"github.com/terrella-go/terrella/sim/services/internal/mariadb"
	"github.com/terrella-go/terrella/sim/services/internal/nats"
	"github.com/terrella-go/terrella/sim/services/internal/pgbouncer"
	"github.com/terrella-go/terrella/sim/services/internal/postgres"
	"github.com/terrella-go/terrella/sim/services/internal/redis"
	"github.com/terrella-go/terrella/sim/services/internal/s3"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// A Server is a database or another service, and the node that it runs on.
type Server struct {
	*sim.Node
	instance *server.Instance
	others   []*sim.Node // of a cluster
}

func start(w *sim.World, name string, k server.Kind, options []Option) *Server {
	return serverOf(database.Start(w, control.Container{Name: name}, k, listOf(options)...).Members)
}

func serverOf(all []*server.Instance) *Server {
	s := &Server{Node: all[0].Node, instance: all[0]}
	for _, other := range all[1:] {
		s.others = append(s.others, other.Node)
	}
	return s
}

// Addr returns the node's name and the server's port, such as "db:5432".
func (s *Server) Addr() string { return s.instance.Addr() }

// URL returns what clients connect to, such as "postgres://postgres@db:5432/postgres?sslmode=disable",
// "root@tcp(db:3306)/test" or "redis://cache:6379".
func (s *Server) URL() string { return s.instance.Kind.URL(s.instance) }

// Nodes returns all nodes of the server. One with [Brokers] or [Standbys] has several, and the first is the
// Server's own.
func (s *Server) Nodes() []*sim.Node { return append([]*sim.Node{s.Node}, s.others...) }

// Reader returns a server with [Standbys] under its name for reading, such as "db-ro". Its Addr and its URL resolve to
// the standbys, or to the primary while there is none.
func (s *Server) Reader() *Server {
	if s.instance.Options.Standbys == 0 {
		s.World().Fatalf("services: node %s has no name for reading; give it the option Standbys", s.Name())
	}
	if o := &s.instance.Options; !database.HasReaders(o) {
		s.World().Fatalf("services: node %s has no name for reading, because the standby of %s serves no clients",
			s.Name(), o.Platform)
	}
	name, _, _ := strings.Cut(s.Addr(), ":")
	reader := &server.Instance{Name: s.Name(), Kind: s.instance.Kind, Options: s.instance.Options}
	reader.Alias, reader.Options.Standbys = name+database.ReadingSuffix, 0
	return &Server{Node: s.Node, instance: reader, others: s.others}
}

// Promote makes a replica a primary, for good, and returns when it takes writes. It does not stop the old
// primary. But whenever a fault or [sim.World.Heal] starts that again, it is a replica of the new one. A replica that
// is down is promoted when it is back. If that takes ten minutes of virtual time, the world fails.
func (s *Server) Promote() { s.instance.Promote() }

// Restart is [sim.Node.Restart]. If the server is an old primary that has not returned since [Server.Promote], it
// starts as a second primary, for a test that wants a split brain.
func (s *Server) Restart() {
	s.instance.IgnoreSuccessor()
	s.Node.Restart()
}

// Postgres adds a node that runs the installed PostgreSQL, and returns when that accepts connections. The
// user and the database are called postgres, and any node may connect without a password. If PostgreSQL is
// not installed, the world fails with the command that installs it.
func Postgres(w *sim.World, name string, options ...Option) *Server {
	return start(w, name, postgres.New(), options)
}

// PgBouncer adds a node that runs the installed PgBouncer in front of a server of [Postgres], and returns when that
// listens. It pools transactions, so a client may get another session of the server for each. [Setting] changes that,
// and any other line of the section pgbouncer in pgbouncer.ini.
func PgBouncer(w *sim.World, name string, db *Server, options ...Option) *Server {
	var to *server.Instance
	if db != nil {
		to = db.instance
	}
	return start(w, name, pgbouncer.New(to), options)
}

// Redis adds a node that runs the installed Redis or Valkey, and returns when it responds. A replica has
// its primary's data by then. If neither is installed, the world fails with the command that installs Redis.
func Redis(w *sim.World, name string, options ...Option) *Server {
	return start(w, name, redis.New(), options)
}

// MariaDB adds a node that runs the installed MariaDB, and returns when that accepts connections. The user
// is called root and the database test, and any node may connect without a password. [Server.URL] is a data
// source name for github.com/go-sql-driver/mysql. If MariaDB is not installed, the world fails with the
// command that installs it.
func MariaDB(w *sim.World, name string, options ...Option) *Server {
	return start(w, name, mariadb.New(), options)
}

// Kafka adds a node with one broker, or a cluster if it has the option [Brokers]. It returns when the brokers respond.
// Give [Server.Addr] to clients.
//
// The brokers are not Apache Kafka. They are built on kfake of franz-go, and speak the protocol of Kafka 3.9, with
// consumer groups and transactions. They make the topics that clients ask for.
//
// A power failure can lose the recent records that only one broker has, since Kafka does not sync them. A single broker
// stands for a replicated cluster, so it keeps what it has acknowledged with acks=all.
//
// [Setting] takes the common settings of a broker, such as min.insync.replicas and num.partitions. The page
// https://github.com/terrella-go/terrella/blob/main/sim/services/README.md lists them. With
// Setting("fsync", "false") a power failure can lose any recent write, however many brokers have it.
func Kafka(w *sim.World, name string, options ...Option) *Server {
	return serverOf(kafka.Start(w, name, listOf(options)))
}

// S3 adds a node with an object store, and returns when it responds. Give [Server.URL] to clients as their
// endpoint, and have them put the bucket in the path. Any credentials and any region will do.
//
// The store is neither Amazon's nor MinIO, and has no versions of objects. See
// https://github.com/terrella-go/terrella/blob/main/docs/servers/s3.md for its limits. What it acknowledges
// survives a power failure, unless you give it Setting("fsync", "false").
func S3(w *sim.World, name string, options ...Option) *Server {
	return start(w, name, s3.New(), options)
}

// NATS adds a node that runs the real nats-server with JetStream, and returns when it responds.
//
// [Setting] gives the server a flag, such as "user" or "routes". JetStream syncs every two minutes, as it does by
// default, so a power failure loses recent messages. With Setting("sync_interval", "always") it loses none.
//
// A stream that has met an error of the disk takes no messages until the server starts again.
func NATS(w *sim.World, name string, options ...Option) *Server {
	return start(w, name, nats.New(), options)
}

// Etcd adds a node that runs the real etcd, and returns when it responds. The member has the node's name.
//
// [Setting] gives the server a flag. With "initial-cluster", such as "a=http://a:2380,b=http://b:2380", the
// server is a member of a cluster. Etcd then returns when the server listens, since it can't respond alone.
func Etcd(w *sim.World, name string, options ...Option) *Server {
	usual := []Option{
		Setting("name", name),
		Setting("data-dir", "/var/lib/etcd"),
		Setting("log-level", "error"),
		Setting("listen-client-urls", "http://0.0.0.0:2379"),
		Setting("advertise-client-urls", "http://"+name+":2379"),
		Setting("listen-peer-urls", "http://0.0.0.0:2380"),
		Setting("initial-advertise-peer-urls", "http://"+name+":2380"),
	}
	return start(w, name, etcd.New(), append(usual, options...))
}
