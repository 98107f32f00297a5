// Package services runs databases, brokers, object stores and outside APIs on nodes of a world.
//
//	db := services.Postgres(w, "db", services.Schema("schema.sql"))
//	w.Client(func(ctx context.Context, _ *sim.Node) {
//		conn, err := pgx.Connect(ctx, db.URL())
//		…
//	})
//	w.Inject(sim.Storm{})
//
// The databases are those that this machine has installed, and need Linux. NATS and etcd are built from their Go
// code. Kafka and S3 are fakes, and so are the outside services of [Fake], [SMTP] and [OIDC]. All faults reach them,
// and the seed decides all that they do. The page https://github.com/terrella-go/terrella/blob/main/docs/servers.md has
// the limits, and links to a page for each server.
package services

// How the package is built
//
// A test starts a server either by a function such as Postgres, or by an image in a compose file.
// Both ways end in server.Start, which adds the node and waits until the server answers. Each server
// has one package in the directory internal, with its options, the reader of its images, and the
// fakes of its client programs, such as kafka-topics and mc. The file registry.go lists which image
// and which command lead to which package.
//
// PostgreSQL, PgBouncer, Redis, MariaDB and nginx are the installed servers, and run as real programs.
// They share package recipe, and package database adds standbys and invariants. The others are Go
// programs, and share package goserver:
//
//   - NATS and etcd are pinned releases, which are linked into the test.
//   - Kafka and S3 are fakes from the directory servers, which are linked in the same way. That is a
//     module of its own, because their libraries must stay out of users' go.mod.
//   - ZooKeeper is a fake that only answers health checks.
//
// Outside services need no recipe. Package provider plays the services that speak HTTP, and package authority
// signs their certificates. The protocol of a login provider is a further program in the directory servers.
//
// The fakes of Kafka and S3 hold all state in memory, and survive a power failure by a journal on the
// node's disk. The tests in examples/databases/brokers check that through the usual clients. The
// fakes themselves carry out faults such as move-leader and slow-down, which they read from the
// node's /proc/faults.
