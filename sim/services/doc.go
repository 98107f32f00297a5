// Package services runs databases, brokers, object stores and outside APIs on nodes of a world.
//
//	db := services.Postgres(w, "db", services.Schema("schema.sql"))
//	w.Client(func(ctx context.Context, _ *sim.Node) {
//		conn, err := pgx.Connect(ctx, db.URL())
//		…
//	})
//	w.Inject(sim.Storm{})
//
// The databases are those that this machine has installed, and need linux/amd64. NATS and etcd are built from
// their Go code. Kafka and S3 are fakes. All faults reach them, and the seed decides all that they do. The
// file docs/servers.md has the limits, and leads to a page for each server.
package services
