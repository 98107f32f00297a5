package services

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/terrella-go/terrella/internal/world/place"
	"github.com/terrella-go/terrella/sim/services/internal/database"
	"github.com/terrella-go/terrella/sim/services/internal/kafka"
	"github.com/terrella-go/terrella/sim/services/internal/s3"
	"github.com/terrella-go/terrella/sim/services/internal/server"
)

// An Option changes how a server is set up. One that makes no sense for the server fails the world.
type Option struct{ option server.Option }

func newOption(name string, apply func(*server.Options) error) Option {
	return Option{server.Option{Name: name, Apply: apply}}
}

func listOf(options []Option) (list []server.Option) {
	for _, o := range options {
		list = append(list, o.option)
	}
	return list
}

// Setting sets a parameter of a server, such as "fsync" or "maxmemory". [Postgres], [Redis], [MariaDB] and
// [PgBouncer] take the names of their configuration files. [NATS], [Etcd], [Kafka] and [S3] each say which names
// they take.
func Setting(name, value string) Option {
	return newOption("Setting", func(o *server.Options) error {
		if name == "" || strings.ContainsAny(name, "= \t\n\x00") || name[0] == '-' {
			return fmt.Errorf("%q is no name of a setting", name)
		}
		o.Settings = append(o.Settings, server.Setting{Name: strings.ToLower(name), Value: value})
		return nil
	})
}

// Schema has the client of PostgreSQL or of MariaDB run SQL files, in order, when the data directory is made.
// A name may be a pattern such as "migrations/*.up.sql", whose files run in the order of their numbers. An
// error in a file fails the world.
func Schema(files ...string) Option {
	return newOption("Schema", func(o *server.Options) error {
		if len(files) == 0 {
			return errors.New("the option Schema names no file")
		}
		o.Schema = append(o.Schema, files...)
		return nil
	})
}

// SchemaFunc is like [Schema] for migrations that are written in Go. The function gets a URL like [Server.URL], and runs
// after the files of Schema. An error fails the world.
//
// Each process of a test calls the function once, before its first world has the server, and all worlds begin with the
// data that it has left. So it must do the same each time, and must not use the World. It may read the test's files.
func SchemaFunc(migrate func(ctx context.Context, url string) error) Option {
	return newOption("SchemaFunc", func(o *server.Options) error {
		if migrate == nil {
			return errors.New("the option SchemaFunc has no function")
		}
		o.SchemaFuncs = append(o.SchemaFuncs, migrate)
		return nil
	})
}

// AppendOnly has Redis log each write. Sync says when the log is made durable: "always", "everysec" or
// "no". Without this option Redis only saves a snapshot now and then, as it does by default.
func AppendOnly(sync string) Option {
	return newOption("AppendOnly", func(o *server.Options) error {
		if !slices.Contains([]string{"always", "everysec", "no"}, sync) {
			return fmt.Errorf(`the option AppendOnly has %q; want "always", "everysec" or "no"`, sync)
		}
		o.Settings = append(o.Settings, server.Setting{Name: "appendonly", Value: "yes"},
			server.Setting{Name: "appendfsync", Value: sync})
		return nil
	})
}

// ReplicaOf makes the server an asynchronous, streaming replica of another. It has the schema and the
// settings of its primary, and serves reads. [Server.Promote] makes it a primary.
func ReplicaOf(primary *Server) Option {
	return newOption("ReplicaOf", func(o *server.Options) error {
		if primary == nil || primary.instance == nil {
			return errors.New("the option ReplicaOf has no server")
		}
		if primary.others != nil {
			return errors.New("the option ReplicaOf has a server with several nodes; give that more Standbys instead")
		}
		o.Primary = primary.instance
		return nil
	})
}

// Standbys makes PostgreSQL or Redis a primary with so many asynchronous standbys, at most eight, as a managed service
// has. The nodes of a server with the name "db" are called db-1, db-2 and so on. The name "db" resolves to the primary,
// and "db-ro" to the standbys; see [Server.Reader].
//
// A standby takes over when the primary has been down or cut off for two seconds, and storms add failovers of their
// own. A failover loses the writes that the standby has not received. [Platform] makes failovers behave as
// those of your production do.
func Standbys(count int) Option { return standbys("Standbys", count, false) }

// SynchronousStandbys is like [Standbys], for PostgreSQL only. Each commit waits until a standby has it, so no failover
// loses an acknowledged one, unless the program has set synchronous_commit to local or off.
func SynchronousStandbys(count int) Option { return standbys("SynchronousStandbys", count, true) }

func standbys(name string, count int, synchronous bool) Option {
	return newOption(name, func(o *server.Options) error {
		if count < 1 || count > 8 {
			return fmt.Errorf("the option %s has %d; want a number from 1 to 8", name, count)
		}
		o.Standbys, o.Synchronous = count, synchronous
		return nil
	})
}

// Platform says what runs PostgreSQL or Redis in production. That decides how long a failover takes, what becomes
// of open connections and of the server's name, and which commits survive. The page
// https://github.com/terrella-go/terrella/blob/main/sim/services/README.md has the table, with its sources.
//
// The platforms of PostgreSQL are "rds-multi-az", "aurora", "cloud-sql" and "patroni". Those of Redis
// are "elasticache", "sentinel" and "plain-redis". The server gets one standby, unless [Standbys] or
// [SynchronousStandbys] says otherwise.
//
// An outage may take two minutes of virtual time. [sim.World.Run] and [sim.World.Heal] wait for its
// end, and [sim.World.Eventually] does not count it.
func Platform(name string) Option {
	return newOption("Platform", func(o *server.Options) error { return database.SetPlatform(o, name) })
}

// Invariant checks after each commit of PostgreSQL that a query returns no rows, such as one for the accounts whose
// postings don't add up. The world fails at the first commit after which it returns any, and the report names that
// transaction and those that overlapped with it. The check can't change the run, and no fault is in its way. An
// invariant that can't be checked fails the world too.
func Invariant(name, query string) Option {
	site := place.Caller()
	return newOption("Invariant", func(o *server.Options) error {
		if strings.TrimSpace(name) == "" || strings.TrimSpace(query) == "" || strings.Contains(query, "\x00") {
			return errors.New("the option Invariant needs a name and a query")
		}
		o.Invariants = append(o.Invariants, server.Invariant{Name: name, Query: query, Site: site})
		return nil
	})
}

// Topic gives a new Kafka a topic.
func Topic(name string, partitions int) Option {
	return newOption("Topic", func(o *server.Options) error { return kafka.AddTopic(o, name, partitions) })
}

// Brokers makes Kafka a cluster of so many brokers, at most nine. The nodes of a Kafka with the name "kafka" are called
// kafka-1, kafka-2 and so on, and "kafka" resolves to all of them. Topics have three replicas by default, or one on
// each broker if there are fewer.
func Brokers(count int) Option {
	return newOption("Brokers", func(o *server.Options) error { return kafka.SetBrokers(o, count) })
}

// Bucket gives a new S3 a bucket.
func Bucket(name string) Option {
	return newOption("Bucket", func(o *server.Options) error { return s3.AddBucket(o, name) })
}
